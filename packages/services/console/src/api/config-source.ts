import type { Config, ConfigTarget } from './api.ts'

/** Whether the value is set on the target itself, so that it can be removed there. */
export function isSetOn({ type, name }: ConfigTarget, { source }: Pick<Config, 'source'>): boolean {
  const isCluster = type === 'BROKER' && name === ''
  return source === (isCluster ? 'DYNAMIC_DEFAULT_BROKER_CONFIG' : `DYNAMIC_${type}_CONFIG`)
}
