import assert from 'node:assert/strict'
import { test } from 'node:test'
import { withMembers } from './history.ts'

test('known members join the hosts of a connection string, unless it must have one', () => {
  const members = ['a:1', 'b:2']
  assert.equal(
    withMembers('mongodb://u:p%40$1@a:1/shop?replicaSet=rs', members),
    'mongodb://u:p%40$1@a:1,b:2/shop?replicaSet=rs',
  )
  for (const uri of ['mongodb+srv://c.example/', 'mongodb://a:1/?directConnection=true'])
    assert.equal(withMembers(uri, members), uri)
})
