import { configResourceKey, KafkaClientError } from '@samsa/client'
import type { Admin, ConfigEntry } from '@samsa/client'
import {
  brokerKeyType,
  ConfigResourceType,
  definitionOf,
  DynamicBrokerConfig,
  LINK_PREFIX,
  linkConfig,
  linkKeys,
  unknownKeys,
  unknownLinkSettings,
} from '@samsa/config'
import type { BrokerConfig, Properties } from '@samsa/config'
import { supportedFeatures } from '@samsa/metadata'
import { verdictFor } from '@samsa/service-kit'
import type { StartVerdict } from '@samsa/service-kit'
import { chunksOf, messageOf } from '@samsa/stdx'

const RESOURCES_PER_REQUEST = 500

/**
 * What nodes of this version with these configurations would do with the cluster's metadata: feature
 * levels, links, and the settings of brokers, topics and groups. It needs DescribeConfigs on them.
 */
export async function checkStored(
  admin: Admin,
  configs: readonly BrokerConfig[],
): Promise<StartVerdict[]> {
  const checks = {
    'feature levels': () => checkFeatures(admin, configs),
    'dynamic settings and links': () => checkBrokers(admin, configs),
    'settings of topics and groups': () => checkResources(admin),
  }
  const verdicts: StartVerdict[] = []
  for (const [name, check] of Object.entries(checks)) {
    const unread = (error: unknown) => [verdictFor('metadata', name, 'unknown', [error])]
    verdicts.push(...(await check().catch(unread)))
  }
  return verdicts
}

async function checkFeatures(admin: Admin, configs: readonly BrokerConfig[]) {
  const allowsUnstable = configs.every((config) => config.get('unstable.feature.versions.enable'))
  const supported = supportedFeatures(allowsUnstable)
  const { finalized } = await admin.describeFeatures()
  const problems = [...finalized].flatMap(([name, { maxVersionLevel: level }]) => {
    const { min, max } = supported.get(name) ?? { min: 0, max: 0 }
    const isSupported = level >= min && level <= max
    return isSupported ? [] : `${name} is ${level}, and this version supports ${min} to ${max}.`
  })
  return [verdictFor('metadata', 'feature levels', 'stops', problems)]
}

async function checkBrokers(admin: Admin, configs: readonly BrokerConfig[]) {
  const describe = async (name: string): Promise<ConfigEntry[]> => {
    const resource = { type: 'BROKER', name } as const
    return (await admin.describeConfigs([resource])).one(configResourceKey(resource))
  }
  const defaults = await describe('')
  const verdicts = checkLinks(shownValues(defaults))
  for (const config of configs.filter(({ isBroker }) => isBroker)) {
    const entries = await describe(String(config.nodeId))
    const own = entries.filter(({ source }) => source === 'DYNAMIC_BROKER_CONFIG')
    const names = [...defaults, ...own]
      .map(({ name }) => name)
      .filter((name) => !name.startsWith(LINK_PREFIX) && brokerKeyType(name) === undefined)
    const dynamic = new DynamicBrokerConfig(config)
    const ignored = [
      ...dynamic.setDefaultConfigs(shownValues(defaults)),
      ...dynamic.setBrokerConfigs(shownValues(own)),
      ...unknownKeys(new Map(names.map((name) => [name, '']))).map(
        ({ name }) => `This version has no key ${name}.`,
      ),
    ]
    verdicts.push(verdictFor('dynamic settings of broker', `${config.nodeId}`, 'ignores', ignored))
  }
  return verdicts
}

/** A broker does not show secrets. */
function shownValues(entries: readonly ConfigEntry[]): Properties {
  return new Map(entries.flatMap(({ name, value }) => (value === null ? [] : [[name, value]])))
}

function checkLinks(stored: Properties): StartVerdict[] {
  const { settings, invalidKeys } = linkConfig(stored)
  const ofValid = Array.from(settings, ([name, own]) => {
    const fields = unknownLinkSettings(own).map((field) => `This version has no option ${field}.`)
    return verdictFor('link', name, 'ignores', fields)
  })
  const prefixes = { link: linkKeys.settings(''), mirror: linkKeys.mirror('') }
  const ofInvalid = invalidKeys.map((key) => {
    const [kind, prefix = ''] = Object.entries(prefixes).find(([, p]) => key.startsWith(p)) ?? []
    const reason = `This version cannot read ${key}.`
    return kind === undefined
      ? verdictFor('metadata', 'links', 'ignores', [reason])
      : verdictFor(kind, key.slice(prefix.length), 'stops', [reason])
  })
  return [...ofValid, ...ofInvalid]
}

/** The list also has the topics that the user may not describe. */
async function checkResources(admin: Admin): Promise<StartVerdict[]> {
  const resources = (await admin.listConfigResources(['TOPIC', 'GROUP'])).flatMap(
    ({ type, name }) => (type === 'TOPIC' || type === 'GROUP' ? [{ type, name }] : []),
  )
  const verdicts: StartVerdict[] = []
  for (const some of chunksOf(resources, RESOURCES_PER_REQUEST)) {
    const outcomes = await admin.describeConfigs(some)
    for (const { type, name } of some) {
      const entries = outcomes.get(configResourceKey({ type, name })) ?? []
      if (KafkaClientError.is(entries, 'UNKNOWN_TOPIC_OR_PARTITION')) continue
      const kind = type.toLowerCase()
      verdicts.push(
        entries instanceof Error
          ? verdictFor(kind, name, 'unknown', [entries])
          : verdictFor(kind, name, 'ignores', invalidValues(type, entries)),
      )
    }
  }
  return verdicts
}

function invalidValues(type: 'TOPIC' | 'GROUP', entries: readonly ConfigEntry[]): string[] {
  const own = entries.filter(({ source }) => source === `DYNAMIC_${type}_CONFIG`)
  return own.flatMap(({ name, value }) => {
    try {
      definitionOf(ConfigResourceType[type])?.parse(name, value ?? undefined)
      return []
    } catch (error) {
      return messageOf(error)
    }
  })
}
