import assert from 'node:assert/strict'
import { test } from 'node:test'
import { commitFiles, Content, currentSpec, dataFiles, POSITION_DELETES } from '@samsa/iceberg'
import { present } from '@samsa/stdx'
import { Lake, PLACE, recordAt, world } from '../test/lake.ts'
import { newLocation, OpenFile } from './open-file.ts'

/** Commits one file that deletes a row of each data file, as Spark does for a partition. */
async function deleteInEachFile(lake: Lake, positions: readonly bigint[]): Promise<void> {
  const table = present(await lake.catalog.load('kafka.orders'), 'it exists')
  const open = new OpenFile(newLocation(table, world, '-deletes'), POSITION_DELETES, {})
  for (const [index, live] of (await dataFiles(table)).entries())
    open.add([live.file.file_path, positions[index]], 1)
  const { bytes, file } = open.finish()
  await table.storage.write(file.file_path, bytes)
  const deletes = { ...file, content: Content.POSITION_DELETES }
  const files = [{ file: deletes, spec: currentSpec(table.metadata) }]
  await commitFiles(lake.catalog, table, { files, marks: {} })
}

test('delete files for several data files remove only the rows that they name', async () => {
  using lake = new Lake()
  const task = lake.task({ more: { 'iceberg.tables.metadata-columns': '' } })
  await task.put([0, 1, 2].map((id) => recordAt(id)))
  await task.put([3, 4, 5].map((id) => recordAt(id)))
  await task.close([PLACE])
  await deleteInEachFile(lake, [0n, 1n])
  assert.equal((await lake.rows()).join(' '), '1 2 3 5')
  await deleteInEachFile(lake, [2n, 0n])
  assert.equal((await lake.rows()).join(' '), '1 5')
})
