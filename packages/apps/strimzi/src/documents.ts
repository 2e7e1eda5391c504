// Reads and writes YAML as kubectl does.
import { messageOf } from '@samsa/stdx'
import { CommandError } from '@samsa/terminal'
import { LineCounter, parseAllDocuments, stringify } from 'yaml'
import type { Tags } from 'yaml'
import { isList, isMap } from './field.ts'

export interface Input {
  /** `kafka.yaml:12` */
  readonly source: string
  readonly content: unknown
}

/** Returns the resources of a file, also in a List. Throws a CommandError for invalid YAML. */
export function parseResources(path: string, text: string): Input[] {
  const lineCounter = new LineCounter()
  const sourceAt = (offset: number): string => `${path}:${lineCounter.linePos(offset).line}`
  const options = { version: '1.1', customTags: kubectlTags, intAsBigInt: true } as const
  const documents = parseAllDocuments(text, { ...options, lineCounter, prettyErrors: false })
  return [...documents].flatMap((document) => {
    const [error] = document.errors
    // The parser's messages end with a quotation, which may be a secret.
    if (error !== undefined)
      throw new CommandError(`${sourceAt(error.pos[0])}: ${error.message.replace(/: ".*/s, '')}`)
    const source = sourceAt(document.contents?.range[0] ?? 0)
    try {
      const content: unknown = document.toJS({ reviver: (_key, value) => exactInteger(value) })
      return listedResources(content).map((resource) => ({ source, content: resource }))
    } catch (cause) {
      throw new CommandError(`${source}: ${messageOf(cause)}`)
    }
  })
}

export function resourcesText(resources: readonly object[]): string {
  const options = { compat: 'yaml-1.1', aliasDuplicateObjects: false, lineWidth: 0 } as const
  return resources.map((resource) => stringify(resource, options)).join('---\n')
}

function listedResources(content: unknown): unknown[] {
  if (content === null) return []
  const items = isMap(content) && String(content['kind']).endsWith('List') && content['items']
  return isList(items) ? items : [content]
}

/** kubectl takes `2030-01-01` and `12:30` as strings, and also `.` and `e2`, which would be NaN. */
function kubectlTags(tags: Tags): Tags {
  return tags.flatMap((tag): Tags => {
    if (typeof tag === 'string' || tag.collection !== undefined) return [tag]
    if (tag.format === 'TIME' || tag.tag.endsWith('timestamp')) return []
    if (!tag.tag.endsWith('float')) return [tag]
    return [{ ...tag, test: new RegExp(`(?=^[-+]?\\.?\\d)${tag.test?.source}`) }]
  })
}

/** The operator would round a number beyond 53 bits, so that becomes a string. */
function exactInteger(value: unknown): unknown {
  if (typeof value !== 'bigint') return value
  return Number.isSafeInteger(Number(value)) ? Number(value) : String(value)
}
