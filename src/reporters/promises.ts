/**
 * A description of each invariant, by name. A test checks that every invariant is here. Anomalies that clients observe
 * (`lost-write`, …) are described in `src/workloads`.
 */

import { invariants } from '../sim/invariants/table.ts'
import { anomalies } from '../workloads/checker/anomalies.ts'
import { oracleAnomalies } from '../workloads/oracles/oracle-anomalies.ts'

/** Invariants by group, in the order in which reports list them. */
export const promises: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  Records: {
    'S1 acknowledged records survive': 'A record that was acknowledged is still there after crashes and power losses.',
    'S1 retention deletes what it may': 'Retention deletes only records that exceed its time or size limit.',
    'S1 deletions last': 'Records that were deleted do not come back.',
    'S5 consistent read': 'Every reader gets the same records at the same offsets.',
    'S5 timestamps': 'Records keep their timestamps.',
    'S5 offsets for times': 'A timestamp lookup finds the first record at or after that timestamp.',
    'S10 idempotence': 'A record that a producer sends again is stored once.',
    'S11 per-producer order': 'The records of a producer stay in the order in which they were sent.',
    'S19 compaction': 'Compaction keeps the last record of every key.',
    'S24 protocol': "Requests and responses are well-formed, as Kafka's protocol defines them.",
    'S24 peers are understood': 'No node refuses a request of another node as invalid.',
  },
  Replicas: {
    'S1 leaders have what is committed': 'A new leader has every committed record.',
    'S2 committed records stay': 'Committed records are the same on every replica, and never change.',
    'S2 only the leader appends records': 'Only the leader of a partition adds records; the others copy them.',
    'S3 in-sync replicas have what is committed':
      'Every replica that may become the leader has every committed record.',
    'S4 acknowledged by enough replicas': 'With acks=all, a record is on enough replicas before it is acknowledged.',
    'S6 partition leaders are as committed': 'A partition has one leader at a time: the one that the controller chose.',
    'S8 monotone epochs': 'The leader epochs of a partition never go back.',
    'S8 other leader epochs are refused': 'A fetch with the wrong leader epoch is rejected.',
    'S8 earlier lives are refused': 'A request that a broker sent before its restart has no effect afterwards.',
    'S9 watermarks': 'The high watermark never goes back, and never passes the end of the log.',
    'S19 deletions reach every replica': 'A key that was deleted is deleted on every replica.',
    'S9 shown is committed': 'Consumers see committed records only.',
  },
  Metadata: {
    'S1 committed by a majority':
      'Metadata counts as committed only when a majority of the controllers has it on disk.',
    'S2 log matching': 'The metadata logs of all nodes agree.',
    'S2 only the leader appends': 'Only the active controller writes metadata; the others copy it.',
    'S2 followers copy their leader': 'Metadata is copied from the current leader, never from a former one.',
    'S3 leader completeness': 'A new controller has all committed metadata.',
    'S6 election safety': 'There is one active controller in an epoch, and every vote counts once.',
    'S7 answered is committed': 'An administrative change that was acknowledged is committed.',
    'S7 shown as committed': 'A broker reports topics and settings as they were committed.',
    'S7 metadata matching': 'Nodes that have applied the same metadata have the same image of the cluster.',
    'S7 transactions end with their controller':
      'A new controller aborts the metadata transaction that its predecessor left open.',
    'S8 monotone epochs of the quorum': 'The epochs of the controllers never go back.',
    'S21 registrations': 'A broker is registered once, and leads no partition while it is fenced.',
    'S21 registration answers': 'A broker that retries its registration gets the same broker epoch.',
    'S21 topics': 'A name belongs to one topic, and its partitions are numbered without a gap.',
    'S21 eligible leaders':
      'Eligible leader replicas are replicas outside the ISR, and exist only while the ISR is too small.',
    'S21 ISRs grow as asked': 'A follower joins the ISR only through an up-to-date request from its leader.',
    'S23 unclean stops exclude': 'A broker that may have lost records cannot lead before it has caught up.',
    'S22 snapshots': 'A metadata snapshot covers everything that was deleted from the metadata log.',
  },
  'Consumer groups': {
    'S16 one partition has one owner': 'A partition belongs to one member of a group at a time.',
    'S16 assigned partitions have one owner':
      'A partition goes to a new member only after the previous owner has revoked it.',
    'S16 members hear what is on record': 'Members receive only assignments that are persisted.',
    'S16 only members are answered as members': 'Requests from a former member of a group are rejected.',
    'S17 committed positions stay': 'A committed offset is not lost.',
    'S17 dead generations commit nothing': 'A former member of a group cannot commit offsets for it.',
    'S8 member epochs never fall': 'The epochs of a group and its members never go back.',
    'S16 errors have a cause': 'A request about a group fails only if an error applies to it.',
    'S16 members are removed for a cause': 'A member is removed only if it leaves or misses a deadline.',
    'S16 rebalances have a cause': 'A group rebalances exactly when its members or their topics change.',
    'S16 generations have the joined members': 'A generation consists of the members that have joined in time.',
    'S16 conversions keep the members': 'Members keep their partitions when their group changes its protocol.',
    'S16 groups are stored as they are': 'The records of a group match its members.',
    'S16 targets are balanced and sticky': 'The coordinator spreads partitions evenly and moves few of them.',
    'S17 offsets are deleted for a cause':
      'A committed offset is deleted only on request, with its topic, or when it has expired.',
    'S16 groups are described as they are': 'Groups are listed and described as they are.',
    'L6 patterns are matched': 'A group that subscribes by pattern gets the topics that match it.',
    'L6 silent members are removed': 'A member that misses a deadline is removed.',
    'L7 unused offsets expire': 'Offsets and groups that are no longer used are deleted.',
    'L2 coordinators respond in time': 'A coordinator loads its groups and responds within the commit timeout.',
  },
  Mirror: {
    'mirrored records keep their order':
      'A mirror copies every record unchanged, and none before those that precede it.',
    'mirrored records do not come back': 'No mirror copies a record back to the cluster that it came from.',
    'translated offsets skip nothing': 'A group that moves to the other cluster misses no record.',
    'checkpoints follow their records': 'A checkpoint never points beyond the records that are copied.',
    'the mirror catches up': 'Once faults are healed, the target gets all records, settings and group offsets.',
  },
  'Schema registry': {
    'no id means two schemas': 'A schema id stands for one schema, on every registry instance and forever.',
    'no incompatible schema is accepted': 'Every version of a subject satisfies its compatibility level.',
    'acknowledged registrations stay': 'A registered schema keeps its id and version until it is deleted.',
    'the registry answers': 'Once faults are healed, every registry instance accepts valid changes.',
  },
  Services: {
    'services do not throw': 'A program beside the cluster has no unhandled errors.',
  },
  Disk: {
    'S20 storage refinement': 'Indexes, snapshots and checkpoints on the disk agree with the records.',
    'S20 clean stop': 'A clean stop closes every file and leaves a directory that needs no recovery.',
    'S20 the directory is locked': 'A broker holds the lock of its data directory.',
    'S1 loss is noticed': 'Data loss from disk damage is reported, never silently ignored.',
    'a full disk ends no broker': 'A broker keeps running when its disk is full.',
    'the broker starts on what it left': 'A broker can restart from its own files.',
    'assertions of the broker hold': 'No assertion in the broker fails.',
    'the broker does not throw': 'The broker has no unhandled errors.',
  },
  Progress: {
    'L1 replicas catch up': 'Once faults are healed, every partition has a leader and every replica catches up.',
    'L2 everything is answered': 'Once faults are healed, every request completes.',
    'L2 answers come when they can': 'A request completes as soon as it can, not at its timeout.',
    'L3 the quorum has a leader and keeps it':
      'Once faults are healed, one controller becomes active and stays active.',
    'L4 brokers are unfenced and metadata converges':
      'Once faults are healed, every broker is unfenced and has the same metadata.',
    'L6 groups get stable': 'A group becomes stable, and its members get their partitions.',
    'L6 partitions find a reader': 'Every partition of a group is assigned to a member.',
    'L7 expired records go': 'Records that exceed the retention limits are deleted in time.',
    'L7 leftovers go': 'The files of deleted partitions are removed from the disk.',
    'L7 logs are compacted': 'Compacted topics are compacted in time.',
    'L7 records are flushed': 'Records are flushed as the flush settings of their topic require.',
    'L7 snapshots are taken': 'Snapshots of the metadata are taken in time.',
    'L7 room is noticed': 'A broker writes again once a full disk has free space.',
    'L8 nothing leaks': 'A broker releases the resources of clients that have disconnected.',
    'time goes on': 'A broker never loops forever.',
  },
  'Stream processors': {
    'a table equals the fold of its log': "Each input record changes a processor's table exactly once, in order.",
    'output is produced at least once': 'Every result of checkpointed input is in the output.',
    'output follows from the input': 'The output holds only correct results, and duplicates can be recognized.',
  },
}

/** Returns the description of an invariant, or undefined for the simulator's internal checks. */
export function promiseOf(name: string): string | undefined {
  for (const group of Object.values(promises)) if (Object.hasOwn(group, name)) return group[name]
  return invariants.find((invariant) => invariant.name === name)?.statement
}

/** Returns the definition of an anomaly that clients observe, or undefined if the name is not one. */
export function noticedByClients(name: string): string | undefined {
  const known: Readonly<Record<string, { readonly definition: string }>> = { ...anomalies, ...oracleAnomalies }
  return Object.hasOwn(known, name) ? known[name]!.definition : undefined
}
