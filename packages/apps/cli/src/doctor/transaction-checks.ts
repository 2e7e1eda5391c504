import type { Admin } from '@samsa/client'
import type { Finding } from '@samsa/health'
import { findOpenTransactions, transactionFindings } from '@samsa/operations'
import type { ClusterState } from '@samsa/operations'

/** The transactions that keep `read_committed` consumers waiting. */
export async function longTransactions(
  admin: Admin,
  { partitions }: ClusterState,
): Promise<Finding[]> {
  const led = partitions.filter(({ leaderId }) => leaderId >= 0)
  const open = await findOpenTransactions(admin, led)
  return transactionFindings(open, admin.cluster.world.clock.nowMs())
}
