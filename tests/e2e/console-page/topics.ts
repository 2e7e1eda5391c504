import assert from 'node:assert/strict'
import { becomes, topicWith } from './shop.ts'
import type { Chapter, Stage } from './stage.ts'

const described = async ({ admin }: Stage, topic: string) =>
  (await admin.describeTopics([topic])).one(topic)

async function fetchConfig(
  { admin }: Stage,
  name: string,
  key: string,
): Promise<string | null | undefined> {
  const [configs] = (await admin.describeConfigs([{ type: 'TOPIC', name }])).all().values()
  return configs?.find((config) => config.name === key)?.value
}

export const topicSettings: Chapter = async (user, stage) => {
  await user.open('/topics', 'orders')
  await user.press('Create topic')
  await user.fill({ Name: 'orders' })
  await user.isRejected('already exists', () => user.press('Create topic'))
  await user.press('Cancel')
  await user.act(
    'Create topic',
    { Name: 'notes', Partitions: '2', 'Keep records for': '1 day' },
    'Created the topic',
  )
  await becomes(() => fetchConfig(stage, 'notes', 'retention.ms'), '86400000')
  await user.follow('Partitions')
  await user.act('Add partitions', {}, 'Added the partitions', 'cannot be removed')
  await becomes(async () => (await described(stage, 'notes')).partitions.length, 3)

  await user.follow('Settings')
  await user.act(
    'Edit retention.ms',
    { Value: '7200000' },
    'Saved retention.ms',
    /2 h.*cannot be undone/,
  )
  await becomes(() => fetchConfig(stage, 'notes', 'retention.ms'), '7200000')
  await user.act('Edit retention.ms', { 'Restore the default': true }, 'Saved retention.ms')
  await becomes(() => fetchConfig(stage, 'notes', 'retention.ms'), '-1')
  // The topic has this value from the cluster, so there is nothing to remove.
  await user.press('Edit min.insync.replicas')
  await user.field('Value').waitFor()
  assert.equal(await user.field('Restore the default').count(), 0)
  await user.press('Cancel')
  await user.act('Set keys', { Settings: 'compression.type=zstd' }, 'Saved the configuration')
  await user.act('Clone', { Name: 'notes-2' }, 'Created the topic')
  await becomes(() => fetchConfig(stage, 'notes-2', 'compression.type'), 'zstd')

  await user.open('/topics?q=notes&sort=-Topic', '1–2 of 2')
  assert.match(
    String(await user.download('Save table')),
    /^"Topic",.*\r\n"notes-2",.*\r\n"notes",.*\r\n$/,
  )
  await user.fill({ 'Select this page': true })
  await user.act(
    'Delete 2 topics',
    { 'Type 2 topics to confirm': '2 topics' },
    'Deleted 2 topics',
    'in notes-2, notes.',
  )
  await becomes(
    async () => (await stage.admin.listTopics()).filter(({ name }) => name.startsWith('notes')),
    [],
  )
}

export const topicLosses: Chapter = async (user, stage) => {
  await topicWith(stage, 'drafts', ['a', 'b', 'c', 'd', 'e'])
  await using consumer = stage.kafka.consumer()
  const startOffsets = async () => [
    ...(await consumer.beginningOffsets([{ topic: 'drafts', partition: 0 }])).values(),
  ]
  const confirmed = { 'Type drafts to confirm': 'drafts' }
  await user.open('/topics/drafts/partitions', '5 records')
  await user.act(
    'Trim partition 0',
    { 'First offset to keep': '2' },
    'Deleted the records',
    'You lose 2 records',
  )
  await user.follow('Settings')
  await user.press('Empty drafts')
  await user.fill({ 'Type drafts to confirm': 'draft' })
  await user.isRejected('Type drafts to confirm', () => user.press('Empty'))
  await user.press('Cancel')
  assert.deepEqual(await startOffsets(), [2])
  await user.act('Empty drafts', confirmed, 'Emptied drafts', 'You lose 3 records')
  assert.deepEqual(await startOffsets(), [5])
  await user.act('Recreate drafts', confirmed, 'Recreated drafts')
  await becomes(startOffsets, [0])
  await user.act('Delete drafts', confirmed, 'Deleted drafts')
  await becomes(
    async () => (await stage.admin.listTopics()).some(({ name }) => name === 'drafts'),
    false,
  )
}

export const replicas: Chapter = async (user, stage) => {
  await topicWith(stage, 'scans', Array<string>(40).fill('x'.repeat(200_000)))
  const partition = async () => (await described(stage, 'scans')).partitions[0]
  const slowly = { 'Replication factor': '2', 'Throttle in MiB/s': '0.01' }
  await user.open('/topics/scans/partitions', '40 records')
  await user.act('Change replicas', slowly, 'Started the reassignment', /copies 7\.\d MiB/)
  await user.sees(/[1-9]\d %/)
  await user.inspect('view /cluster/reassignments')
  await user.act('Cancel move', {}, 'Canceled 1 move')
  await becomes(async () => (await partition())?.replicas, [1])
  await user.press('Remove throttle')
  await user.button('Remove throttle').waitFor({ state: 'detached' })
  await user.act(
    'Plan a reassignment',
    { Topics: 'scans', 'Replication factor': '2' },
    'Started the reassignment',
  )
  await becomes(async () => (await partition())?.isr.length, 2)

  await stage.admin.alterPartitionReassignments([
    { topic: 'scans', partition: 0, replicas: [2, 1] },
  ])
  await user.follow('Brokers')
  await user.act('Elect preferred leaders', {}, 'Elected the preferred leaders')
  await becomes(async () => (await partition())?.leaderId, 2)

  await user.open('/brokers/1?q=scans', '1–1 of 1')
  const directories = async () =>
    (await user.page.getByRole('table', { name: 'Replicas' }).innerText()).match(/data-\d/g)?.join()
  const other = (await directories()) === 'data-0' ? 'data-1' : 'data-0'
  await user.act('Move scans-0', {}, 'Started the move')
  await becomes(directories, other)
}
