// Each function returns what it is given or creates, as a tracer has wrapped it.

/** The arguments with which kafkajs creates clients, as far as tracers read them. */
interface ClientArguments<Client> {
  readonly cluster: object
  readonly create: () => Client
}

export function instrumentedKafka<Class>(own: Class): Class
export function instrumentedProducer<Client>(given: ClientArguments<Client>): Client
export function instrumentedConsumer<Client>(given: ClientArguments<Client>): Client
export function instrumentedSendBatch<Send>(send: Send): Send
