import assert from 'node:assert/strict'
import { Prng } from '@samsa/stdx'
import type { Check, Entry, Rig } from './rig.ts'
import { IMPATIENT, item, logged } from './sink-checks.ts'

/** Creates the tables `$tp`, `$t` and `$tc`, each of which refers to the one before it. */
async function createFamily(rig: Rig, action: string): Promise<[string, string, string]> {
  const columns = 'id INT PRIMARY KEY, name VARCHAR(9), qty INT'
  await rig.sql(`CREATE TABLE $tp (${columns});
    CREATE TABLE $t (${columns}, FOREIGN KEY (qty) REFERENCES $tp (id) ON DELETE ${action});
    CREATE TABLE $tc (${columns}, FOREIGN KEY (qty) REFERENCES $t (id) ON DELETE CASCADE);
    INSERT INTO $tp VALUES (1, 'p', NULL), (2, 'q', NULL);
    INSERT INTO $t VALUES (3, 'a', 1);
    INSERT INTO $tc VALUES (4, 'b', 3)`)
  return [`${rig.table}p`, rig.table, `${rig.table}c`]
}

async function readFamily(rig: Rig): Promise<string> {
  const ids = await rig.sql('SELECT id FROM $tp UNION SELECT id FROM $t UNION SELECT id FROM $tc')
  return ids.sort().join(' ')
}

/** What a sink must do when records arrive in another order than the constraints of its tables need. */
export const constraintChecks: Readonly<Record<string, Check>> = {
  async 'a delete does not cascade before an earlier update of another task'(rig) {
    const [parent, child] = await createFamily(rig, 'CASCADE')
    const [putParent, putChild] = [await rig.sink(), await rig.sink()]
    await putParent([logged(parent, 2, 1, null)])
    assert.match(rig.warnings.get('constraint') ?? '', /offset 0 waits.*would cascade/)
    await putChild([logged(child, 1, 3, item('a', 2))])
    await putParent([])
    assert.deepEqual([await readFamily(rig), rig.warnings.get('constraint')], ['2 3 4', undefined])
  },

  async 'a late delete does not cascade to the rows of its successor'(rig) {
    const [parent] = await createFamily(rig, 'SET NULL')
    const put = await rig.sink()
    await put([logged(parent, 1, 1, null), logged(parent, 2, 1, item('new'))])
    assert.deepEqual([await rig.rows(), rig.skipped], [['3|a|1'], [0]])
    // Without a log, nothing says whether the rows that refer to it should have been changed.
    const plain: Entry[] = [
      [1, null],
      [1, item('new')],
    ]
    await assert.rejects(
      (await rig.sink(IMPATIENT))(plain, { topic: parent }),
      /offset 0: .*would cascade.*delete.cascade.enabled=true/,
    )
    await (
      await rig.sink({ 'delete.cascade.enabled': 'true' })
    )(plain, { topic: parent })
    assert.deepEqual(await rig.rows(), ['3|a|null'])
  },

  async 'the changes of a cascade follow its delete'(rig) {
    const [parent, child, grandchild] = await createFamily(rig, 'CASCADE')
    await (
      await rig.sink()
    )([logged(parent, 1, 1, null), logged(child, 2, 3, null), logged(grandchild, 3, 4, null)])
    assert.deepEqual([await readFamily(rig), rig.skipped], ['2', []])
  },

  async 'a table only cascades into itself if one partition has its changes'(rig) {
    await rig.sql(`CREATE TABLE $t (id INT PRIMARY KEY, name TEXT, qty INT, FOREIGN KEY (qty) REFERENCES $t (id) ON DELETE CASCADE);
      INSERT INTO $t VALUES (1, 'a', NULL), (2, 'b', 1), (3, 'c', 3), (4, 'd', NULL), (5, 'e', 4)`)
    const oneOfTwo = await rig.sink({ 'tasks.max': '2' })
    await oneOfTwo([
      [1, null],
      [3, null],
    ])
    assert.deepEqual(await rig.sql('SELECT id FROM $t ORDER BY 1'), ['1', '2', '4', '5'])
    await oneOfTwo([[2, null]])
    await (
      await rig.sink()
    )([[4, null]])
    assert.deepEqual(await rig.rows(), [])
  },

  async 'a foreign key counts from the batch after its creation'(rig) {
    const put = await rig.sink(IMPATIENT)
    await put([
      [1, item('a')],
      [2, null],
    ])
    await rig.sql(`CREATE TABLE $tc (id INT, FOREIGN KEY (id) REFERENCES $t (id) ON DELETE CASCADE);
      INSERT INTO $tc VALUES (1)`)
    await assert.rejects(put([[1, null]]), /would cascade/)
  },

  async 'a cascade does not overtake a record that waits'(rig) {
    const [parent, child] = await createFamily(rig, 'CASCADE')
    const put = await rig.sink({ 'delete.cascade.enabled': 'true' })
    const inOnePartition = { originalTopic: 'all' }
    const entries = [logged(child, 1, 3, item('a', 5)), logged(parent, 2, 1, null)]
    await put(entries.map(([id, value, more]) => [id, value, { ...more, ...inOnePartition }]))
    assert.equal(await readFamily(rig), '1 2 3 4')
    await put([logged(parent, 0, 5, item('r'))])
    assert.equal(await readFamily(rig), '2 3 4 5')
  },

  async 'records that are delivered again lead to the same rows, despite a unique index'(rig) {
    await rig.sql('CREATE TABLE $t (id INT PRIMARY KEY, name VARCHAR(9) UNIQUE, qty INT)')
    const [random, names] = [new Prng(2), new Map<number, string>()]
    const entries = Array.from({ length: 40 }, (_, qty): Entry => {
      const [id, name] = [random.between(1, 4), `n${random.between(1, 5)}`]
      const isTaken = [...names.values()].includes(name)
      if (isTaken) names.delete(id)
      else names.set(id, name)
      return [id, isTaken ? null : item(name, qty)]
    })
    await (
      await rig.sink()
    )(entries)
    const expected = await rig.rows()
    for (const from of [0, 13, 29]) {
      const put = await rig.sink()
      for (let at = from; at < entries.length; at += 3) await put(entries.slice(at, at + 3))
      assert.deepEqual([await rig.rows(), rig.warnings.get('constraint')], [expected, undefined])
    }
    assert.notDeepEqual(rig.skipped, [])
    await assert.rejects(
      (await rig.sink({ 'insert.mode': 'insert' }))([
        [7, item('x')],
        [7, item('y')],
      ]),
      /offset 1: .*insert.mode=upsert/,
    )
  },
}
