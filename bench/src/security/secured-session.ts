import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createCa, issueCertificate } from '@samsa/node-runtime/certificates'
import { BrokerNode, freePort } from '../../../tests/harness/nodes.ts'
import type { NodeOptions, Target } from '../../../tests/harness/nodes.ts'
import type { Generator } from '../generator.ts'
import { Session } from '../session.ts'
import type { SessionOptions } from '../session.ts'

export const SCRAM_USER = { username: 'bench', password: 'bench-secret' }

interface Ports {
  tls: number
  sasl: number
}

/** One node with a plaintext listener, one with TLS and one with SCRAM-SHA-256. */
export class SecuredSession extends Session {
  readonly ports: Ports

  private constructor(
    node: BrokerNode,
    ports: Ports,
    generator: Generator,
    options: SessionOptions,
  ) {
    super([node], generator, options)
    this.ports = ports
  }

  static override async open(
    target: Target,
    generator: Generator,
    options: SessionOptions,
    { settings, ...nodeOptions }: NodeOptions = {},
  ): Promise<SecuredSession> {
    const node = await BrokerNode.prepare(target, {
      ...nodeOptions,
      heapMb: 1024,
      prefix: options.pinned ? ['taskset', '-c', '0'] : [],
    })
    const ports = { tls: await freePort(), sasl: await freePort() }
    const validity = { nowMs: Date.now(), days: 2 }
    const ca = await createCa({ subject: 'CN=bench', ...validity })
    const { key, certificate } = await issueCertificate(ca, {
      subject: 'CN=node',
      hosts: [node.host],
      ...validity,
    })
    writeFileSync(join(node.dir, 'ca.pem'), ca.certificate)
    writeFileSync(join(node.dir, 'node.pem'), key + certificate)
    const listeners = `PLAINTEXT://${node.bootstrap},CONTROLLER://${node.controllerAddress},SSL://${node.host}:${ports.tls},SASL://${node.host}:${ports.sasl}`
    node.configure({
      listeners,
      'advertised.listeners': listeners,
      'listener.security.protocol.map':
        'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL:SASL_PLAINTEXT',
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.location': join(node.dir, 'node.pem'),
      'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
      'listener.name.sasl.scram-sha-256.sasl.jaas.config':
        'org.apache.kafka.common.security.scram.ScramLoginModule required;',
      'log.segment.delete.delay.ms': '500',
      ...settings,
    })
    await node.format([
      '--standalone',
      '--add-scram',
      `SCRAM-SHA-256=[name=${SCRAM_USER.username},password=${SCRAM_USER.password}]`,
    ])
    await node.start()
    return new SecuredSession(node, ports, generator, options)
  }

  /** The settings of librdkafka for the TLS listener. */
  get tlsSettings(): string[] {
    const { host, dir } = this.node
    return [
      `bootstrap.servers=${host}:${this.ports.tls}`,
      'security.protocol=ssl',
      `ssl.ca.location=${join(dir, 'ca.pem')}`,
    ]
  }
}
