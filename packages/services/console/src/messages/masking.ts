import { HIDDEN, maskData, sourcesWithoutHeaders, TopicMasks } from '@samsa/masks'
import type { MaskRule } from '@samsa/masks'
import { deadLetterSinks } from '../operations/dead-letter-sinks.ts'
import type { Call } from '../operations/operation.ts'
import { Content } from './formats.ts'

export { HIDDEN }

const masksOfCall = new WeakMap<Call, TopicMasks>()

/**
 * Groups are looked up as the console, so that a user who may see less does not get fewer masks.
 */
export function masksFor(call: Call): TopicMasks {
  const { settings, ownAdmin } = call.site
  const masks =
    masksOfCall.get(call) ??
    new TopicMasks(settings.masks, ownAdmin, async (topic) =>
      sourcesWithoutHeaders(await deadLetterSinks(call, topic)),
    )
  masksOfCall.set(call, masks)
  return masks
}

export function maskContent(
  rules: readonly MaskRule[],
  content: Content,
  part: 'key' | 'value',
): Content {
  const { data, format, details } = content
  const masked = maskData(
    rules,
    details?.error !== undefined || format === 'hex' ? undefined : data,
    part,
  )
  if (masked === HIDDEN)
    return new Content('string', HIDDEN).with({
      ...(details?.isOverLimit && details),
      isMasked: true,
    })
  return masked === data
    ? content
    : new Content(format, undefined, masked)
        .withFields(content.fields)
        .with({ ...details, isMasked: true })
}
