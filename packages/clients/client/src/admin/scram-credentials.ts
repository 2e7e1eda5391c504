import { pbkdf2, pbkdf2Sync } from 'node:crypto'
import type { World } from '@samsa/ports'
import * as protocol from '@samsa/protocol'
import { KafkaClientError } from '../kafka-client-error.ts'
import type { AdminContext, AdminOptions } from './admin-context.ts'
import { outcome } from './admin-context.ts'
import { rejectDryRun } from './dry-runs.ts'
import type { ScramMechanism } from './names.ts'
import { scramMechanisms } from './names.ts'
import { Outcomes } from './outcomes.ts'

export interface ScramCredential {
  readonly mechanism: ScramMechanism | 'UNKNOWN'
  readonly iterations: number
}

export type ScramAlteration =
  | { readonly user: string; readonly mechanism: ScramMechanism; readonly delete: true }
  | {
      readonly user: string
      readonly mechanism: ScramMechanism
      readonly password: string | Uint8Array
      /** At least 4096, which is the default. */
      readonly iterations?: number
      /** By default a random salt. */
      readonly salt?: Uint8Array
    }

const DESCRIBE_SCRAM = {
  request: protocol.DescribeUserScramCredentialsRequest,
  response: protocol.DescribeUserScramCredentialsResponse,
}
const ALTER_SCRAM = {
  request: protocol.AlterUserScramCredentialsRequest,
  response: protocol.AlterUserScramCredentialsResponse,
}
const SALT_BYTES = 24
const DIGESTS = {
  'SCRAM-SHA-256': { name: 'sha256', bytes: 32 },
  'SCRAM-SHA-512': { name: 'sha512', bytes: 64 },
} as const

/**
 * Results are by user: these users, or (`null`) all that have credentials. For a user without
 * credentials the error is RESOURCE_NOT_FOUND.
 */
export async function describeUserScramCredentials(
  context: AdminContext,
  users: readonly string[] | null,
  options: AdminOptions,
): Promise<Outcomes<ScramCredential[]>> {
  const body = {
    users: users === null || users.length === 0 ? null : users.map((name) => ({ name })),
  }
  const response = await context.atController(DESCRIBE_SCRAM, body, options, (result) => [
    result.errorCode,
  ])
  if (response.errorCode !== 0)
    throw new KafkaClientError(response.errorCode, response.errorMessage)
  return new Outcomes<ScramCredential[]>(
    response.results.map((result) => [
      result.user,
      outcome(
        result,
        result.credentialInfos.map(({ mechanism, iterations }) => ({
          mechanism: scramMechanisms.name(mechanism),
          iterations,
        })),
      ),
    ]),
  )
}

/** Results are by user. The client salts the passwords and never sends them. */
export async function alterUserScramCredentials(
  context: AdminContext,
  alterations: readonly ScramAlteration[],
  options: AdminOptions,
): Promise<Outcomes<undefined>> {
  rejectDryRun('alterUserScramCredentials', options)
  const deletions = alterations.flatMap((alteration) =>
    'delete' in alteration
      ? [{ name: alteration.user, mechanism: scramMechanisms.code(alteration.mechanism) }]
      : [],
  )
  const { world } = context.cluster
  const upsertions = await Promise.all(
    alterations.flatMap((alteration) => {
      if ('delete' in alteration) return []
      const iterations = alteration.iterations ?? 4096
      const salt = alteration.salt ?? world.random.bytes(SALT_BYTES)
      return [
        saltedPassword(world, alteration, salt, iterations).then((salted) => ({
          name: alteration.user,
          mechanism: scramMechanisms.code(alteration.mechanism),
          iterations,
          salt,
          saltedPassword: salted,
        })),
      ]
    }),
  )
  const response = await context.atController(
    ALTER_SCRAM,
    { deletions, upsertions },
    options,
    (reply) => reply.results.map((result) => result.errorCode),
  )
  return new Outcomes<undefined>(
    response.results.map((result) => [result.user, outcome(result, undefined)]),
  )
}

/** RFC 5802's Hi(): PBKDF2 with the mechanism's digest. */
async function saltedPassword(
  world: World,
  { password, mechanism }: Extract<ScramAlteration, { password: unknown }>,
  salt: Uint8Array,
  iterations: number,
): Promise<Buffer> {
  const { name, bytes } = DIGESTS[mechanism]
  // A simulation has no threads, and its clock would not wait for a real one.
  if (world.compute.openPool === undefined)
    return pbkdf2Sync(password, salt, iterations, bytes, name)
  return await new Promise((resolve, reject) => {
    pbkdf2(password, salt, iterations, bytes, name, (error, key) =>
      error === null ? resolve(key) : reject(error),
    )
  })
}
