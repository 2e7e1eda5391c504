import { nearestName, VERSION } from '@samsa/stdx'
import { SqlError } from '@samsa/streaming-sql'
import type { StatementOf } from '@samsa/streaming-sql'
import type { Session } from '../session.ts'

export function listFunctions({ context }: Session): object {
  const functions = [...context.functions.values()]
    .map(({ name, kind }) => ({ name, type: kind, category: kind === 'SCALAR' ? 'OTHER' : kind }))
    .sort((one, other) => one.name.localeCompare(other.name))
  return { '@type': 'function_names', functions }
}

export function describeFunction({ context }: Session, given: StatementOf<'describe-function'>) {
  const name = given.name.toUpperCase()
  const found = context.functions.get(name)
  if (found === undefined) {
    const nearest = nearestName(name, context.functions.keys())
    throw new SqlError(`There is no function ${name}.`, {
      at: given.at,
      suggestion: nearest ? `Did you mean ${nearest}?` : 'SHOW FUNCTIONS lists them.',
    })
  }
  return {
    '@type': 'describe_function',
    name,
    description: found.description,
    author: '',
    version: VERSION,
    path: 'internal',
    type: found.kind,
    functions: Object.keys(found.signatures).map(describeSignature),
  }
}

/** From a text such as `(items ARRAY<T>, ...others T?) -> T`. */
function describeSignature(signature: string): object {
  const [, list = '', returnType = ''] = /^\s*\((.*)\)\s*->\s*(.*)$/s.exec(signature) ?? []
  const parameters = ['']
  let depth = 0
  for (const piece of list.split(/(=>|[(<>),])/)) {
    if (piece === '(' || piece === '<') depth++
    else if (piece === ')' || piece === '>') depth--
    if (piece === ',' && depth === 0) parameters.push('')
    else parameters.push(`${parameters.pop()}${piece}`)
  }
  const described = parameters.flatMap((parameter) => {
    const [, dots, name, type] = /^\s*(\.\.\.)?(\w+)\s*(.*?)\??$/s.exec(parameter) ?? []
    return name ? [{ name, type, description: '', isVariadic: dots !== undefined }] : []
  })
  return { arguments: described, returnType, description: '' }
}
