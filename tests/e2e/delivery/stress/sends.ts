import { inspect } from 'node:util'
import type { Connection } from '../connection.ts'
import { producers } from '../producers.ts'
import type { ProducerName } from '../table.ts'
import type { Cell } from './table.ts'

/** What a producer's program has seen. The records are numbered from 0. */
export interface Sends {
  begun: number
  readonly resolved: number[]
  /** The error of the first send that was rejected. */
  rejection?: string
  /** The error with which the program has ended, such as that of its transaction. */
  failure?: string
}

/** Runs the program of a cell. `sendNext` resolves when the send has settled either way. */
export async function recordSends(
  { name, topic }: Cell<ProducerName>,
  connection: Connection,
  work: (sendNext: () => Promise<void>, sends: Sends) => Promise<void>,
): Promise<Sends> {
  const sends: Sends = { begun: 0, resolved: [] }
  let worked: Promise<void> | undefined
  await producers[name]({
    ...connection,
    topic,
    work(send) {
      const sendNext = async (): Promise<void> => {
        const number = sends.begun++
        try {
          await send(number)
          sends.resolved.push(number)
        } catch (error) {
          sends.rejection ??= inspect(error)
        }
      }
      return (worked = work(sendNext, sends))
    },
  }).catch((error: unknown) => void (sends.failure = inspect(error)))
  // A failed check must not pass for a failed transaction.
  await worked
  return sends
}
