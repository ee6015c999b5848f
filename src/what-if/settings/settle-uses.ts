/**
 * Corrects what became of the settings that were read, once the whole setup is known. A setting that no run uses is not applied: it is
 * irrelevant, or not modelled if its value could change an answer.
 */

import { OF_CLEANUP, OF_GROUP } from '../gap.ts'
import type { Part, WhatIfSetup } from '../options.ts'
import type { ModelledConsumer, ModelledProducer } from './client-model.ts'
import type { ClusterSettings } from './cluster-settings.ts'
import type { Given } from './given.ts'
import { anyOf } from './names.ts'

interface Modelled {
  readonly options: WhatIfSetup
  readonly cluster: ClusterSettings
  readonly producer: ModelledProducer
  readonly consumer: ModelledConsumer
  readonly workMs: number
}

/** No simulated incident keeps the consumers away for this long. */
const SHORT_RETENTION_MS = 3_600_000

export function settleUses(given: Readonly<Record<Part, Given>>, modelled: Modelled): void {
  const { options, producer, consumer } = modelled
  const { protocol, commits } = consumer.planned
  const isTransactional = producer.planned.transactionTimeoutMs !== undefined
  const unused: readonly (readonly [isUnused: boolean, Part, names: string])[] = [
    [options.partitions !== undefined, 'settings', 'num.partitions'],
    [options.replicas !== undefined, 'settings', 'default.replication.factor'],
    [options.controllers !== undefined, 'settings', 'controller.quorum.voters'],
    [options.combined !== undefined && modelled.cluster.isCombined === true, 'settings', 'process.roles'],
    [!isTransactional, 'settings', 'transaction.*'],
    [!isTransactional, 'producer', 'transaction.timeout.ms|transactionTimeout'],
    [protocol === 'classic', 'settings', 'group.consumer.*'],
    [protocol === 'consumer', 'settings', 'group.(min|max|initial).*'],
    [commits === 'after-poll', 'consumer', 'auto.commit.interval.ms|enable.auto.offset.store'],
    [true, 'settings', 'log.retention.*|log.cleanup.policy|offsets.retention.minutes'],
    [true, 'topicSettings', 'retention.*|cleanup.policy'],
  ]
  for (const [isUnused, part, pattern] of unused)
    if (isUnused) given[part].ignore(...given[part].applied.filter(anyOf(pattern).has))
  if ((options.racks ?? options.brokerRacks) !== undefined) given.settings.ignore('broker.rack')
  leaveOutCleanup(given, modelled)
}

/** No run removes a record or an offset. */
function leaveOutCleanup({ settings, topicSettings }: Readonly<Record<Part, Given>>, modelled: Modelled): void {
  const { cluster, consumer, workMs } = modelled
  const leaveOut = (ofTopic: string, ofBrokers: readonly string[], reason: string): void => {
    const inherited = ofBrokers.find((name) => settings.peek(name) !== undefined)
    if (topicSettings.peek(ofTopic) !== undefined) topicSettings.leaveOut(ofTopic, reason, OF_CLEANUP)
    else if (inherited !== undefined) settings.leaveOut(inherited, reason, OF_CLEANUP)
  }
  const policy = cluster.ofTopic('cleanup.policy')
  const retentionMs = Number(cluster.ofTopic('retention.ms'))
  const isShort = retentionMs >= 0 && retentionMs < SHORT_RETENTION_MS + 2 * consumer.planned.maxPollRecords * workMs
  if (policy.includes('compact')) {
    const reason = 'compaction removes the older records of a key, which a slow consumer then misses'
    leaveOut('cleanup.policy', ['log.cleanup.policy'], reason)
  }
  if (policy.includes('delete') && isShort) {
    const names = ['ms', 'minutes', 'hours'].map((unit) => `log.retention.${unit}`)
    leaveOut('retention.ms', names, 'records may expire during a pause of the consumers, and the search deletes none')
  }
  if (policy.includes('delete') && Number(cluster.ofTopic('retention.bytes')) >= 0) {
    const reason = 'a backlog of that size deletes records that are not yet read, and the search deletes none'
    leaveOut('retention.bytes', ['log.retention.bytes'], reason)
  }
  if (cluster.broker.value('offsets.retention.minutes') * 60_000 < SHORT_RETENTION_MS)
    settings.leaveOut('offsets.retention.minutes', 'offsets may expire while the consumers are away', OF_GROUP)
}
