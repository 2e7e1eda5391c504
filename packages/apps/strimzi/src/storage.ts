import type { Field } from './field.ts'

const MEBIBYTE = 1024 ** 2
const QUANTITY = /^(\d+(?:\.\d+)?)(?:([kKMGTP])(i)?)?$/
/** The sizes that the schema of the Kafka allows. */
const PLAIN_SIZE = /^\d+[MGTP]i?$/

export interface Storage {
  readonly type: 'ephemeral' | 'persistent-claim'
  readonly size?: string
  readonly class?: string | undefined
  readonly deleteClaim?: boolean | undefined
}

export function convertStorage(storage: Field): Storage {
  if (storage.required().get('type').value !== 'jbod') return convertVolume(storage)
  storage.get('type').take()
  const list = storage.get('volumes')
  const volumes = list.items().map(convertVolume)
  storage.dropRest('error', 'does not apply to the type jbod')
  const claims = volumes.filter(({ type }) => type === 'persistent-claim')
  const [first] = [...claims, ...volumes]
  if (first === undefined) return list.reject('needs a volume') ?? { type: 'ephemeral' }
  if (volumes.length === 1) return first
  list.remark(
    'error',
    'a node has only one volume. It gets the sum of the sizes and the class of the first claim, ' +
      'and deleteClaim only if all have it',
  )
  if (claims.length === 0) return first
  return {
    ...first,
    size: sizeText(claims.reduce((sum, { size = '0' }) => sum + parseBytes(size), 0)),
    deleteClaim: claims.every(({ deleteClaim }) => deleteClaim === true),
  }
}

function convertVolume(volume: Field): Storage {
  // Both only distinguish several volumes.
  volume.get('id').integer(0)
  volume.get('kraftMetadata').oneOf(['shared'])
  volume.get('sizeLimit').drop('error', 'ephemeral storage has no limit')
  volume.dropKeys(
    'error',
    ['selector', 'overrides', 'volumeAttributesClass'],
    'the claims of a pool have only a size and a class',
  )
  volume.get('volumes').drop('error', 'needs the type jbod')
  const type = volume.get('type').required().oneOf(['ephemeral', 'persistent-claim'])
  if (type !== 'persistent-claim') {
    volume.dropKeys('error', ['size', 'class', 'deleteClaim'], 'needs the type persistent-claim')
    if (type === 'ephemeral')
      volume.get('type').remark('note', 'the operator refuses a restart that would lose data')
    return { type: 'ephemeral' }
  }
  return {
    type,
    size: convertSize(volume.get('size').required()),
    class: volume.get('class').string(),
    deleteClaim: volume.get('deleteClaim').boolean(),
  }
}

function convertSize(field: Field): string {
  const given = field.string(QUANTITY)
  if (given === undefined || PLAIN_SIZE.test(given)) return given ?? '0'
  const size = sizeText(parseBytes(given))
  field.remark('note', `becomes ${size}`)
  return size
}

function parseBytes(quantity: string): number {
  const [, number, prefix = ' ', binary] = QUANTITY.exec(quantity) ?? []
  return Number(number) * (binary ? 1024 : 1000) ** ' KMGTP'.indexOf(prefix.toUpperCase())
}

function sizeText(bytes: number): string {
  const mebibytes = Math.ceil(bytes / MEBIBYTE)
  return mebibytes % 1024 === 0 ? `${mebibytes / 1024}Gi` : `${mebibytes}Mi`
}
