import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SegmentWorld } from '../../test/segment-world.ts'
import { ReplayDamage } from './replay-damage.ts'

/** Has segments at 0, 1 and 2. A replay up to offset 3 has met damage in the first. */
function damagedWorld(): SegmentWorld {
  const world = new SegmentWorld()
  for (let count = 0; count < 2; count++) {
    world.append()
    world.roll()
  }
  world.log.replayDamage.add(world.log.segments.first, 3)
  world.log.replayDamage.save()
  return world
}

test('the damage that a replay has met is known after a loss of power', () => {
  const world = damagedWorld()
  const { home, segments } = world.log
  const loaded = new ReplayDamage(home, segments)
  loaded.load(world.losePower().list('/log'))
  assert.deepEqual(
    [loaded.segments.map(({ baseOffset }) => baseOffset), loaded.doubtfulOffset],
    [[0], 3],
  )
})

test('a new replay replaces the files of the earlier one when it ends', () => {
  const world = damagedWorld()
  const { replayDamage, active } = world.log
  replayDamage.clear()
  replayDamage.add(active, 7)
  assert.deepEqual(world.names('.unreplayed'), ['0.3'])
  replayDamage.save()
  assert.deepEqual(world.names('.unreplayed'), ['2.7'])
})

test('no doubt is left once the damaged segments are deleted', () => {
  const world = damagedWorld()
  const { replayDamage, segments } = world.log
  world.log.removeNow(segments.first)
  replayDamage.save()
  assert.deepEqual([world.names('.unreplayed'), replayDamage.doubtfulOffset], [[], Infinity])
})
