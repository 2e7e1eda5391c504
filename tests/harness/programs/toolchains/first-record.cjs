// Prints the slow things that a first record has loaded. See scripts/pack/deferred-chunks.ts.
const { Kafka } = require('@samsa/client')

const kafka = new Kafka({ bootstrapServers: process.env.BOOTSTRAP })
void kafka
  .producer()
  .send({ topic: process.env.JOB, value: 'x' })
  .then(() => {
    const loaded = [...Object.keys(require.cache), ...process.moduleLoadList]
    console.log(loaded.filter((name) => /deferred-|NativeModule (crypto|tls|zlib)$/.test(name)))
    return kafka.close()
  })
