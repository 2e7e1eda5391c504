// Builds the Dockerfile with buildah, and without a container registry.
import { existsSync, mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { cacheDir, debianProgram, lockCached, repositoryDir } from '../../harness/artifacts.ts'
import { mustRun } from '../../harness/children.ts'

export const VERSION: string = JSON.parse(
  readFileSync(join(repositoryDir, 'packages/apps/samsa/package.json'), 'utf8'),
).version

const FOLDER = join(cacheDir, 'buildah')
const BASE = `localhost/node:${process.versions.node}`

/** Stands in for Node's image: Debian with the Node, npm and extra CAs of this machine. */
const BUILD_BASE = `
  base=$(buildah from scratch)
  buildah add $base debian.tar /
  buildah copy $base '${process.execPath}' /usr/local/bin/node
  buildah copy $base "$(dirname "$(readlink -f "$(command -v npm)")")/.." /usr/local/lib/npm
  buildah run $base sh -c 'ln -s ../lib/npm/bin/npm-cli.js /usr/local/bin/npm && useradd -u 1000 node'
  if [ -n "$NODE_EXTRA_CA_CERTS" ]; then
    buildah copy $base "$NODE_EXTRA_CA_CERTS" /etc/extra-ca.pem
    buildah config --env NODE_EXTRA_CA_CERTS=/etc/extra-ca.pem $base
  fi
  buildah config --env PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin $base
  buildah commit --rm $base ${BASE}`

/** `destination` has a transport of buildah, such as `oci:FOLDER:TAG`. Needs root. */
export async function buildImage(destination: string): Promise<void> {
  for (const name of ['buildah', 'mmdebstrap']) await debianProgram(name, name)
  using _lock = await lockCached(FOLDER)
  mkdirSync(FOLDER, { recursive: true })
  if (!existsSync(join(FOLDER, 'debian.tar')))
    await shell(
      'mmdebstrap --variant=minbase --include=libatomic1 bookworm new.tar && mv new.tar debian.tar',
    )
  await shell(`
    if ! buildah images ${BASE}; then ${BUILD_BASE}; fi
    buildah build --layers --build-arg BASE=${BASE} -t samsa '${repositoryDir}'
    buildah push --disable-compression samsa '${destination}'`)
}

async function shell(script: string): Promise<void> {
  const buildah = 'buildah() { command buildah --root "$PWD/root" --runroot "$PWD/run" "$@"; }'
  await mustRun('bash', ['-ec', `${buildah}\n${script}`], {
    cwd: FOLDER,
    // OCI's format has no health checks.
    env: { ...process.env, BUILDAH_ISOLATION: 'chroot', BUILDAH_FORMAT: 'docker' },
    timeoutMs: 1_800_000,
  })
}
