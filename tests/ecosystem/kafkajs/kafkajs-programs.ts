// Published packages that were written for kafkajs, each in a small program. It must print the same
// after its project has moved to @samsa/kafkajs as the guide describes.
import {
  cpSync,
  mkdtempDisposableSync,
  readFileSync,
  readdirSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Kafka } from '@samsa/client'
import { cacheDir, programsDir, repositoryDir } from '../../harness/artifacts.ts'
import { mustRun, run } from '../../harness/children.ts'
import type { Suite, SuiteContext } from '../../harness/suite.ts'

const LIMIT_MS = 120_000
const INSTALL_MS = 900_000

interface Programs {
  /** Also the folder of the programs. Those in its subfolders are only imported. */
  readonly name: string
  readonly title: string
  readonly packages: readonly string[]
  /** The programs that also run without `--nightly`. The default is all. */
  readonly short?: RegExp
}

export const kafkaJsPrograms = comparison({
  name: 'kafkajs-programs',
  title: 'plugins of kafkajs (OpenTelemetry, NestJS, fastify, …) on @samsa/kafkajs',
  short: /^(opentelemetry|fastify|buffer)/,
  packages: [
    '@awesomeniko/kafka-trail@0.3.8',
    '@christiangalsterer/kafkajs-prometheus-exporter@3.2.1',
    '@kafkajs/confluent-schema-registry@4.1.0',
    '@mia-platform/kafka-healthchecker@0.2.0',
    '@mia-platform/kafkajs-pino-logger@2.0.1',
    '@nestjs/common@12.6.3',
    '@nestjs/core@12.7.0',
    '@nestjs/microservices@12.6.3',
    '@opentelemetry/api@1.10.0',
    '@opentelemetry/context-async-hooks@3.1.2',
    '@opentelemetry/core@3.1.2',
    '@opentelemetry/instrumentation@0.300.0',
    '@opentelemetry/instrumentation-kafkajs@0.33.0',
    '@opentelemetry/sdk-trace@3.1.2',
    '@ovotech/avro-kafkajs@0.8.1',
    'fastify@5.12.13',
    'fastify-kafkajs@0.1.0',
    'graphql-kafkajs-subscriptions@4.0.13',
    'kafkajs-async-retry@1.0.0',
    'kafkajs-buffer@1.0.2',
    'kafkajs-metrics@1.0.0',
    'kafkajs-snappy@1.1.0',
    'pino@10.4.0',
    'prom-client@15.1.3',
    'reflect-metadata@0.2.2',
    'rxjs@7.8.2',
  ],
})

export const kafkaJsApplications = comparison({
  name: 'kafkajs-applications',
  title: 'applications and frameworks (Node-RED, Moleculer, Effect, …) on @samsa/kafkajs',
  packages: [
    '@moleculer/channels@0.1.8',
    '@ovotech/castle@0.8.1',
    '@rob3000/nestjs-kafka@1.6.0',
    'effect@3.22.6',
    'effect-kafka@0.9.0',
    'kafka-sagas@17.1.0',
    'kafkajs-stream@0.0.12',
    'moleculer@0.14.36',
    'node-red@5.0.7',
    'node-red-contrib-kafkajs@0.0.7',
    'sinek@9.1.0',
  ],
})

export const kafkaJsTracers = comparison({
  name: 'kafkajs-tracers',
  title: 'the spans of Sentry, New Relic, Datadog, Elastic and Zipkin on @samsa/kafkajs',
  packages: [
    '@sentry/node@11.16.0',
    'dd-trace@5.138.0',
    'elastic-apm-node@4.18.0',
    'newrelic@14.5.1',
    'sentry10@npm:@sentry/node@10.78.1',
    'zipkin-instrumentation-kafkajs@0.22.0',
  ],
})

function comparison({ name, title, packages, short = /./ }: Programs): Suite {
  return {
    name,
    title,
    async run(context) {
      const [sources, cwd] = [join(programsDir, name), join(cacheDir, name)]
      const wanted = new RegExp(process.env['KAFKAJS_FILES'] ?? (context.nightly ? '.' : short))
      const programs = readdirSync(sources).filter(
        (file) => file.endsWith('js') && wanted.test(file),
      )
      const env = {
        ...process.env,
        npm_config_ignore_scripts: 'true',
        npm_config_prefer_offline: 'true',
      }
      const options = { cwd, env, timeoutMs: INSTALL_MS }
      cpSync(sources, cwd, { recursive: true })
      const dependencies = Object.fromEntries(packages.map((text) => text.split(/(?<=\w)@/)))
      // Some packages ask for kafkajs 1. All are compared with kafkajs 2.
      const overrides = { kafkajs: '2.2.4' }
      const manifest = { private: true, dependencies: { ...dependencies, ...overrides }, overrides }
      writeFileSync(join(cwd, 'package.json'), JSON.stringify(manifest))

      await mustRun('npm', ['install', '--no-audit', '--no-fund'], options)
      context.log.equal('copies before the move', installedCopies(cwd), ['kafkajs'])
      const expected = new Map<string, string>()
      for (const program of programs)
        expected.set(program, await captureOutput(context, cwd, program, 'before'))

      // The command rejects a path inside the clone.
      using outside = mkdtempDisposableSync(join(tmpdir(), 'samsa-kafkajs-'))
      const link = join(outside.path, name)
      symlinkSync(cwd, link)
      await mustRun(
        process.execPath,
        [join(repositoryDir, 'scripts/project.ts'), link, 'kafkajs'],
        options,
      )
      await mustRun('npm', ['ci', '--dry-run', '--no-audit'], options)
      context.log.equal('copies after the move', installedCopies(cwd), ['@samsa/kafkajs'])
      for (const [program, theirs] of expected) {
        const ours = await captureOutput(context, cwd, program, 'after')
        context.log.check(
          `${program} runs on kafkajs`,
          theirs !== '' && !/^exit /m.test(theirs),
          theirs,
        )
        context.log.equal(program, ours.split('\n'), theirs.split('\n'))
      }
    },
  }
}

/** The real names of the packages that are installed as `kafkajs`. */
function installedCopies(project: string): string[] {
  const read = (...path: string[]) => JSON.parse(readFileSync(join(project, ...path), 'utf8'))
  return Object.keys(read('package-lock.json').packages)
    .filter((path) => path.endsWith('node_modules/kafkajs'))
    .map((path) => read(path, 'package.json').name)
}

/** Runs a program with a new topic, and returns what it printed. */
async function captureOutput(
  context: SuiteContext,
  cwd: string,
  program: string,
  phase: string,
): Promise<string> {
  const topic = context.topic(`${phase}-${program.replace(/\W/g, '-')}`)
  // kafkajs's createTopics fails if the broker that it asks next does not know the topic yet.
  await using admin = new Kafka({ bootstrapServers: context.node.bootstrap }).admin()
  ;(await admin.createTopics([{ name: topic, partitions: 1 }])).all()
  const env = {
    ...process.env,
    BROKERS: context.node.bootstrap,
    TOPIC: topic,
    KAFKAJS_LOG_LEVEL: 'nothing',
    KAFKAJS_NO_PARTITIONER_WARNING: '1',
  }
  const { code, stdout, stderr } = await run(process.execPath, ['--no-warnings', program], {
    cwd,
    env,
    timeoutMs: LIMIT_MS,
  })
  const text = `${stdout}${code === 0 ? '' : `${stderr}\nexit ${code}`}`
  if (context.log.verbose) console.log(`--- ${program} ${phase} the move\n${text}`)
  return text.replaceAll(topic, 'TOPIC').replace(/"(time|pid)":\d+/g, '"$1":0')
}
