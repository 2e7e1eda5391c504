// Loads the consumer's code in another folder, while no descriptor is free.
const { closeSync, openSync } = require('node:fs')
const { Kafka } = require('@samsa/client')

const { BOOTSTRAP: bootstrapServers, JOB: topic } = process.env

function withoutDescriptors(action) {
  const descriptors = []
  try {
    while (descriptors.length < 1000) descriptors.push(openSync(__filename))
    throw new Error('run this program under ulimit -n')
  } catch (error) {
    if (error.code !== 'EMFILE') throw error
    return action()
  } finally {
    descriptors.forEach(closeSync)
  }
}

async function main() {
  const kafka = new Kafka({ bootstrapServers })
  await kafka.producer().send({ topic, value: 'lamp' })
  process.chdir('/')
  const consumer = withoutDescriptors(() =>
    kafka.consumer({ groupId: topic, autoOffsetReset: 'earliest' }),
  )
  consumer.subscribe([topic])
  for await (const { value } of consumer) {
    console.log(String(value))
    break
  }
  await kafka.close()
}

void main()
