// The entry of dist/keystores.js: see inlined-packages.ts.
exports['jks-js'] = require('jks-js')
exports['node-forge'] = require('node-forge')
