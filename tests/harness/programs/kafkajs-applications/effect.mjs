// effect-kafka: a producer and a stream of records, in layers that close their clients.
import { Console, Effect, Layer, Stream } from 'effect'
import { Consumer, Producer } from 'effect-kafka'
import { KafkaJS } from 'effect-kafka/KafkaJS'

const { BROKERS, TOPIC } = process.env
const messages = ['a', 'b', 'c'].map((value) => ({ key: 'k', value }))
const consume = Consumer.serveStream(TOPIC).pipe(
  Stream.take(3),
  Stream.runForEach(({ offset, value }) => Console.log(offset, String(value))),
)
await Producer.send({ topic: TOPIC, messages }).pipe(
  Effect.tap(Console.log),
  Effect.andThen(consume),
  Effect.provide(
    Layer.merge(Producer.layer({}), Consumer.layer({ groupId: TOPIC, fromBeginning: true })),
  ),
  Effect.provide(KafkaJS.layer({ brokers: [BROKERS] })),
  Effect.runPromise,
)
process.exit()
