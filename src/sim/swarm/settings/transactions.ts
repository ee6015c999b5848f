/**
 * Draws the settings of transaction coordinators. Timeouts are checked so often that they expire while there is traffic.
 * `__transaction_state` has few partitions and small segments, so that faults and the cleaner are likely to hit it.
 */

import { transactionProtocol } from '../../../workloads/transactions/transaction-protocol/transaction-protocol.ts'
import type { Chooser } from '../../draws/chooser.ts'
import { type Draft, replicationFactorOf, type Settings, transactionsOf } from '../draft.ts'
import { always, byCost, sometimes } from './values.ts'

export function drawTransactionSettings(choose: Chooser, draft: Draft): Settings {
  if (transactionsOf(draft).length === 0) return {}
  return {
    ...always(choose, {
      'transaction.state.log.num.partitions': [1, 2, 3],
      'transaction.state.log.segment.bytes': [1000, 4096, 1_048_576],
      'transaction.abort.timed.out.transaction.cleanup.interval.ms': [100, 300, 1000],
    }),
    ...byCost(choose, 1, { 'log.cleaner.backoff.ms': [150, 500] }),
    ...sometimes(choose, 2, {
      'internal.coordinator.load.bytes': [1, 300, 2000],
      'internal.coordinator.slice.records': [1, 5, 50],
      'add.partitions.to.txn.retry.backoff.ms': [5, 100],
      'add.partitions.to.txn.retry.backoff.max.ms': [0, 30, 500],
    }),
    ...(draft.features?.reassignment === true ? movableStateLog(draft) : {}),
    // The highest epoch is 32 766, and each id goes through about ten.
    ...sometimes(choose, 2, { 'internal.transaction.first.epoch': [32_758, 32_762, 32_764, 32_765, 32_766] }),
    ...(choose.oneIn('ids-expire', 4)
      ? always(choose, {
          'transactional.id.expiration.ms': [1000, 4000],
          'transaction.remove.expired.transaction.cleanup.interval.ms': [300, 1000],
        })
      : {}),
    ...(draft.workload === transactionProtocol ? drawProtocolSettings(choose, draft) : {}),
  }
}

/** With its default of three replicas, the topic could not move in most clusters. */
function movableStateLog({ settings }: Draft): Settings {
  const { 'default.replication.factor': factor, 'min.insync.replicas': minimum } = settings
  if (factor === undefined || minimum === undefined) return {}
  return { 'transaction.state.log.replication.factor': factor, 'transaction.state.log.min.isr': minimum }
}

/** This workload commits offsets without members. No oracle counts its records, so its producers may expire. */
function drawProtocolSettings(choose: Chooser, draft: Draft): Settings {
  return {
    ...always(choose, {
      'offsets.topic.num.partitions': [1, 2],
      'offsets.topic.replication.factor': [replicationFactorOf(draft)],
    }),
    ...(choose.oneIn('producers-expire', 3)
      ? always(choose, { 'producer.id.expiration.ms': [500, 1500], 'log.retention.check.interval.ms': [300] })
      : {}),
  }
}
