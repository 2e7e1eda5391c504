#!/usr/bin/env bash
# Yarn's Plug'n'Play, and a recursive readdir of a folder in an installed package.
#
# Expected: as in Node, `join(entry.parentPath, entry.name)` is the path of the entry.
# Seen, Yarn 4.18.1: within a package's archive, `parentPath` is relative to the folder that was read, so that path leads nowhere.
#     node-modules: absolute true, exists true
#     pnp: absolute false, exists false
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir tool
npm install --prefix tool --silent --no-audit --no-fund --ignore-scripts @yarnpkg/cli-dist@4.18.1
YARN_NPM_REGISTRY_SERVER=$(npm config get registry)
export YARN_NPM_REGISTRY_SERVER YARN_GLOBAL_FOLDER="$work/cache" YARN_ENABLE_TELEMETRY=0
yarn() { node "$work/tool/node_modules/@yarnpkg/cli-dist/bin/yarn.js" "$@"; }

cat > list.cjs <<'J'
const { existsSync, readdirSync } = require('node:fs')
const { dirname, isAbsolute, join } = require('node:path')
const entries = readdirSync(dirname(require.resolve('is-number')), { recursive: true, withFileTypes: true })
const { parentPath, name } = entries.find((entry) => entry.name === 'index.js')
console.log(`${process.argv[2]}: absolute ${isAbsolute(parentPath)}, exists ${existsSync(join(parentPath, name))}`)
J
for linker in node-modules pnp; do
  mkdir "$work/$linker"
  cd "$work/$linker"
  echo '{ "private": true }' > package.json
  echo "nodeLinker: $linker" > .yarnrc.yml
  cp ../list.cjs .
  yarn add is-number@7.0.0 > /dev/null
  yarn node list.cjs "$linker"
done | tee "$work/seen.txt"
diff "$work/seen.txt" - <<'T'
node-modules: absolute true, exists true
pnp: absolute false, exists false
T
