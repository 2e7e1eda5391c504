import type { Admin } from '@samsa/client'
import { findOpenTransactions, transactionFindings } from '@samsa/operations'
import type { ClusterState } from '@samsa/operations'
import { messageOf, warning } from '@samsa/stdx'
import type { Finding } from '@samsa/stdx'

/** The transactions that keep `read_committed` consumers waiting. */
export async function longTransactions(
  admin: Admin,
  { partitions }: ClusterState,
): Promise<Finding[]> {
  const led = partitions.filter(({ leaderId }) => leaderId >= 0)
  const { world } = admin.cluster
  try {
    return transactionFindings(await findOpenTransactions(admin, led), world.clock.nowMs())
  } catch (error) {
    const problem = `The open transactions were not checked: ${messageOf(error)}`
    return [warning(problem, 'Check the brokers that lead __transaction_state.')]
  }
}
