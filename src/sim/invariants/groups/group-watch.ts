/**
 * Runs the invariants over groups: holds what coordinators answer against the committed records of `__consumer_offsets`, whoever leads
 * its partitions. What a coordinator believes counts for nothing.
 */

import { partitionOfId } from '../../../broker/coordinator/partition-of-id.ts'
import { apis } from '../../../protocol/apis.ts'
import type { OffsetFetchRequest } from '../../../protocol/messages/09-offset-fetch.ts'
import type { SeenRequest, SeenResponse } from '../../facts/wire-tap.ts'
import type { ClusterState } from '../../model/metadata/cluster-state.ts'
import type { Ghost } from '../ghost.ts'
import type { ReplicatedLog } from '../partitions/replicated-log.ts'
import type { GroupInvariant, GroupJudged, Known } from './group-invariant.ts'
import { GroupRecords } from './group-records.ts'
import { newGroupInvariants } from './table.ts'

export interface GroupWatchOptions extends Pick<GroupJudged, 'nameOf' | 'obliged'> {
  readonly state: ClusterState
  ghostOf(node: number): Ghost
  /** The log of a present partition; undefined where no replica told of it yet. */
  logOf(topic: string, index: number): ReplicatedLog | undefined
  /** Whom the invariant of that name tells. */
  broken(name: string): GroupJudged['broken']
  late(name: string): GroupJudged['late']
}

interface Watched {
  readonly invariant: GroupInvariant
  readonly judged: GroupJudged
}

const OFFSETS_TOPIC = '__consumer_offsets'

/** What members and those who commit for them ask a coordinator. */
const ofCoordinators: ReadonlySet<SeenRequest['api']> = new Set<SeenRequest['api']>([
  ...[apis.joinGroup, apis.syncGroup, apis.heartbeat, apis.leaveGroup, apis.offsetCommit, apis.offsetFetch],
  apis.consumerGroupHeartbeat,
])

export class GroupWatch {
  readonly #options: GroupWatchOptions
  readonly #watched: readonly Watched[]
  readonly #records = new Map<ReplicatedLog, GroupRecords>()
  /** What each request met that is not answered yet, by group. */
  readonly #met = new WeakMap<SeenRequest, ReadonlyMap<string, Known>>()

  constructor(options: GroupWatchOptions) {
    this.#options = options
    this.#watched = newGroupInvariants().map((invariant) => ({
      invariant,
      judged: {
        nameOf: (node) => options.nameOf(node),
        obliged: (node) => options.obliged(node),
        topicNamed: (id) => options.state.topics.get(id),
        known: ({ request }, group) => this.#met.get(request)?.get(group),
        partitionsOf: (topic) => this.#partitionsOf(topic),
        broken: options.broken(invariant.name),
        late: options.late(invariant.name),
      },
    }))
  }

  onRequest(request: SeenRequest): void {
    if (!ofCoordinators.has(request.api)) return
    const met = new Map<string, Known>()
    for (const group of groupsIn(request)) {
      const log = this.#logOf(group)
      if (log === undefined) continue
      const records = this.#recordsOf(log)
      const { leaderEpoch } = this.#options.ghostOf(request.server).partition(log.name)
      met.set(group, { records, leaderEpoch, from: log.committedBefore(leaderEpoch + 1) })
    }
    this.#met.set(request, met)
    for (const { invariant } of this.#watched) invariant.onRequest?.(request)
  }

  onResponse(response: SeenResponse): void {
    const met = this.#met.get(response.request)
    if (met === undefined) return
    for (const { records } of met.values()) this.#readOn(records)
    for (const { invariant, judged } of this.#watched) invariant.onResponse?.(judged, response)
    this.#met.delete(response.request)
  }

  #readOn(records: GroupRecords): void {
    const { name: partition } = records.log
    records.readOn({
      onGroup: (name, group, offset) => {
        for (const { invariant, judged } of this.#watched) {
          invariant.onRecord?.(judged, name, group, { partition, offset })
        }
      },
      onAssigned: (name, step, offset) => {
        for (const { invariant, judged } of this.#watched) {
          invariant.onAssigned?.(judged, name, step, { partition, offset })
        }
      },
    })
  }

  #logOf(group: string): ReplicatedLog | undefined {
    const { length: count } = this.#partitionsOf(OFFSETS_TOPIC)
    return count === 0 ? undefined : this.#options.logOf(OFFSETS_TOPIC, partitionOfId(group, count))
  }

  #partitionsOf(topic: string): readonly string[] {
    const { state } = this.#options
    const partitions: string[] = []
    for (const [id, name] of state.topics) {
      while (name === topic && state.hasPartition(id, partitions.length)) partitions.push(`${id}/${partitions.length}`)
    }
    return partitions
  }

  #recordsOf(log: ReplicatedLog): GroupRecords {
    let records = this.#records.get(log)
    if (records === undefined) {
      records = new GroupRecords(log)
      this.#records.set(log, records)
    }
    return records
  }
}

function groupsIn({ api, body }: SeenRequest): readonly string[] {
  const { groupId, groups } = body as Pick<OffsetFetchRequest, 'groupId' | 'groups'>
  return api === apis.offsetFetch && groups.length > 0 ? groups.map((group) => group.groupId) : [groupId]
}
