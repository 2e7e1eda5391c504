// The worker before the migration.
import { InvalidOrder, invoice } from './invoices.ts'
import { openChannel } from './rabbit.ts'

const channel = await openChannel()

await channel.consume('billing.invoices', (message) => {
  if (message === null) throw new Error('The queue was deleted')
  try {
    invoice(String(message.properties.messageId), message.content.toString())
    channel.ack(message)
  } catch (error) {
    console.log(String(error))
    channel.nack(message, false, !(error instanceof InvalidOrder))
  }
})
