/**
 * The anomalies that the workloads' oracles can find, in addition to those of the checker (`checker/anomalies.ts`).
 * They depend on facts that the checker lacks: what the records mean, and who had to read them.
 */

import type { Finding } from '../checker/anomalies.ts'

export const oracleAnomalies = {
  miscounted: {
    definition:
      'In the final read, an acknowledged event is missing, or an event from an idempotent producer occurs twice.',
    workloads: ['activity-tracking'],
  },
  'message-order': {
    definition:
      'A consumer received two messages in the wrong order: the one received first was sent after the other was acknowledged.',
    workloads: ['messaging'],
  },
  'message-gap': {
    definition: 'A consumer missed an acknowledged message.',
    workloads: ['messaging'],
  },
  'wrong-look-up': {
    definition: 'A timestamp lookup did not return the first record at or after that timestamp.',
    workloads: ['messaging'],
  },
  'position-lost': {
    definition:
      'A consumer that had read in order got an out-of-range or log truncation error for a position that had to stay.',
    workloads: ['activity-tracking', 'messaging', 'metrics-and-logs'],
  },
  'missing-above-start': {
    definition: 'The final read did not return an acknowledged record at or above the log start offset.',
    workloads: ['expiring-events'],
  },
  'read-below-start': {
    definition: 'A consumer fetched a record below a log start offset that had already been reported.',
    workloads: ['expiring-events'],
  },
  'start-went-back': {
    definition: 'The reported log start offset went back.',
    workloads: ['expiring-events'],
  },
  'deletion-fell-short': {
    definition: 'DeleteRecords succeeded, but returned a log start offset below the requested one.',
    workloads: ['expiring-events'],
  },
  'row-went-back': {
    definition: 'In the final read, a row has a value that was overwritten or deleted.',
    workloads: ['changing-tables'],
  },
  'row-missing': {
    definition: 'In the final read, a row that was written and not deleted is missing.',
    workloads: ['changing-tables'],
  },
  'removed-without-cause': {
    definition:
      'The final read did not return an acknowledged record that no retention, deletion or compaction had removed.',
  },
  'topic-made-twice': {
    definition: 'A topic was created twice without a deletion in between, or is listed twice.',
    workloads: ['topic-administration'],
  },
  'deletion-undone': {
    definition: 'A deleted topic appears in the final listing, although it was not created again.',
    workloads: ['topic-administration'],
  },
  'setting-lost': {
    definition: 'At the end, a topic setting has a value that was overwritten or never set.',
    workloads: ['topic-administration'],
  },
  'order-forgotten': {
    definition: 'A group that commits after processing never processed an acknowledged record.',
    workloads: ['order-processing'],
  },
  'order-processed-twice': {
    definition: 'A group that commits before processing processed a record twice.',
    workloads: ['order-processing'],
  },
  'commit-lost': {
    definition: 'A group member received records that its group had committed in an earlier generation.',
    workloads: ['order-processing'],
  },
  'archive-differs': {
    definition: 'An archive that was built in several runs skips, repeats or changes a line of the log.',
    workloads: ['metrics-and-logs'],
  },
  'window-wrong': {
    definition: 'A processor emitted a window or a late record that does not follow from its input.',
    workloads: ['stream-processing'],
  },
  'window-repeated': {
    definition: 'Processors with transactions committed a window or a late record more than once.',
    workloads: ['stream-processing'],
  },
  'window-missing': {
    definition: 'A closed window or a late record is missing from the output of the processors.',
    workloads: ['stream-processing'],
  },
  'money-not-conserved': {
    definition: 'In the final read, a transfer has a debit without its credit, or a credit without its debit.',
    workloads: ['bank-transfers'],
  },
  'input-skipped': {
    definition: 'A committed input record has no committed output, although its group has consumed everything.',
    workloads: ['consume-transform-produce'],
  },
  'input-processed-twice': {
    definition: 'An input record has two committed outputs.',
    workloads: ['consume-transform-produce'],
  },
  'zombie-committed': {
    definition: 'A producer committed a transaction after a newer one had taken over its transactional id.',
    workloads: ['producer-fencing'],
  },
} as const satisfies Readonly<Record<string, OracleAnomalyDescription>>

interface OracleAnomalyDescription {
  readonly definition: string
  /** Default: all. */
  readonly workloads?: readonly string[]
}

export type OracleAnomaly = keyof typeof oracleAnomalies

/** One occurrence of an anomaly. The other fields have the same meaning as in the checker's findings. */
export interface OracleFinding extends Omit<Finding, 'anomaly'> {
  readonly anomaly: OracleAnomaly
}
