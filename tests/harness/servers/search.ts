import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { cacheDir } from '../artifacts.ts'
import { mustRun, run } from '../children.ts'
import { CHEAP_JVM, freePort } from '../nodes.ts'
import { condaPackage, Server } from './server.ts'

const NOT_ROOT = process.getuid?.() === 0 && { uid: 65_534, gid: 65_534 }
const ELASTICSEARCH = '8.19.7'

export abstract class SearchServer extends Server {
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

  protected async settings(): Promise<object> {
    return {
      'discovery.type': 'single-node',
      'network.host': '127.0.0.1',
      'http.port': this.port,
      'transport.port': await freePort(),
      'path.data': `${this.dir}/data`,
      'path.logs': `${this.dir}/logs`,
      'cluster.routing.allocation.disk.threshold_enabled': false,
    }
  }

  protected async probe(): Promise<void> {
    await this.request('GET', '_cluster/health?wait_for_status=yellow')
  }
}

export class OpenSearchServer extends SearchServer {
  protected async command() {
    const prefix = await condaPackage('opensearch', '3.5.0')
    const [home, config] = [`${prefix}/libexec/opensearch`, `${this.dir}/config`]
    cpSync(`${home}/config`, config, { recursive: true })
    for (const folder of ['plugins', 'extensions'])
      mkdirSync(`${home}/${folder}`, { recursive: true })
    writeFileSync(`${config}/opensearch.yml`, JSON.stringify(await this.settings()))
    const paths = [
      `-Dopensearch.path.home=${home}`,
      `-Dopensearch.path.conf=${config}`,
      `-Djava.io.tmpdir=${this.dir}`,
    ]
    return {
      ...NOT_ROOT,
      program: 'java',
      args: [
        ...CHEAP_JVM,
        '-Xmx512m',
        '-Dlog4j2.disable.jmx=true',
        `-javaagent:${home}/agent/opensearch-agent.jar`,
        ...paths,
        '-cp',
        `${home}/lib/*`,
        'org.opensearch.bootstrap.OpenSearch',
      ],
    }
  }
}

/**
 * Elastic's own build for integration tests, from Maven Central: the server without its optional
 * modules.
 */
export class ElasticsearchServer extends SearchServer {
  /** The started process is only a launcher. */
  override async kill(): Promise<void> {
    try {
      process.kill(Number(readFileSync(`${this.dir}/pid`, 'utf8')), 'SIGKILL')
    } catch {
      // The server is not running.
    }
    await super.kill()
  }

  protected async command() {
    const [archive, home] = [
      `${cacheDir}/elasticsearch-${ELASTICSEARCH}.zip`,
      `${this.dir}/elasticsearch-${ELASTICSEARCH}`,
    ]
    const artifact = `-Dartifact=org.elasticsearch.distribution.integ-test-zip:elasticsearch:${ELASTICSEARCH}:zip`
    const patient = { cwd: this.dir, timeoutMs: 600_000 }
    if (!existsSync(archive))
      await mustRun(
        'mvn',
        ['-q', '-B', 'dependency:copy', artifact, `-DoutputDirectory=${cacheDir}`],
        patient,
      )
    if (!existsSync(home)) await mustRun('jar', ['xf', archive], patient)
    writeFileSync(
      `${home}/config/elasticsearch.yml`,
      JSON.stringify({ ...(await this.settings()), 'xpack.security.enabled': false }),
    )
    // It refuses a temporary folder that contains its home.
    const temporary = `${this.dir}/tmp`
    mkdirSync(temporary, { recursive: true })
    writeFileSync(
      `${home}/config/jvm.options`,
      [...CHEAP_JVM, '-Xms512m', '-Xmx512m', `-Djava.io.tmpdir=${temporary}`].join('\n'),
    )
    const { stderr } = await run('java', ['-XshowSettings:properties', '-version'])
    return {
      ...NOT_ROOT,
      program: 'bash',
      args: [`${home}/bin/elasticsearch`, '--pidfile', `${this.dir}/pid`],
      env: { ES_JAVA_HOME: /java\.home = (.*)/.exec(stderr)?.[1], ES_TMPDIR: temporary },
    }
  }
}
