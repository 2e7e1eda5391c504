import { mapValues } from '@samsa/stdx'
import type { Api } from './api.ts'
import { isOwnedBy, ownedBy } from './objects.ts'
import type { CustomResource, Strings, WithData } from './objects.ts'
import { InvalidResource } from './status.ts'

export async function readSecret(api: Api, name: string): Promise<Strings | undefined> {
  const secret = await api.get<WithData>('Secret', name)
  return secret && converted(secret.data, 'base64', 'utf8')
}

/**
 * Writes what `update` makes of the present values. Rejects if the Secret belongs to another
 * object, or changes in the meantime.
 */
export async function updateSecret<Values extends Strings>(
  api: Api,
  owner: CustomResource,
  name: string,
  update: (before: Strings) => Promise<Values> | Values,
): Promise<Values> {
  const secret = await api.get<WithData>('Secret', name)
  if (secret !== undefined && !isOwnedBy(secret, owner))
    throw new InvalidResource(`The Secret ${name} exists and does not belong to this ${owner.kind}`)
  const before = converted(secret?.data, 'base64', 'utf8')
  const values = await update(before)
  const data = converted(values, 'utf8', 'base64')
  if (secret === undefined)
    await api.create({ kind: 'Secret', metadata: { name, ...ownedBy(owner) }, data })
  else if (Object.keys({ ...before, ...values }).some((key) => before[key] !== values[key])) {
    const removed = Object.fromEntries(Object.keys(before).map((key) => [key, null]))
    await api.patch('Secret', name, {
      metadata: { resourceVersion: secret.metadata.resourceVersion },
      data: { ...removed, ...data },
    })
  }
  return values
}

function converted(values: Strings | undefined, from: BufferEncoding, to: BufferEncoding): Strings {
  return mapValues(values ?? {}, (value) => Buffer.from(value, from).toString(to))
}
