// Tracers wrap or rewrite certain files when `require` loads them from a folder
// `node_modules/kafkajs`. The class Kafka and its clients pass through such files, under whatever
// name this package is installed. The paths are literal, so that bundlers follow them.
exports.instrumentedKafka = (Kafka) => {
  require('./node_modules/kafkajs/face.js').Kafka = Kafka
  return require('./node_modules/kafkajs/index.js').Kafka
}
exports.instrumentedProducer = require('./node_modules/kafkajs/src/producer/index.js')
exports.instrumentedSendBatch = require('./node_modules/kafkajs/src/producer/messageProducer.js')
exports.instrumentedConsumer = require('./node_modules/kafkajs/src/consumer/index.js')
