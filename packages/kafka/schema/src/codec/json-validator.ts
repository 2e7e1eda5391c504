// Validates values against a JSON Schema with Ajv.
import { messageOf, unlessThrown } from '@samsa/stdx'
import { InvalidValueError } from '@samsa/values/errors'
import { textAt } from '@samsa/values/json'
import type { JsonObject } from '@samsa/values/json'
import { Ajv, MissingRefError } from 'ajv'
import type { ErrorObject, KeywordDefinition, Options, ValidateFunction } from 'ajv'
import draft04 from 'ajv-draft-04'
import formats from 'ajv-formats'
import type { FormatName } from 'ajv-formats'
import { Ajv2019 } from 'ajv/dist/2019.js'
import { Ajv2020 } from 'ajv/dist/2020.js'
import { InvalidSchemaError } from '../invalid-schema.ts'
import { parseJson, plainJson } from '../json-text.ts'
import { listSubschemas } from '../json/documents.ts'
import { draftAt } from '../json/parse.ts'
import { respellPattern, withUnicodeClasses } from '../json/patterns.ts'
import { UniqueIds } from '../json/unique-ids.ts'
import { allReferences } from '../schema.ts'
import type { JsonDraft, JsonSchema, Schema } from '../schema.ts'

/** Returns the first violation. */
export type JsonValidator = (value: unknown) => InvalidValueError | undefined

const validators = {
  '4': draft04.default,
  '6': Ajv,
  '7': Ajv,
  '2019-09': Ajv2019,
  '2020-12': Ajv2020,
}

/** Those of draft 7 (section 7.3) that Ajv knows, without `uri`. */
const FORMATS: FormatName[] = [
  'date-time',
  'date',
  'time',
  'email',
  'hostname',
  'ipv4',
  'ipv6',
  'uri-reference',
  'uri-template',
  'json-pointer',
  'relative-json-pointer',
  'regex',
]

const isRfcUri = formats.default.get('uri') as (text: string) => boolean

/**
 * Patterns that were written for Java begin with flags such as `(?i)`, or contain escapes such as
 * `\_`, which JavaScript only accepts without `u`.
 */
function regExp(written: string, flags: string): RegExp {
  const [prefix = '', ownFlags = ''] = /^\(\?([ims]+)\)/.exec(written) ?? []
  const pattern = respellPattern(written.slice(prefix.length))
  try {
    return new RegExp(pattern, flags + ownFlags)
  } catch {
    return new RegExp(pattern, ownFlags)
  }
}
regExp.code = 'regExp'

function unicodeRegExp(written: string, flags: string): RegExp {
  const widened = unlessThrown(() => regExp(withUnicodeClasses(written), flags))
  return widened?.unicode === true ? widened : regExp(written, flags)
}
unicodeRegExp.code = 'unicodeRegExp'

/** pydantic names no draft, and gives a title to each model and each field without a `$ref`. */
function isFromPydantic({ document }: JsonSchema): boolean {
  if (!(document instanceof Map) || document.has('$schema')) return false
  const properties = document.get('properties')
  const refers = (node: JsonObject): boolean =>
    node.has('$ref') || listSubschemas(node).some(refers)
  const isNamed = (field: unknown): boolean =>
    field instanceof Map && (field.has('title') || refers(field))
  return document.has('title') && properties instanceof Map && properties.values().every(isNamed)
}

/**
 * 19.99 is a multiple of 0.01, though not in binary floating point. Ajv's tolerance is absolute,
 * and so rejects large amounts.
 */
const multipleOf: KeywordDefinition = {
  keyword: 'multipleOf',
  type: 'number',
  schemaType: 'number',
  errors: false,
  error: { message: ({ schema }) => `must be multiple of ${Number(schema)}` },
  validate(step: number, value: number) {
    if (Number.isInteger(step)) return value % step === 0
    const steps = value / step
    return Math.abs(steps - Math.round(steps)) <= 2 * Number.EPSILON * Math.abs(steps)
  },
}

const OPTIONS: Options = {
  // The schema has been parsed, and may have keywords such as `connect.type`.
  strict: false,
  validateSchema: false,
  logger: false,
  strictNumbers: true,
}

/**
 * With `useDefaults` the validator adds the defaults of missing properties to the value. Throws an
 * InvalidSchemaError.
 */
export function jsonValidator(schema: JsonSchema, useDefaults: boolean): JsonValidator {
  const validate = compile(schema, useDefaults)
  // The errors of the branches of `oneOf` and `anyOf` come before its own. The deepest one is the
  // most specific.
  const depthOf = (error: ErrorObject): number => error.instancePath.split('/').length
  return (value) => {
    if (validate(value)) return undefined
    return violation(
      (validate.errors ?? []).reduce((best, error) =>
        depthOf(error) >= depthOf(best) ? error : best,
      ),
    )
  }
}

function compile(schema: JsonSchema, useDefaults: boolean): ValidateFunction {
  const declared = draftAt(textAt(schema.document, '$schema') ?? '')
  const draft = declared ?? guessDraft(schema)
  const ignoreKeywordsWithRef = draft === '4' || draft === '6' || draft === '7'
  // Checking for own properties is slower, and only matters for names that every object inherits.
  const references = [...allReferences(schema.references)]
  const texts = [schema.text, ...references.map(([, { text }]) => text)].join()
  const ownProperties = Object.getOwnPropertyNames(Object.prototype).some((name) =>
    texts.includes(`"${name}"`),
  )
  const ajv = new validators[draft]({
    ...OPTIONS,
    code: { regExp: isFromPydantic(schema) ? unicodeRegExp : regExp },
    useDefaults,
    ignoreKeywordsWithRef,
    ownProperties,
  })
  // Since 2019-09 a format is only an annotation. Generators of that age often name no draft.
  if (declared !== undefined && ignoreKeywordsWithRef) {
    formats.default(ajv, FORMATS)
    // Browsers, Zod and pydantic take their URLs from WHATWG's standard, which allows more.
    ajv.addFormat('uri', (text) => isRfcUri(text) || URL.canParse(text))
  }
  ajv.removeKeyword('multipleOf').addKeyword(multipleOf)
  const idKeyword = draft === '4' ? 'id' : '$id'
  if (draft !== '4') ajv.removeKeyword('id')
  const ids = new UniqueIds(idKeyword)
  const root = buildDocument(schema, (document) => ids.rename(document))
  // A reference has a name, but Ajv asks for a URI that depends on the `$id` around the `$ref`. So
  // each is added when it is missed.
  const added = new Set<string>()
  for (;;) {
    try {
      return ajv.compile(root)
    } catch (error) {
      const uri = error instanceof MissingRefError ? error.missingSchema : ''
      const [, target] =
        references.find(
          ([name, referenced]) => name === uri || buildDocument(referenced)[idKeyword] === uri,
        ) ??
        references.find(([name]) => `/${uri}`.endsWith(`/${name.replace(/^[./]+/, '')}`)) ??
        []
      if (target === undefined || added.has(uri) || added.size > references.length ** 2)
        throw new InvalidSchemaError(`The JSON Schema cannot be compiled: ${messageOf(error)}`)
      added.add(uri)
      const named = buildDocument(target, (document) => ids.rename(document.set(idKeyword, uri)))
      ajv.addSchema({ ...named, [idKeyword]: uri })
    }
  }
}

/** For a schema without `$schema`. Only 2020-12 has `prefixItems`, which changes `items`. */
function guessDraft({ text, draft }: JsonSchema): JsonDraft {
  return text.includes('"prefixItems":[') ? '2020-12' : draft
}

/** `$async` is a keyword of Ajv alone, with which a validator would return a promise. */
function buildDocument(
  { text }: Schema,
  edit?: (document: JsonObject) => void,
): Record<string, unknown> {
  const document = parseJson(text)
  if (!(document instanceof Map)) return { allOf: [document] }
  dropIdleKeywords(document)
  edit?.(document)
  return { ...(plainJson(document) as object), $async: false }
}

/**
 * Removes what has no effect, but Ajv rejects: OpenAPI's `nullable` without a type, and the
 * repeated `$id: '#/…'` of generated schemas.
 */
function dropIdleKeywords(schema: JsonObject): void {
  if (!schema.has('type') || schema.get('nullable') !== true) schema.delete('nullable')
  for (const keyword of ['id', '$id'])
    if (textAt(schema, keyword)?.startsWith('#/')) schema.delete(keyword)
  listSubschemas(schema).forEach(dropIdleKeywords)
}

function violation({
  instancePath,
  message = 'is invalid',
  params,
}: ErrorObject): InvalidValueError {
  const tokens = instancePath.split('/').slice(1)
  const steps = tokens.map((token) =>
    /^\d+$/.test(token) ? Number(token) : token.replaceAll('~1', '/').replaceAll('~0', '~'),
  )
  const {
    missingProperty,
    unevaluatedProperty,
    additionalProperty = unevaluatedProperty,
    allowedValues,
  } = params
  if (missingProperty !== undefined)
    return new InvalidValueError('is missing', [...steps, missingProperty])
  if (additionalProperty !== undefined)
    return new InvalidValueError('the schema does not allow this property', [
      ...steps,
      additionalProperty,
    ])
  return new InvalidValueError(
    allowedValues === undefined ? message : `must be one of ${JSON.stringify(allowedValues)}`,
    steps,
  )
}
