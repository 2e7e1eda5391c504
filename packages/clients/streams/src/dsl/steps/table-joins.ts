import { responseSerde } from '../../operators/joins/foreign-key-messages.ts'
import type { SubscriptionResponse } from '../../operators/joins/foreign-key-messages.ts'
import * as foreignKey from '../../operators/joins/foreign-key.ts'
import type { JoinKind } from '../../operators/joins/stream-stream.ts'
import { joinedView, storeJoined, tableJoinSide } from '../../operators/joins/table-table.ts'
import { synchronous } from '../../operators/operator.ts'
import type { Callback } from '../../operators/operator.ts'
import { passThrough } from '../../operators/stateless.ts'
import { storeView } from '../../operators/table-store.ts'
import { Serdes } from '../../serdes/serdes.ts'
import { Stores } from '../../state/stores.ts'
import type { DeferredStore } from '../../topology/blueprint.ts'
import type { SinkNode, StreamPartitioner } from '../../topology/plan.ts'
import type { KeyPartitioner, TableJoined } from '../api/options.ts'
import { reachable } from '../graph/graph.ts'
import type { Names } from '../graph/names.ts'
import { addInternalTopic } from '../graph/repartition.ts'
import type { Table } from './flow.ts'
import { isMaterialized, keyValueStore, storeOptions } from './materialization.ts'
import type { AnyMaterialized } from './materialization.ts'
import { tableOfRecords } from './table-sources.ts'

export function joinOnKey(
  kind: JoinKind,
  left: Table,
  right: Table,
  joiner: Callback,
  options: AnyMaterialized = {},
): Table {
  const { graph } = left
  const key = options.key ?? left.key
  // A table without versions takes a late record as its row.
  const isNeverLate = left.isVersioned && right.isVersioned
  const store = isMaterialized(options)
    ? keyValueStore(graph.names.store('KTABLE-MERGE', options.store), {
        ...options,
        key,
        isNeverLate,
      })
    : undefined
  const name = graph.names.numbered('KTABLE-MERGE', options.name)
  const leftName = graph.names.numbered('KTABLE-JOINTHIS', options.name, '-join-this')
  const rightName = graph.names.numbered('KTABLE-JOINOTHER', options.name, '-join-other')
  if (kind !== 'inner') left.requestOldValues(true)
  if (kind === 'outer') right.requestOldValues(true)
  const demand = { oldValues: false }
  const origins = ({ step }: Table) => new Set([step, ...reachable(step, 'parents')])
  const join = {
    name,
    hasCommonOrigin: !origins(left).isDisjointFrom(origins(right)),
    kind,
    joiner: synchronous(joiner, 'joiner'),
    left: left.view(),
    right: right.view(),
    demand,
  }
  const step = graph.add([left.step, right.step], {
    name,
    write(blueprint) {
      blueprint.addProcessor(
        leftName,
        tableJoinSide(join, true, left.isVersioned),
        [left.step.name],
        join.right.stores,
      )
      blueprint.addProcessor(
        rightName,
        tableJoinSide(join, false, right.isVersioned),
        [right.step.name],
        join.left.stores,
      )
      blueprint.addProcessor(
        name,
        store ? storeJoined(store, demand) : passThrough,
        [leftName, rightName],
        store ? [store] : [],
      )
    },
  })
  graph.copartition([step])
  const showsOpenWindows = store === undefined && (left.showsOpenWindows || right.showsOpenWindows)
  return {
    graph,
    step,
    key,
    value: options.value,
    queryableStoreName: store?.name,
    isVersioned: store?.historyRetentionMs !== undefined,
    showsOpenWindows,
    repeatsResults: showsOpenWindows,
    view: () => (store ? storeView(store) : joinedView(join)),
    requestOldValues: () =>
      (demand.oldValues ||= left.requestOldValues(true) && right.requestOldValues(true)),
  }
}

export function joinOnForeignKey(
  isLeft: boolean,
  left: Table,
  right: Table,
  extractor: Callback,
  joiner: Callback,
  options: TableJoined = {},
): Table {
  const { graph } = left
  left.requestOldValues(true)
  right.requestOldValues(true)
  const names = foreignKeyNames(graph.names, options.name)
  const join: foreignKey.ForeignKeyJoin = {
    isLeft,
    foreignKeyOf: synchronous(extractor, 'foreign-key extractor'),
    joiner: synchronous(joiner, 'joiner'),
    subscriptionTopic: names.subscriptionTopic,
    store: names.store,
    primaryKey: left.key ?? Serdes.string,
    foreignKey: right.key ?? Serdes.string,
    leftValue: options.thisValue ?? left.value ?? Serdes.string,
  }
  const stored = foreignKey.preparedSubscriptions(join, `${names.store}-changelog`)
  const store: DeferredStore = {
    name: names.store,
    resolve: (settings) =>
      Stores.keyValueWithHeaders(
        names.store,
        storeOptions({ key: Serdes.bytes, value: stored, caching: false }, settings),
      ),
  }
  const [leftView, rightView] = [left.view(), right.view()]

  const send = graph.addProcessor(
    [left.step],
    names.send,
    foreignKey.sendSubscriptions(join, left.isVersioned),
  )
  const subscriptions = addInternalTopic(graph, [send], {
    ...names.subscriptionNodes,
    topic: names.subscriptionTopic,
    key: right.key,
    value: foreignKey.preparedSubscriptions(join, names.subscriptionTopic),
    partitioner: byKey(options.otherPartitioner),
  })
  const receive = graph.addProcessor(
    [subscriptions],
    names.receive,
    foreignKey.storeSubscriptions(join),
    [store],
  )
  const response = graph.addProcessor(
    [receive],
    names.response,
    foreignKey.respondToSubscriptions(join, rightView),
    rightView.stores,
  )
  const notify = graph.addProcessor(
    [right.step],
    names.notify,
    foreignKey.notifySubscribers(join, right.isVersioned),
    [store],
  )
  const responses = addInternalTopic(graph, [response, notify], {
    ...names.responses,
    key: left.key,
    value: responseSerde(options.otherValue ?? right.value ?? Serdes.string),
    partitioner: byKey(options.partitioner) ?? toSubscriber,
  })
  const resolve = graph.addProcessor(
    [responses],
    names.resolve,
    foreignKey.joinResponses(join, leftView),
    leftView.stores,
  )
  graph.copartition([right.step, subscriptions])
  graph.copartition([left.step, responses])
  return tableOfRecords(
    graph,
    resolve,
    names.result,
    graph.names.store('KTABLE-FK-JOIN-OUTPUT', options.store),
    {
      ...options,
      key: options.key ?? left.key,
      isNeverLate: true,
    },
  )
}

/** In the order of their numbers. */
function foreignKeyNames(names: Names, given: string | undefined) {
  const part = (prefix: string, suffix: string): string =>
    names.numbered(`KTABLE-FK-JOIN-SUBSCRIPTION-${prefix}`, given, suffix)
  const nodes = (topic: string) => ({
    sink: names.numbered('KTABLE-SINK', given, `-subscription-${topic}-sink`),
    source: names.numbered('KTABLE-SOURCE', given, `-subscription-${topic}-source`),
  })
  return {
    subscriptionTopic: `${part('REGISTRATION', '-subscription-registration')}-topic`,
    send: part('REGISTRATION', '-subscription-registration-processor'),
    subscriptionNodes: nodes('registration'),
    store: part('STATE-STORE', '-subscription-store'),
    receive: part('PROCESSOR', '-subscription-receive'),
    response: part('PROCESSOR', '-subscription-join-foreign'),
    notify: part('PROCESSOR', '-foreign-join-subscription'),
    responses: {
      topic: `${part('RESPONSE', '-subscription-response')}-topic`,
      ...nodes('response'),
    },
    resolve: part('RESPONSE-RESOLVER-PROCESSOR', '-subscription-response-resolver'),
    result: names.numbered('KTABLE-FK-JOIN-OUTPUT', given, '-result'),
  }
}

function byKey(partitioner: KeyPartitioner<unknown> | undefined): SinkNode['partitioner'] {
  if (partitioner === undefined) return undefined
  const ofRecord: StreamPartitioner = (topic, key, _value, partitionCount) =>
    key === null ? undefined : partitioner(topic, key, partitionCount)
  return Object.assign(ofRecord, { isByKey: true })
}

const toSubscriber: StreamPartitioner = (_topic, _key, response) => {
  const { partition } = response as SubscriptionResponse
  return partition < 0 ? undefined : partition
}
