import { cpSync, mkdirSync, writeFileSync } from 'node:fs'
import { CHEAP_JVM, freePort } from '../nodes.ts'
import { condaPackage, Server } from './server.ts'

export class OpenSearchServer extends Server {
  readonly url = `http://127.0.0.1:${this.port}`

  /** Returns the text of the response. Throws unless its status is 2xx. */
  async request(method: string, path: string, body?: unknown): Promise<string> {
    const response = await fetch(`${this.url}/${path}`, {
      method,
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    })
    const text = await response.text()
    if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text}`)
    return text
  }

  protected async command() {
    const prefix = await condaPackage('opensearch', '2.19.1')
    const [home, config] = [`${prefix}/libexec/opensearch`, `${this.dir}/config`]
    cpSync(`${home}/config`, config, { recursive: true })
    for (const folder of ['plugins', 'extensions']) mkdirSync(`${home}/${folder}`, { recursive: true })
    const settings = {
      'discovery.type': 'single-node',
      'network.host': '127.0.0.1',
      'http.port': this.port,
      'transport.port': await freePort(),
      'path.data': `${this.dir}/data`,
      'path.logs': `${this.dir}/logs`,
      'cluster.routing.allocation.disk.threshold_enabled': false,
    }
    writeFileSync(`${config}/opensearch.yml`, JSON.stringify(settings))
    const paths = [`-Dopensearch.path.home=${home}`, `-Dopensearch.path.conf=${config}`, `-Djava.io.tmpdir=${this.dir}`]
    return {
      ...(process.getuid?.() === 0 && { uid: 65_534, gid: 65_534 }),
      program: 'java',
      args: [
        ...CHEAP_JVM,
        '-Xmx512m',
        '-Dlog4j2.disable.jmx=true',
        ...paths,
        '-cp',
        `${home}/lib/*`,
        'org.opensearch.bootstrap.OpenSearch',
      ],
    }
  }

  protected async probe(): Promise<void> {
    await this.request('GET', '_cluster/health?wait_for_status=yellow')
  }
}
