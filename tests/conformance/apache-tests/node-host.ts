#!/usr/bin/env node
// Runs all nodes of one JVM of tests (NodeHost.java). A process for each would spend most of its
// time loading and compiling code. A line of input is `[node, command, ...arguments]` in JSON. Its
// response is a line with `{ value }` or `{ error }`.
import { existsSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { setTimeout } from 'node:timers/promises'
import type { PartitionLog } from '@samsa/log'
import type { Labels } from '@samsa/metrics'
import { createNodeWorld } from '@samsa/node-runtime'
import { present } from '@samsa/stdx'
import { HostedNode } from './hosted-node.ts'
import type { Launch } from './hosted-node.ts'

const world = createNodeWorld()
const nodes = new Map<number, HostedNode>()
const nodeOf = (id: number): HostedNode => present(nodes.get(id), 'the node')
const logOf = (id: number, topic: string, index: number): PartitionLog | undefined =>
  nodeOf(id).context?.partitions.get(topic, index)?.log

/** Tests also read the logs of a stopped broker. */
function describeLog(id: number, topic: string, index: number): object | undefined {
  const log = logOf(id, topic, index)
  if (log === undefined) return undefined
  if (log.isOffline && nodeOf(id).isRunning) return undefined
  const {
    directory,
    logStartOffset,
    logEndOffset,
    highWatermark,
    lastStableOffset,
    sizeInBytes,
    segmentCount,
    config,
  } = log
  return {
    directory,
    logStartOffset,
    logEndOffset,
    highWatermark,
    lastStableOffset,
    sizeInBytes,
    segmentCount,
    config,
  }
}

/** Tests read the file next, and the store renames it only after a sync in the background. */
async function checkpoint(id: number): Promise<void> {
  const store = nodeOf(id).context?.store
  store?.checkpoint()
  const isWriting = (): boolean | undefined =>
    store?.directories.some(
      ({ isOffline, path }) =>
        !isOffline && existsSync(`${path}/replication-offset-checkpoint.tmp`),
    )
  for (let waits = 0; waits < 1000 && isWriting(); waits++) await setTimeout(10)
}

const commands: Readonly<Record<string, (id: number, ...rest: never[]) => unknown>> = {
  start: (id, launch: Launch) => void nodes.set(id, new HostedNode(world, launch)),
  stop: (id) => nodeOf(id).stop(),
  kill: (id) => nodes.get(id)?.kill(),
  forget: (id) => nodes.delete(id),
  state: (id) => nodes.get(id)?.state,
  port: (id, listener: string) => nodes.get(id)?.port(listener),
  output: (id) => nodes.get(id)?.lines.join('\n'),
  appliedOffset: (id) => nodes.get(id)?.appliedOffset ?? -1,
  count: (id, name: string, labels: Labels) =>
    nodes.get(id)?.registry.meter(name, labels).count ?? 0,
  metrics: (id, prefix: string) =>
    (nodes.get(id)?.registry.expose() ?? '').split('\n').filter((line) => line.startsWith(prefix)),
  maximum: (id, histogram: string, labels: Labels) =>
    nodeOf(id).registry.histogram(histogram, labels).max,
  changedProperties: (id) => {
    const config = nodes.get(id)?.context?.config
    return (
      config &&
      Object.fromEntries(
        [...config.current.properties].filter(
          ([key, value]) => config.static.properties.get(key) !== value,
        ),
      )
    )
  },
  isOffline: (id, path: string) => nodeOf(id).context?.store.directoryByPath(path)?.isOffline,
  checkpoint,
  log: describeLog,
  hasFutureLog: (id, topic: string, index: number) =>
    nodeOf(id).context?.store.futureLog(topic, index) !== undefined,
  roll: (id, topic: string, index: number) => logOf(id, topic, index)?.roll(Date.now()),
  truncate: (id, topic: string, index: number, offset: number) =>
    logOf(id, topic, index)?.truncateTo(offset),
}

for await (const line of createInterface(process.stdin)) {
  const [id, name, ...rest] = JSON.parse(line) as [number, string, ...never[]]
  try {
    console.log(JSON.stringify({ value: await present(commands[name], name)(id, ...rest) }))
  } catch (error) {
    console.log(JSON.stringify({ error: String(error) }))
  }
}
process.exit(0)
