// Clients register schemas at two nodes that are killed, paused and cut off, on a broker that crashes too.
import assert from 'node:assert/strict'
import type { Scenario, SimNode } from '@samsa/sim'
import { schemaNamed, SimulatedRegistries } from './simulated-registries.ts'
import type { SimulatedClient } from './simulated-registries.ts'

const HOSTS = ['a', 'b']
const FAULTS = 5
/** Twice the session timeout, so that half of the faults lead to an election. */
const LONGEST_FAULT_MS = 20_000

export const scenario: Scenario = {
  name: 'registry-failover',
  async run(seed, print) {
    const cluster = new SimulatedRegistries(seed, print)
    const nodes = [...HOSTS.map((host) => cluster.start(host)), cluster.broker]
    await cluster.run(async (client) => {
      const { random } = client.world
      const acknowledged = new Map<number, string>()
      let isOver = false
      const register = async (host: string, writer: number): Promise<void> => {
        for (let count = 0; !isOver; count++) {
          const name = `S${writer}_${count}`
          const id = await client.register(host, name).catch(() => undefined)
          assert.equal(acknowledged.get(id ?? -1), undefined, `${name} has got the id ${id} again`)
          if (id !== undefined) acknowledged.set(id, name)
          await client.sleep(random.below(4000))
        }
      }
      const disturb = async (): Promise<void> => {
        for (let round = 0; round < FAULTS; round++) {
          await client.sleep(5000 + random.below(5000))
          // The fault comes in the middle of a write.
          const written = client.register('a', `F${round}`).then(
            (id) => acknowledged.set(id, `F${round}`),
            () => undefined,
          )
          await client.sleep(random.below(20))
          await fault(cluster, client, nodes[random.below(nodes.length)] ?? cluster.broker)
          await written
        }
        isOver = true
      }
      await Promise.all([disturb(), ...[...HOSTS, ...HOSTS].map(register)])
      await client.sleep(45_000)
      for (const host of HOSTS) acknowledged.set(await client.register(host, `Last_${host}`), `Last_${host}`)
      for (const [id, name] of acknowledged)
        for (const host of HOSTS) assert.equal((await client.send(host, `GET /schemas/ids/${id}`)).schema, schemaNamed(name))
    })
  },
}

async function fault({ simulation: { network } }: SimulatedRegistries, client: SimulatedClient, node: SimNode): Promise<void> {
  const { random } = client.world
  const others = [...HOSTS, 'broker'].filter((host) => host !== node.name)
  const faults = [
    { begin: () => node.kill(), end: () => node.start() },
    { begin: () => node.pause(), end: () => node.resume() },
    { begin: () => network.partition([node.name], others), end: () => network.heal() },
  ]
  const chosen = faults[random.below(faults.length)]
  chosen?.begin()
  await client.sleep(random.below(LONGEST_FAULT_MS))
  chosen?.end()
}
