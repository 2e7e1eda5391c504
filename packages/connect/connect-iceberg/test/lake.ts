// A warehouse in a temporary folder, and tasks that write to it without a worker.
import { existsSync, mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Schema, SinkRecord, Value } from '@samsa/connect'
import { currentSchema, dataFiles, decodeLiteral, openCatalog } from '@samsa/iceberg'
import type { DataFile } from '@samsa/iceberg'
import { createLogging, createNodeWorld } from '@samsa/node-runtime'
import { present } from '@samsa/stdx'
import { readDeleted } from '../src/position-deletes.ts'
import { readRows } from '../src/stored-file.ts'
import { IcebergSinkTask } from '../src/task.ts'

export const world = createNodeWorld()
/** Each commit waits for several flushes, which cost nothing in memory. */
const SCRATCH = existsSync('/dev/shm') ? '/dev/shm' : tmpdir()
export const PLACE = { topic: 'orders', partition: 0 }

export function recordAt(
  offset: number,
  value: Value = { id: offset },
  valueSchema: Schema | null = null,
): SinkRecord {
  return {
    ...PLACE,
    originalTopic: 'orders',
    originalPartition: 0,
    offset,
    timestamp: offset,
    key: null,
    keySchema: null,
    value,
    valueSchema,
    headers: [],
  }
}

export class Lake implements Disposable {
  readonly folder = mkdtempDisposableSync(join(SCRATCH, 'samsa-iceberg-'))
  readonly catalog = openCatalog({ warehouse: this.folder.path }, world)
  readonly rejected: string[] = []
  readonly warnings: string[] = []

  /** Each `put` commits the records of the one before. */
  task({
    catalog = this.catalog,
    seek = (_offset: number, _partition: number): void => {},
    connectorName = 'export',
    more = {},
    partitions = 1,
  } = {}): IcebergSinkTask {
    const properties = {
      'iceberg.control.commit.interval-ms': '0',
      'iceberg.tables.expire-snapshots-enabled': 'false',
      ...more,
    }
    const nothing = (): void => {}
    const context = {
      connectorName,
      properties,
      log: createLogging({ sink: nothing }).logger('test'),
      warning: (_subject: string, message?: string) =>
        void (message && this.warnings.push(message)),
      skip: nothing,
      timeout: nothing,
    }
    return new IcebergSinkTask(
      {
        ...context,
        requestCommit: nothing,
        gauge: nothing,
        partitionCount: () => Promise.resolve(partitions),
        sleep: () => Promise.resolve(),
        seek: (offsets) => offsets.forEach(({ offset, partition }) => seek(offset, partition)),
        reportError: ({ offset }, error) => this.rejected.push(`${offset} ${String(error)}`),
      },
      catalog,
    )
  }

  async table() {
    const table = present(await this.catalog.load('kafka.orders'), 'the table exists')
    const { fields } = currentSchema(table.metadata)
    const files = (await dataFiles(table)).map(({ file }) => file)
    const bound = (bounds: DataFile['lower_bounds'], name: string) => {
      const field = present(
        fields.find((candidate) => candidate.name === name),
        'the column exists',
      )
      const bytes = bounds?.find(({ key }) => key === field.id)?.value
      return bytes && decodeLiteral(String(field.type), bytes)
    }
    const ranges = (name: string) =>
      files.map((file) => [
        bound(file.lower_bounds, name),
        bound(file.upper_bounds, name),
        file.record_count,
      ])
    return {
      files,
      ranges,
      columns: fields.map(
        ({ id, name, type }) => `${id} ${name} ${typeof type === 'string' ? type : type.type}`,
      ),
    }
  }

  /** The rows that are not deleted, in the order of the files. */
  async rows(name = 'kafka.orders'): Promise<unknown[][]> {
    const table = present(await this.catalog.load(name), 'the table exists')
    const rows: unknown[][] = []
    for (const live of await dataFiles(table)) {
      const deleted = await readDeleted(table, live)
      const groups = await Array.fromAsync(
        readRows(table, live.file, currentSchema(table.metadata).fields),
      )
      rows.push(...groups.flat().filter((_, position) => !deleted.has(position)))
    }
    return rows
  }

  [Symbol.dispose](): void {
    this.folder.remove()
  }
}
