// What `samsa doctor` says about a failover.
import type { FailoverOutlook, FailoverRisk, PluginContext } from '@samsa/connect'
import { History, SECOND } from '@samsa/connect-mongodb/history'
import type { Document, MongoClient } from 'mongodb'
import { CHECK_OPTIONS, createClient } from './client.ts'
import { scopeOf } from './settings.ts'
import type { MongoConfig } from './settings.ts'

const HOUR = 3600n * SECOND

function addressRisks({ options }: MongoClient, { msg, hosts = [] }: Document): FailoverRisk[] {
  const hasOneHost = !options.srvHost && !options.loadBalanced && options.hosts.length === 1
  if (msg === 'isdbgrid') {
    const problem = 'It knows only one mongos.'
    return hasOneHost ? [{ problem, advice: 'List several in its connection string.' }] : []
  }
  const advice = `List the members, ${hosts.join()}, in its connection string`
  if (options.directConnection)
    return [
      {
        problem: 'It is connected directly to one member, and follows no other.',
        advice: `${advice}, without directConnection.`,
      },
    ]
  const problem = 'Its address has one member, so it cannot start while that one is down.'
  return hasOneHost ? [{ problem, advice: `${advice}.`, isMinor: true }] : []
}

function memberRisks({ msg, hosts = [], passives = [], arbiters = [] }: Document): FailoverRisk[] {
  if (msg === 'isdbgrid')
    return [
      {
        problem: 'If a shard loses committed writes, it notices only the loss of its last event.',
        advice: 'Run samsa connect verify after a restore or a forced reconfiguration of a shard.',
        isMinor: true,
      },
    ]
  const withData = hosts.length + passives.length
  if (withData - 1 > (withData + arbiters.length) / 2) return []
  return [
    {
      problem: 'Without one member, no majority has new writes, so they have no events.',
      advice: 'Have at least three voting members with data.',
      // Hidden members are not listed.
      isMinor: true,
    },
  ]
}

/** Needs no right but that to the change stream. */
export async function examineFailover(
  config: MongoConfig,
  context: PluginContext,
): Promise<FailoverOutlook> {
  await using client = createClient(config, context, CHECK_OPTIONS)
  const { readPreference } = client
  const hello = await client.db('admin').command({ hello: 1 }, { readPreference })
  const risks = [...addressRisks(client, hello), ...memberRisks(hello)]
  const history = new History(client, scopeOf(config), context)
  if (!(await history.reaches(hello['operationTime'].toBigInt() - HOUR)))
    risks.push({
      problem: 'The oplog has less than the last hour. A longer interruption leaves a gap.',
      advice: 'Raise its size or minRetentionHours with replSetResizeOplog, on each member.',
      isMinor: true,
    })
  return { hasReplica: hello['msg'] === 'isdbgrid' || hello['hosts'].length > 1, risks }
}
