import { ruleText } from '@samsa/auth'
import type { Decision, Operation, ResourceType } from '@samsa/auth'
import type { Meter, MetricRegistry } from '@samsa/metrics'
import type { Clock, Logger } from '@samsa/ports'
import { apiByKey } from '@samsa/protocol'
import type { DecisionListener, RequestAccess } from './request-access.ts'

/** One request can name thousands of forbidden resources. */
const MAX_DENIALS_PER_SECOND = 100
const MAX_NAME_LENGTH = 500

/** Counts decisions, passes them to the audit log, and writes them to `kafka.authorizer.logger`: denials at the level INFO, others at DEBUG. */
export class DecisionLog implements DecisionListener {
  readonly #logger: Logger
  readonly #clock: Clock
  readonly #allowed: Meter
  readonly #denied: Meter
  readonly #audit: DecisionListener | undefined
  #secondEndsMs = -Infinity
  #denialsInSecond = 0

  constructor(logger: Logger, clock: Clock, registry: MetricRegistry, audit: DecisionListener | undefined) {
    this.#audit = audit
    this.#logger = logger
    this.#clock = clock
    this.#allowed = registry.meter('samsa.server:type=Authorizer,name=AllowedPerSec')
    this.#denied = registry.meter('samsa.server:type=Authorizer,name=DeniedPerSec')
  }

  decided(request: RequestAccess, operation: Operation, type: ResourceType, name: string, decision: Decision): void {
    const meter = decision.isAllowed ? this.#allowed : this.#denied
    meter.count++
    this.#audit?.decided(request, operation, type, name, decision)
    if (decision.isAllowed ? !this.#logger.enabled('DEBUG') : !this.#mayLogDenial()) return
    const { principal, clientHost: host } = request.client.identity
    const fields = {
      principal,
      host,
      operation,
      resource: `${type}:${name.slice(0, MAX_NAME_LENGTH)}`,
      api: apiByKey(request.apiKey)?.name,
      rule: ruleText(decision),
    }
    if (decision.isAllowed) this.#logger.debug('operation allowed', fields)
    else this.#logger.info('operation denied', fields)
  }

  changed(request: RequestAccess, change: string): void {
    this.#audit?.changed(request, change)
  }

  #mayLogDenial(): boolean {
    const nowMs = this.#clock.monotonicMs()
    if (nowMs >= this.#secondEndsMs) {
      this.#secondEndsMs = nowMs + 1000
      this.#denialsInSecond = 0
    }
    if (this.#denialsInSecond++ === MAX_DENIALS_PER_SECOND) this.#logger.info('further denials in this second are not logged')
    return this.#denialsInSecond <= MAX_DENIALS_PER_SECOND
  }
}
