// The clone's launcher on Windows, which the commands of link-windows.cjs run.
// oxlint-disable import/no-unassigned-import -- these modules are programs
require('./check-node.cjs')
require('node:module').enableCompileCache()
require('../src/main.ts')
