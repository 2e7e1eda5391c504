// `samsa sql types`: writes the streams and tables of the catalog for `@samsa/sql-client`.
import { columnTypes } from '@samsa/sql-client/results'
import { listed } from '@samsa/stdx'
import { CommandError } from '@samsa/terminal'
import type { Terminal } from '@samsa/terminal'
import { writeGenerated } from '../generated-file.ts'
import type { TypesOptions } from './command-line.ts'
import { connectToServer } from './server-connection.ts'
import { withCaret } from './streaming-output.ts'

const HEADER = `// Written by \`samsa sql types\`. Do not edit it.
import { SqlSource } from '@samsa/sql-client'
import type { RowOf } from '@samsa/sql-client'
`

/** Without `names` it takes all that the user may describe. */
export async function typesCommand(
  terminal: Terminal,
  names: readonly string[],
  options: TypesOptions,
): Promise<void> {
  const server = await connectToServer(options)
  const results = await server.execute('DESCRIBE STREAMS; DESCRIBE TABLES;').catch((error) => {
    throw withCaret(error, '')
  })
  const described = results.flatMap((result) => result['sourceDescriptions'] as { name: string }[])
  const all = new Map(described.map((source) => [source.name, columnTypes(source)]))
  const wanted = names.map((name) => (all.has(name) ? name : name.toUpperCase()))
  const unknown = wanted.filter((name) => !all.has(name))
  if (unknown.length > 0) throw new CommandError(`There is no stream or table ${listed(unknown)}`)
  if (all.size === 0) throw new CommandError('There are no streams or tables to write types for')
  const taken = new Set(['SqlSource', 'RowOf'])
  const declarations = [...new Set(names.length === 0 ? all.keys() : wanted)]
    .sort()
    .map((name) => declaration(name, all.get(name) ?? {}, taken))
  await writeGenerated(terminal, [HEADER, ...declarations].join('\n'), 'the catalog', options)
}

/** `BIG_ORDERS` gives that constant, and the type `BigOrdersRow`. */
function declaration(name: string, columns: Record<string, string>, taken: Set<string>): string {
  const unused = (wanted: string): string => {
    let identifier = wanted.replace(/^(?=\d)/, '_')
    while (taken.has(identifier)) identifier += '_'
    taken.add(identifier)
    return identifier
  }
  const constant = unused(name.toUpperCase().replaceAll(/\W/g, '_'))
  const words = constant
    .toLowerCase()
    .replaceAll(/(?:^|_+)(.?)/g, (_, c: string) => c.toUpperCase())
  const lines = Object.entries(columns).map(
    ([column, type]) => `  ${propertyName(column)}: ${quoted(type)},\n`,
  )
  return `export const ${constant} = new SqlSource(${quoted(name)}, {\n${lines.join('')}})
export type ${unused(`${words}Row`)} = RowOf<typeof ${constant}.columns>
`
}

function propertyName(name: string): string {
  // In a literal, a plain `__proto__` would set the prototype.
  if (name === '__proto__') return `[${quoted(name)}]`
  return /^[a-z_]\w*$/i.test(name) ? name : quoted(name)
}

function quoted(text: string): string {
  return `'${JSON.stringify(text).slice(1, -1).replaceAll("'", "\\'")}'`
}
