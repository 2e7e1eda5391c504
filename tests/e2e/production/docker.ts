// Debian's Docker engine with Compose, inside the namespaces of a suite.
import { existsSync, mkdirSync, mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { cacheDir, debianProgram, repositoryDir } from '../../harness/artifacts.ts'
import { mustRun, start } from '../../harness/children.ts'
import { eventually } from '../../harness/eventually.ts'
import { isIsolated } from '../../harness/isolation.ts'
import { condaPackage } from '../../harness/servers/server.ts'

const ENGINE = join(cacheDir, 'docker')

/** Returns the path of Compose. The engine is only unpacked: the machine may have its own. */
export async function installDocker(): Promise<string> {
  for (const name of ['containerd', 'iptables']) await debianProgram(name, name)
  mkdirSync(ENGINE, { recursive: true })
  if (!existsSync(join(ENGINE, 'usr/sbin/dockerd')))
    await shell(`cd '${ENGINE}' && apt-get download docker.io && dpkg-deb -x docker.io*.deb .`)
  return join(await condaPackage('docker-compose', '5.5.1'), 'bin/docker-compose')
}

/** The engine ends with the namespaces. */
export async function startDocker(): Promise<void> {
  if (!isIsolated) throw new Error('Docker only runs in namespaces of its own')
  const folder = mkdtempSync(join(tmpdir(), 'docker-'))
  Object.assign(process.env, {
    PATH: `${ENGINE}/usr/bin:${ENGINE}/usr/sbin:${process.env['PATH']}`,
    DOCKER_CONFIG: folder,
    DOCKER_HOST: 'unix:///run/docker.sock',
  })
  await shell(`
    mount -t tmpfs tmpfs /run
    mount --bind -o ro /proc/sys/kernel /proc/sys/kernel
    cd '${folder}' && mkdir cli-plugins && ln -s '${await installDocker()}' cli-plugins
    echo '{ "data-root": "${folder}/data", "deprecated-key-path": "${folder}/key" }' > daemon.json`)
  start('sh', ['-c', 'exec dockerd --config-file daemon.json > log 2>&1'], { cwd: folder })
  await eventually(
    'Docker responds',
    async () => void (await shell(`docker version || ! tail '${folder}/log' >&2`)),
    120_000,
  )
}

/** Runs a script in the root of the repository. Returns its output, and throws if it fails. */
export async function shell(script: string): Promise<string> {
  const options = { cwd: repositoryDir, timeoutMs: 600_000 }
  return (await mustRun('bash', ['-eo', 'pipefail', '-c', script], options)).stdout.trim()
}
