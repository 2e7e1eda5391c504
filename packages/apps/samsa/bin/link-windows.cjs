// node link-windows.cjs [FOLDER]: `npm ci` runs this. On Windows, the commands that npm has written
// to node_modules/.bin would start /bin/sh, so this replaces them.
const { rmSync, writeFileSync } = require('fs')
const path = require('path')
const { bin } = require('../package.json')

const folder = process.argv[2] || path.join(__dirname, '../../../../node_modules/.bin')
const launcher = path.relative(folder, path.join(__dirname, 'samsa.cjs'))

for (const name of process.platform === 'win32' ? Object.keys(bin) : []) {
  const tool = name === 'samsa' ? '' : ` tool ${name.replace(/\.sh$/, '')}`
  const flags = /^(samsa|kafka-server-start)/.test(name)
    ? ' --max-semi-space-size=4 --expose-gc'
    : ''
  const file = path.join(folder, name)
  writeFileSync(`${file}.cmd`, `@node${flags} "%~dp0${launcher}"${tool} %*\r\n`)
  // PowerShell then uses the file above, and Git Bash the one below.
  rmSync(`${file}.ps1`, { force: true })
  const script = `$(dirname "$0")/${launcher.replace(/\\/g, '/')}`
  writeFileSync(file, `#!/bin/sh\nexec node${flags} "${script}"${tool} "$@"\n`)
}
