// A flow of Node-RED with the nodes of node-red-contrib-kafkajs. Its editor stores numbers as text.
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import RED from 'node-red'

const { BROKERS, TOPIC } = process.env
const common = { z: 'tab', x: 0, y: 0, client: 'client', topic: TOPIC }
const flow = [
  { id: 'tab', type: 'tab' },
  {
    id: 'client',
    type: 'kafkajs-client',
    brokers: BROKERS,
    connectiontimeout: '3000',
    requesttimeout: '',
  },
  {
    ...common,
    id: 'producer',
    type: 'kafkajs-producer',
    acknowledge: 'all',
    responsetimeout: '30000',
    wires: [],
  },
  {
    ...common,
    id: 'consumer',
    type: 'kafkajs-consumer',
    groupid: TOPIC,
    advancedoptions: true,
    frombeginning: true,
    sessiontimeout: '30000',
    autocommitinterval: '5000',
    wires: [['end']],
  },
  { ...common, id: 'end', type: 'junction', wires: [] },
]
writeFileSync('flows.json', JSON.stringify(flow))
RED.init(createServer(), {
  userDir: process.cwd(),
  flowFile: 'flows.json',
  httpAdminRoot: false,
  logging: { console: { level: 'error' } },
})
const came = Promise.withResolvers()
RED.hooks.add('onSend', ([{ msg }]) => came.resolve(msg.payload))
RED.events.on('node-status', ({ id, status }) => {
  if (id === 'producer' && status?.text === 'Ready')
    RED.nodes.getNode(id).receive({ key: 'k', payload: 'lamp', headers: { from: 'shop' } })
})
await RED.start()
const message = await came.promise
console.log(message.offset, message.key, message.value, message.headers)
await RED.stop()
process.exit()
