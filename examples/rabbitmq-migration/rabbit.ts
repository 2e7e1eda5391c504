import { connect } from 'amqplib'
import type { ConfirmChannel } from 'amqplib'

export const EXCHANGE = 'billing.orders'

/** A lost connection ends the process. RabbitMQ then delivers its unacknowledged messages again. */
export async function openChannel(): Promise<ConfirmChannel> {
  const connection = await connect(process.env['AMQP_URL'] ?? 'amqp://localhost')
  const channel = await connection.createConfirmChannel()
  channel.on('close', () => process.exit(1))
  await channel.prefetch(100)
  return channel
}
