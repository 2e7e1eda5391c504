// Removes the parts of an output that differ even between clusters that behave the same.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { BrokerNode } from './nodes.ts'

const directoryIds = (node: BrokerNode): string[] =>
  node.logDirs.flatMap((dir) => {
    try {
      const found = /^directory\.id=(\S+)$/m.exec(
        readFileSync(join(dir, 'meta.properties'), 'utf8'),
      )
      return found?.[1] ? [found[1]] : []
    } catch {
      return []
    }
  })

/**
 * A field with the ids of nodes, in JSON or in the output of a tool, or an id behind an address.
 */
const PLACEMENT =
  /\b(?:leader(?:_?id)?|replicas|isrs?|controller_?id)"?[:=] ?(?:\[[^\]]*\]|\d[\d,]*(?![\d.]))|(?<=:\d+ +)\((?:id: )?\d+/gi

export const normalise = (text: string, first: BrokerNode | undefined): string => {
  // Replicas are placed at random, so only their number is compared.
  let result = first?.peers.length
    ? text.replaceAll(PLACEMENT, (field) => field.replaceAll(/(?<!-)\d+/g, 'N'))
    : text
  for (const node of first ? [first, ...first.peers] : []) {
    for (const [index, id] of directoryIds(node).entries())
      result = result.replaceAll(id, `<directory ${index}>`)
    result = result
      .replaceAll(node.dir, '<dir>')
      .replaceAll(
        new RegExp(`(localhost|127\\.0\\.0\\.1)(/127\\.0\\.0\\.1)?:${node.port}\\b`, 'g'),
        '<broker>',
      )
      .replaceAll(
        new RegExp(`(localhost|127\\.0\\.0\\.1)(/127\\.0\\.0\\.1)?:${node.controllerPort}\\b`, 'g'),
        '<controller>',
      )
      .replaceAll(new RegExp(`\\b(${node.port}|${node.controllerPort})\\b`, 'g'), '<port>')
  }
  return result
    .replaceAll(/(TopicId: |topic[_ ]?id[=:]"? ?"?)[\w-]{22}/gi, '$1<uuid>')
    .replaceAll(/\b(?!17000)1[78]\d{11}\b/g, '<ms>') // milliseconds of these years, except the suites' fixed ones
    .replaceAll(/[ \t]+$/gm, '')
    .trimEnd()
}

/** The lines that differ, in the manner of `diff -U0`; empty when equal. */
export const difference = (expected: string, got: string, limit = 40): string => {
  if (expected === got) return ''
  const left = expected.split('\n')
  const right = got.split('\n')
  // Longest common subsequence over lines; outputs of tools are short, longer ones are compared by
  // set.
  if (left.length * right.length > 4_000_000) {
    const inLeft = new Set(left)
    const inRight = new Set(right)
    return [
      ...left.filter((line) => !inRight.has(line)).map((line) => `- ${line}`),
      ...right.filter((line) => !inLeft.has(line)).map((line) => `+ ${line}`),
    ]
      .slice(0, limit)
      .join('\n')
  }
  const width = right.length + 1
  const common = new Int32Array((left.length + 1) * width)
  for (let i = left.length - 1; i >= 0; i--) {
    for (let j = right.length - 1; j >= 0; j--) {
      const at = i * width + j
      common[at] =
        left[i] === right[j]
          ? (common[at + width + 1] ?? 0) + 1
          : Math.max(common[at + width] ?? 0, common[at + 1] ?? 0)
    }
  }
  const lines: string[] = []
  let [i, j] = [0, 0]
  while (i < left.length || j < right.length) {
    const isRemovalShorter =
      i < left.length && (common[(i + 1) * width + j] ?? 0) >= (common[i * width + j + 1] ?? 0)
    if (i < left.length && j < right.length && left[i] === right[j]) {
      i++
      j++
    } else if (j >= right.length || isRemovalShorter) lines.push(`- ${left[i++]}`)
    else lines.push(`+ ${right[j++]}`)
  }
  return lines.length > limit
    ? [...lines.slice(0, limit), `… ${lines.length - limit} more`].join('\n')
    : lines.join('\n')
}
