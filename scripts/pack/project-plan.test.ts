import assert from 'node:assert/strict'
import { test } from 'node:test'

import { projectPlan } from './project-plan.ts'

const NEW = { isNew: true, usesKafkajs: false, usersNode: 'v26.1.0' }

test('a new project gets the usual packages, the files of the README, and a newer Node if it needs one', () => {
  const plan = projectPlan(['@samsa/streams'], { ...NEW, usersNode: 'v20.20.2' })
  assert.deepEqual(
    plan.packages.map(({ folder }) => folder),
    ['client', 'listeners', 'streams', 'testing'],
  )
  assert.deepEqual(
    [...plan.files.keys()],
    ['package.json', 'tsconfig.json', '.gitignore', 'billing.ts', 'billing.test.ts'],
  )
  assert.deepEqual(
    plan.dependencies
      .filter(({ section }) => section === 'devDependencies')
      .map(({ name }) => name),
    ['@samsa/testing', 'typescript', '@types/node'],
  )
  assert.match(plan.advice[0] ?? '', /need Node 26, and yours is v20\.20\.2/)
  assert.equal(projectPlan([], NEW).dependencies.at(-1)?.section, 'devDependencies')
})

test('an existing project keeps its files, and its kafkajs is replaced', () => {
  const plan = projectPlan(['kafkajs'], { isNew: false, usesKafkajs: true, usersNode: 'v26.0.0' })
  assert.equal(plan.files.size, 0)
  assert.deepEqual(
    plan.dependencies.map(({ name }) => name),
    ['kafkajs'],
  )
  assert.match(plan.packages[0]?.version ?? '', /^2\.\d{4,}\./)
  assert.throws(() => projectPlan(['clinet'], NEW), /no package clinet\. Choose from client, /)
})
