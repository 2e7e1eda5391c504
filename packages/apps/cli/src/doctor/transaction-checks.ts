import type { Admin, Cluster } from '@samsa/client'
import { findOpenTransactions, transactionFindings } from '@samsa/operations'
import type { MetadataResponse } from '@samsa/protocol'
import { messageOf, warning } from '@samsa/stdx'
import type { Finding } from '@samsa/stdx'

/** The transactions that keep `read_committed` consumers waiting. */
export async function longTransactions(
  admin: Admin,
  { world }: Cluster,
  topics: MetadataResponse['topics'],
): Promise<Finding[]> {
  const led = topics.flatMap(({ name, partitions }) =>
    partitions
      .filter(({ leaderId }) => leaderId >= 0)
      .map(({ partitionIndex }) => ({ topic: name ?? '', partition: partitionIndex })),
  )
  try {
    return transactionFindings(await findOpenTransactions(admin, led), world.clock.nowMs())
  } catch (error) {
    const problem = `The open transactions were not checked: ${messageOf(error)}`
    return [warning(problem, 'Check the brokers that lead __transaction_state.')]
  }
}
