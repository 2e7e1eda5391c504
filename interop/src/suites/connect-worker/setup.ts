import { BrokerNode } from '../../harness/nodes.ts'

export const SCHEMALESS = { 'key.converter.schemas.enable': 'false', 'value.converter.schemas.enable': 'false' }

/** These suites compare workers, so both kinds use Samsa's broker. Its groups form at once. */
export async function quickBroker(): Promise<{ readonly bootstrap: string } & AsyncDisposable> {
  const node = await BrokerNode.start('samsa', { settings: { 'group.initial.rebalance.delay.ms': '0' } })
  return {
    bootstrap: node.bootstrap,
    async [Symbol.asyncDispose]() {
      await node.kill()
      node.remove()
    },
  }
}
