import { wholeMatch } from '@samsa/values/regex'
import { setting } from '../api/settings.ts'
import { definePredicate } from '../api/transform.ts'
import type { PredicatePlugin } from '../api/transform.ts'
import { valid } from '../api/valid.ts'
import { validRegex } from '../text/regex.ts'
import { PACKAGE } from './plugin.ts'

/** The built-in predicates. */
export const predicates: readonly PredicatePlugin[] = [
  definePredicate({
    className: `${PACKAGE}.predicates.HasHeaderKey`,
    settings: {
      name: setting.string({ doc: 'The key that a header must have.', valid: valid.nonEmpty }),
    },
    create: (config) => (record) => record.headers?.some(({ key }) => key === config.name) ?? false,
  }),
  definePredicate({
    className: `${PACKAGE}.predicates.RecordIsTombstone`,
    settings: {},
    create: () => (record) => record.value === null,
  }),
  definePredicate({
    className: `${PACKAGE}.predicates.TopicNameMatches`,
    settings: {
      pattern: setting.string({
        doc: 'The regular expression that the whole name of the topic must match.',
        valid: {
          text: 'non-empty string, valid regex',
          check: (name, parsed) =>
            [valid.nonEmpty, validRegex].forEach((validator) => validator.check(name, parsed)),
        },
      }),
    },
    create({ pattern }) {
      const whole = wholeMatch(pattern)
      return ({ topic }) => whole.test(topic)
    },
  }),
]
