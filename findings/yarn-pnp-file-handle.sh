#!/usr/bin/env bash
# Yarn's Plug'n'Play, and `open` of node:fs/promises on an ordinary file of the project.
#
# Expected: as in Node, the handle can be flushed to the disk and used with `await using`.
# Seen, Yarn 4.18.1: its own FileHandle replaces Node's, also outside the archives. `sync` and `datasync` throw, and it is not disposable.
#     node-modules: sync ok, datasync ok, asyncDispose function
#     pnp: sync Method not implemented., datasync Method not implemented., asyncDispose undefined
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir tool
npm install --prefix tool --silent --no-audit --no-fund --ignore-scripts @yarnpkg/cli-dist@4.18.1
YARN_NPM_REGISTRY_SERVER=$(npm config get registry)
export YARN_NPM_REGISTRY_SERVER YARN_GLOBAL_FOLDER="$work/cache" YARN_ENABLE_TELEMETRY=0
yarn() { node "$work/tool/node_modules/@yarnpkg/cli-dist/bin/yarn.js" "$@"; }

cat > flush.cjs <<'J'
require('node:fs/promises').open('data', 'w').then(async (handle) => {
  const attempt = async (method) => {
    try {
      await handle[method]()
      return `${method} ok`
    } catch (error) {
      return `${method} ${error.message}`
    }
  }
  console.log(`${process.argv[2]}: ${await attempt('sync')}, ${await attempt('datasync')}, asyncDispose ${typeof handle[Symbol.asyncDispose]}`)
  await handle.close()
})
J
for linker in node-modules pnp; do
  mkdir "$work/$linker"
  cd "$work/$linker"
  echo '{ "private": true }' > package.json
  echo "nodeLinker: $linker" > .yarnrc.yml
  cp ../flush.cjs .
  yarn install > /dev/null
  yarn node flush.cjs "$linker"
done | tee "$work/seen.txt"
diff "$work/seen.txt" - <<'T'
node-modules: sync ok, datasync ok, asyncDispose function
pnp: sync Method not implemented., datasync Method not implemented., asyncDispose undefined
T
