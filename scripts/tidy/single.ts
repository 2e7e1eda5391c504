// Foundations that exist once. Each rule knows a second copy by a line that it could hardly do
// without, and names the first.
import type { Finding, Source } from './sources.ts'

interface Single {
  /** Tried on each line of the packages' sources, except for comments. */
  readonly sign: RegExp
  /** A line of a second copy. A test checks that the rule finds it. */
  readonly example: string
  /** What to use instead. */
  readonly use: string
  /** The file or folder of the first copy, below `packages/`. */
  readonly home: string
  /** Other files and folders that may have the sign. A comment gives the reason for each. */
  readonly except?: readonly string[]
  /** Whether the rule applies to the tests instead of the sources. */
  readonly inTests?: true
}

/** Decimals, dates and regular expressions. */
const SCALARS: readonly Single[] = [
  {
    sign: /\b(class|interface) (Big)?Decimal\b|asU?[iI]ntN\((8 \*|\S+ \* 8)|padStart\(\S*scale \+ 1|>= 1e-3 &&/,
    example: 'const unscaled = BigInt.asIntN(8 * bytes.length, unsigned)',
    use: 'Decimal, javaDouble or twosComplement of @samsa/values/decimal',
    home: 'foundation/values/src/decimal.ts',
  },
  {
    sign: /\b(146_?097|719_?4[67]\d|365\.2425)\b|'longOffset'/,
    example: 'const DAYS_PER_400_YEARS = 146_097',
    use: 'toDay, fromDay or timeZone of @samsa/values/time',
    home: 'foundation/values/src/time/',
  },
  {
    sign: /-\(?\\d\\d\)?(\(\?:)?\[?T.*\\d\\d/,
    example: String.raw`const ISO = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d)$/`,
    use: 'readIsoTimestamp of @samsa/values/time',
    home: 'foundation/values/src/time/',
    // These only check the form of a text for Date, and are loaded with the client.
    except: ['kafka/config/src/extensions/due-time.ts', 'clients/serde/src/schema-walk.ts'],
  },
  {
    sign: /\(\[a-zA-Z\]\)\\\d\*|January.{1,4}February/,
    example: String.raw`pattern.replaceAll(/([a-zA-Z])\1*/g, field)`,
    use: '@samsa/values/date-patterns',
    home: 'foundation/values/src/date-patterns/',
  },
  {
    sign: /new RegExp\(`\^\(\?:\$\{\w+\}\)\$`|\\\\Q|\bXDigit\b/,
    example: 'return new RegExp(`^(?:${pattern})$`)',
    use: 'wholeMatch of @samsa/values/regex',
    home: 'foundation/values/src/regex/',
  },
]

/** Reading and writing JSON. */
const JSON_TEXT: readonly Single[] = [
  {
    sign: /\.rawJSON\(|\bcontext\??\.source\b|\bvalue(: unknown)?, \{ source\b/,
    example: 'JSON.parse(text, (_key, value, { source }) => source ?? value)',
    use: 'parseJson, reviveNumbers or rawJson of @samsa/values',
    home: 'foundation/values/src/json/lossless-json.ts',
  },
  {
    sign: /(=|case) 0x7d\b|\btrue\|false\|null\/|\bclass Json(Cursor|Lexer|Parser|Scanner|Tokenizer)\b/,
    example: 'const CLOSE_BRACE = 0x7d',
    use: 'JsonScanner, parseJsonNode or JsonOutput of @samsa/values/json',
    home: 'foundation/values/src/json',
  },
]

/** The types of schemas. */
const TYPES: readonly Single[] = [
  {
    sign: /connect\.data\.(Decimal|Date|Time)|debezium\.(time\.(Micro|Nano|Date|Time)|data\.Variable)|connect\.decimal\.precision/,
    example: "if (schema.name === 'io.debezium.time.MicroTimestamp')",
    use: 'logicalTypeOf or logicalNames',
    home: 'foundation/values/src/types/',
  },
  {
    sign: /'logicalType'|'google\.type\.(Date|TimeOfDay)'|'confluent\.type\.Decimal'/,
    example: "const name = type.properties.get('logicalType')",
    use: 'dataTypeOf of @samsa/schema/types',
    home: 'kafka/schema/',
    // They make up values from what the model leaves out, such as symbols and Datagen's hints.
    except: [
      'connect/connect-datagen/src/generator.ts',
      'services/console/src/messages/examples.ts',
    ],
  },
  {
    sign: /'connect\.(type|name|parameters)'|confluent\.field_meta/,
    example: "return { type: 'integer', 'connect.type': 'int32' }",
    use: 'avroSchemaText, jsonSchemaText, protobufSchemaText or dataTypeOf',
    home: 'kafka/schema/',
  },
]

/** How a record names its schema. */
const FRAMINGS: readonly Single[] = [
  {
    sign: /=== SCHEMA_ID_HEADERS|['`]apicurio\.|\[0\] === 0 .*Int32BE\(1\)|Int32BE\(\w*[iI]d, 1\)/,
    example: 'const id = bytes[0] === 0 ? bytes.readInt32BE(1) : 0',
    use: 'readFraming or encodeSchemaId',
    home: 'kafka/protocol/src/records/schema-id.ts',
    // The client only drops the headers of records that have changed.
    except: ['clients/client/src/schema-headers.ts'],
  },
  {
    sign: /encodeSchemaId\((stored\.id|schemaId)\), indexes/,
    example: 'const prefix = Buffer.concat([encodeSchemaId(stored.id), indexes])',
    use: 'jsonWriter',
    home: 'clients/serde/src/json-writer.ts',
  },
]

/** Reading settings. */
const SETTINGS: readonly Single[] = [
  {
    sign: /for configuration \$\{(key|name|this)\b.*: (expected|it must)|is '\$\{\w+\}', but must be/,
    example: '`Invalid value ${text} for configuration ${key}: expected a number`',
    use: 'a table of keys',
    home: 'foundation/settings/',
  },
  {
    sign: /properties\.get\(.*[=!]== '(true|false)'|Number\([\w.]*properties\.get\(/,
    example: "const isOn = config.properties.get('a.enable') === 'true'",
    use: 'a table of keys, or config.get',
    home: 'foundation/settings/',
    // These are as lenient as Java's tools.
    except: ['apps/kafka-tools/'],
  },
  {
    sign: /'@samsa\/client\/toolkit'|\btoolkit\./,
    example: "import * as toolkit from '@samsa/client/toolkit'",
    use: '@samsa/service-kit/cluster',
    home: 'clients/service-kit/',
    // These extend the client.
    except: ['clients/client/', 'clients/kafkajs/', 'clients/listeners/', 'clients/streams/'],
  },
]

/** Clients and servers of HTTP. */
const HTTP: readonly Single[] = [
  {
    sign: /(await|return|=>?) fetch\(|import \{.*\b(request|get|Agent)\b.*'node:https?'|\bhttps?(\(\))?\.(request|get|Agent)\b[()]|'undici'/,
    example: 'const response = await fetch(url)',
    use: 'world.web',
    home: 'foundation/node-runtime/src/web/',
    // The page runs in a browser, and the test kit gives its users a Response.
    except: ['services/console/web/', 'connect/connect/src/worker/test-kit.ts'],
  },
  {
    sign: /'client_credentials'|[`&]grant_type=client_credentials/,
    example: "const form = { grant_type: 'client_credentials' }",
    use: 'requestToken or OAuthSession',
    home: 'foundation/ports/src/oauth.ts',
  },
  {
    sign: /['`}]\/(connectors[/?]|connector-plugins)/,
    example: "await get('/connectors?expand=info')",
    use: 'ConnectClient',
    home: 'operations/connect-client/',
    // The worker serves these paths, and forwards their responses unchanged.
    except: ['connect/connect/'],
  },
  {
    sign: /['`}]\/(ksql|query-stream|inserts-stream)['`]/,
    example: "await post('/ksql', body)",
    use: 'SqlConnection',
    home: 'analytics/sql-client/',
  },
  {
    sign: /from '(rou3|hono|find-my-way|express|fastify)\b/,
    example: "import { Hono } from 'hono'",
    use: 'createApp',
    home: 'kafka/http/src/app.ts',
  },
]

/** Retries, state, signatures, object stores and caches. */
const SERVICES: readonly Single[] = [
  {
    sign: /for \(let (attempts?|failures|retries|tries) = \d; ;/,
    example: 'for (let attempt = 0; ; attempt++) {',
    use: 'retry',
    home: 'foundation/ports/src/retry.ts',
    except: [
      // These change something and begin again at once.
      'analytics/batch-sql/src/engine/prepared-query.ts',
      'apps/kafka-tools/src/streams/reset-work.ts',
      // These go on after a result, not after an error.
      'clients/streams/src/group/topic-setup.ts',
      'connect/connect-cdc/src/postgres/slot.ts',
      'connect/connect-iceberg/src/table-writer.ts',
      'connect/connect/src/java/java-group.ts',
    ],
  },
  {
    sign: /class \w*(TopicLog|TopicFollower)\b|configNames: \['cleanup\.policy'\]/,
    example: "admin.describeConfigs([topic], { configNames: ['cleanup.policy'] })",
    use: 'TopicLog, ensureTopic and requireTopicConfigs',
    home: 'clients/service-kit/src/topics',
  },
  {
    sign: /\b(createHmac|timingSafeEqual)\(|\b(sign|verify)\(null,/,
    example: "createHmac('sha256', key)",
    use: 'signCall, sharedKey and isSameSecret',
    home: 'kafka/http/src/signatures.ts',
    // SCRAM and KIP-507 choose their own algorithms.
    except: ['kafka/wire/src/sasl/digests.ts', 'connect/connect/src/rest/session-signer.ts'],
  },
  {
    sign: /'@aws-sdk\/client-s3'/,
    example: "import { S3Client } from '@aws-sdk/client-s3'",
    use: 'S3Store',
    home: 'foundation/object-store',
  },
  {
    sign: /\.delete\(.*\.keys\(\)\.next\(\)|\.size (>=?|===) [A-Z].*\.(clear|delete)\(/,
    example: 'if (cache.size >= MAX_ENTRIES) cache.clear()',
    use: 'lru-cache, or setNewest in what a client or a broker loads',
    home: 'foundation/stdx/src/collections.ts',
    // On these hot paths a miss costs less than keeping an order.
    except: [
      'foundation/values/src/validated/stored-values.ts',
      'server/broker/src/security/authorization/client-decisions.ts',
      'server/metadata/src/image/partition-registration.ts',
    ],
  },
  {
    sign: /'Sync', size: 16/,
    example: "const SYNC = { type: 'fixed', name: 'Sync', size: 16 }",
    use: 'avroContainerHeader and avroContainerBlock',
    home: 'kafka/schema/src/codec/avro-container-writer.ts',
  },
]

/** The tables of Kafka's protocol. */
const PROTOCOL: readonly Single[] = [
  {
    sign: /^\s*(\w+Record): (protocol\.)?\1,?$|\brecordKind\('\w*Group/,
    example: '  TopicRecord: protocol.TopicRecord,',
    use: 'metadataSchemas or groupRecordTypes',
    home: 'kafka/protocol/',
  },
]

/** What tests share. */
const TESTS: readonly Single[] = [
  {
    sign: /\bfunction (until|eventually|waitFor|waitUntil)(<\w+>)?\((\w+: string, )?\w+: \(\) =>/,
    example: 'async function until(holds: () => boolean): Promise<void> {',
    use: 'until or eventually',
    home: 'testing/waits/',
    inTests: true,
  },
]

export const SINGLES = [
  SCALARS,
  JSON_TEXT,
  TYPES,
  FRAMINGS,
  SETTINGS,
  HTTP,
  SERVICES,
  PROTOCOL,
  TESTS,
].flat()

const COMMENT = /^\s*(\/\/|\/\*|\*)/

export function secondCopyFindings(
  sources: Iterable<Pick<Source, 'path' | 'isTest' | 'lines'>>,
): Finding[] {
  const found: Finding[] = []
  for (const { path, isTest, lines } of sources) {
    if (!path.startsWith('packages/')) continue
    for (const { sign, use, home, except = [], inTests = false } of SINGLES) {
      const isAllowed = [home, ...except].some((place) => path.startsWith(`packages/${place}`))
      if (isAllowed || isTest !== inTests) continue
      lines.forEach((line, index) => {
        if (sign.test(line) && !COMMENT.test(line))
          found.push({ path, line: index + 1, what: `this exists: use ${use} (packages/${home})` })
      })
    }
  }
  return found
}
