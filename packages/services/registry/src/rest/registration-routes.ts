import type { Operation } from '@samsa/auth'
import { flagParameter, HttpError } from '@samsa/http'
import type { Parsed } from '@samsa/http'
import type { SchemaTags } from '@samsa/schema'
import * as v from 'valibot'
import { errors, INVALID_SCHEMA } from '../errors.ts'
import { compatibilityMessages } from '../rules/compatibility.ts'
import {
  findMatch,
  findVerbatim,
  inAnyContext,
  missingIn,
  withInheritedContract,
} from '../rules/lookup.ts'
import { alreadyRegistered, newCandidate, register } from '../rules/registration.ts'
import type { Registration } from '../rules/registration.ts'
import {
  checkRuleSet,
  mergedRuleSets,
  metadataSchema,
  ruleSetSchema,
  withoutRules,
} from '../state/data-contract.ts'
import { flag, int, listOf, objectOf, oneOf, text } from '../state/json-schemas.ts'
import type { Change } from '../state/records.ts'
import { toContent, LATEST, versionMembers } from '../state/schema-content.ts'
import type { SchemaVersion } from '../state/schema-content.ts'
import {
  contextOf,
  GLOBAL_CONTEXT,
  isContext,
  isValidSubject,
  qualified,
} from '../state/subject-name.ts'
import { route, Write } from './call.ts'
import type { Call } from './call.ts'
import { forClient } from './old-clients.ts'
import * as parameters from './parameters.ts'
import { presentation, presented } from './presentation.ts'
import type { Presentation } from './presentation.ts'
import { findVersion } from './subject-routes.ts'

const tagsSchema = listOf(
  v.pipe(
    objectOf({
      schemaEntity: objectOf({ entityPath: text, entityType: oneOf(['sr_record', 'sr_field']) }),
      tags: listOf(text),
    }),
    v.transform(({ schemaEntity: { entityPath, entityType } = {}, tags = [] }): SchemaTags => {
      if (entityPath === undefined || entityType === undefined)
        throw errors.badRequest('Each schemaEntity needs entityPath and entityType')
      return { schemaEntity: { entityPath, entityType }, tags }
    }),
  ),
)

const registrationSchema = objectOf({
  ...versionMembers,
  schemaTagsToAdd: tagsSchema,
  schemaTagsToRemove: tagsSchema,
  propagateSchemaTags: flag,
})

const retaggingSchema = objectOf({
  newVersion: int,
  tagsToAdd: tagsSchema,
  tagsToRemove: tagsSchema,
  metadata: metadataSchema,
  ruleSet: ruleSetSchema,
  rulesToMerge: ruleSetSchema,
  rulesToRemove: listOf(text),
})

const registering = {
  normalize: flagParameter('Normalizes the schema first'),
  force: flagParameter('Skips the checks of a new version; needs AlterConfigs'),
}
const checking = {
  ...registering,
  verbose: flagParameter('Lists the reasons of an incompatibility'),
}

interface SchemaInput {
  readonly params: { readonly subject: string }
  readonly query: Parsed<typeof registering>
  readonly body: v.InferOutput<typeof registrationSchema>
}

/** The requests that bring a schema: registration, lookup and compatibility check. */
export const registrationRoutes = [
  route('POST /subjects/:subject/versions', {
    summary: 'Registers a schema, or returns the version that already has it',
    params: { subject: parameters.subject },
    query: { ...registering, ...presentation },
    body: registrationSchema,
    handle(call, input) {
      const request = buildRegistration(call, 'Write', input)
      checkRuleSet(request.ruleSet)
      if (request.force) call.require('AlterConfigs', request.subject)
      // All subjects of a context share its ids.
      if (request.id !== undefined) call.require('AlterConfigs', contextOf(request.subject))
      const known = alreadyRegistered(call, request)
      if (known !== undefined) return responseFor(call, known, input.query)
      return new Write(() => registered(call, request, input.query))
    },
  }),
  route('POST /subjects/:subject/versions/:version/tags', {
    summary: 'Registers a version again with other tags, metadata or rules',
    params: { subject: parameters.subject, version: parameters.version },
    query: presentation,
    body: retaggingSchema,
    handle(call, { params, query, body }) {
      const subject = call.subject('Write', params.subject)
      return new Write(() => {
        const base = findVersion(call, params, false)
        return registered(call, retagging(call, subject, base, body), query)
      })
    },
  }),
  route('POST /subjects/:subject', {
    summary: 'Returns the version of a subject that has this schema',
    params: { subject: parameters.subject },
    query: { ...registering, deleted: parameters.deleted, ...presentation },
    body: registrationSchema,
    handle(call, input) {
      const request = buildRegistration(call, 'Describe', input)
      const found = lookUp(call, request, input.query.deleted)
      return forClient(call, presented(call, found, input.query))
    },
  }),
  route('POST /compatibility/subjects/:subject/versions', {
    summary: 'Checks whether a schema could be registered under a subject',
    params: { subject: parameters.subject },
    query: checking,
    body: registrationSchema,
    handle(call, input) {
      const request = buildRegistration(call, 'Describe', input)
      return verdict(call, request, call.catalog.liveVersions(request.subject), input.query.verbose)
    },
  }),
  route('POST /compatibility/subjects/:subject/versions/:version', {
    summary: 'Checks whether a schema is compatible with one version',
    params: { subject: parameters.subject, version: parameters.version },
    query: checking,
    body: registrationSchema,
    handle(call, input) {
      const request = buildRegistration(call, 'Describe', input)
      const { version } = input.params
      const old = call.catalog.version(request.subject, version)
      if (old === undefined && version !== LATEST) throw errors.versionNotFound(version)
      return verdict(call, request, old === undefined ? [] : [old], input.query.verbose)
    },
  }),
]

function buildRegistration(
  call: Call,
  operation: Operation,
  { params, query, body }: SchemaInput,
): Registration {
  const subject = call.subject(operation, params.subject)
  const { settings } = call.catalog
  const {
    schemaTagsToAdd: add = [],
    schemaTagsToRemove: remove = [],
    propagateSchemaTags: inherit = false,
  } = body
  const editsTags = add.length + remove.length > 0
  const {
    schemaType = 'AVRO',
    schema = '',
    references,
    metadata,
    ruleSet,
    id = -1,
    version = editsTags ? LATEST : 0,
  } = body
  for (const reference of references ?? [])
    call.require('Describe', qualified(reference.subject, contextOf(subject)))
  const wantsNormalized = query.normalize || settings.config(subject).normalize === true
  return {
    subject,
    schemaType,
    schema,
    references,
    metadata,
    ruleSet,
    id: id < 0 ? undefined : id,
    version: version === 0 ? undefined : Math.max(version, LATEST),
    normalize: wantsNormalized && !settings.isImporting(subject),
    force: query.force,
    tags: editsTags || inherit ? { add, remove, inherit } : undefined,
  }
}

/** A new version with the schema of `base`, and other tags, metadata or rules. */
function retagging(
  call: Call,
  subject: string,
  base: SchemaVersion,
  body: v.InferOutput<typeof retaggingSchema>,
): Registration {
  const { newVersion, rulesToMerge, rulesToRemove } = body
  let { ruleSet } = body
  if ((rulesToMerge ?? rulesToRemove) !== undefined) {
    if (ruleSet !== undefined)
      throw errors.invalidRuleSet('ruleSet cannot be combined with rulesToMerge or rulesToRemove')
    const merged = mergedRuleSets(call.catalog.version(subject, LATEST)?.ruleSet, rulesToMerge)
    ruleSet = merged && withoutRules(merged, rulesToRemove ?? [])
  }
  checkRuleSet(ruleSet)
  const tags = { add: body.tagsToAdd ?? [], remove: body.tagsToRemove ?? [], inherit: false }
  return {
    ...toContent(base),
    subject,
    version: newVersion || LATEST,
    metadata: body.metadata ?? base.metadata,
    ruleSet,
    tags,
  }
}

function registered(call: Call, request: Registration, query: Presentation): Change {
  const { subject } = request
  if (!isValidSubject(subject) || isContext(subject) || contextOf(subject) === GLOBAL_CONTEXT)
    throw errors.invalidSubject(subject)
  // An equal request may have been written while this one waited.
  const known = alreadyRegistered(call, request)
  const { records, result } =
    known === undefined
      ? call.timeLimited(() => register(call, request))
      : { records: [], result: known }
  return { records, result: responseFor(call, result, query) }
}

function responseFor(call: Call, stored: SchemaVersion, query: Presentation): object {
  if (call.isOldClient) return { id: stored.id }
  const { subject: _subject, id, ...others } = presented(call, stored, query)
  return { id, ...others }
}

function lookUp(call: Call, request: Registration, withDeleted: boolean): SchemaVersion {
  const { catalog, parser } = call
  const isEmpty = request.schema.trim() === ''
  const find = (subject: string): SchemaVersion | undefined => {
    const versions = withDeleted ? catalog.versions(subject) : catalog.liveVersions(subject)
    if (isEmpty || versions.length === 0 || !call.canRead(subject)) return undefined
    const verbatim = findVerbatim(request, versions)
    if (verbatim !== undefined) return verbatim
    return call.timeLimited(() => {
      const candidate = parser.candidate(subject, request, request)
      return (
        findMatch(parser, candidate, versions) ??
        findMatch(parser, withInheritedContract(catalog, subject, candidate), versions)
      )
    })
  }
  const found = inAnyContext(catalog, request.subject, find)
  if (found !== undefined) return found
  // An invalid schema is reported before a missing subject.
  if (!isEmpty) call.timeLimited(() => parser.candidate(request.subject, request))
  throw missingIn(catalog, request.subject, withDeleted, errors.schemaNotFound())
}

function verdict(
  call: Call,
  request: Registration,
  earlier: readonly SchemaVersion[],
  isVerbose: boolean,
): object {
  try {
    const config = call.catalog.settings.config(request.subject)
    const messages = call.timeLimited(() =>
      compatibilityMessages(call.parser, config, newCandidate(call, request), earlier),
    )
    return { is_compatible: messages.length === 0, messages: isVerbose ? messages : undefined }
  } catch (error) {
    if (isVerbose && error instanceof HttpError && error.code === INVALID_SCHEMA)
      return { is_compatible: false, messages: [error.message] }
    throw error
  }
}
