/**
 * Takes this broker's damaged replicas out of service, and repairs them from their leaders.
 *
 *     damaged ─▶ withdrawn ─▶ truncated at the damage ─▶ caught up ─▶ in service
 *
 * To withdraw a replica, the broker assigns it to Kafka's directory for lost replicas (KIP-858). The controller then removes it from
 * the ISR and from the eligible leaders, and never elects it. The mark is in the metadata and the damage is noted beside the
 * recovery points, so a crash during the repair forgets nothing, and each step follows from the image and the log.
 *
 * The truncated records are kept until their copies are flushed, and fill in where the leader is damaged too (`kept-batches.ts`).
 *
 * If no other replica may lead, a damaged one stays in service and serves what it can. Its log has kept its end, so its followers keep
 * their records, and the first that is in sync takes over. Only a replica that has lost its whole log stays withdrawn even then.
 */

import { apis } from '../../protocol/apis.ts'
import { NO_LEADER } from '../../protocol/constants.ts'
import { LOST_DIRECTORY, type Uuid } from '../../protocol/uuid.ts'
import { assert } from '../../world/assert.ts'
import { isPending, type Timer } from '../../world/clock.ts'
import { promised } from '../../world/promises.ts'
import type { World } from '../../world/world.ts'
import { DAMAGE_ADVICE } from '../log/log-damage.ts'
import type { PartitionImage } from '../metadata/partition-image.ts'
import { type DirectoryReportOptions, REPLICAS_AT_ONCE } from './directory-report.ts'
import type { Partition } from './partition.ts'
import type { ReplicationRules } from './rules.ts'

export interface DamagedReplicasOptions extends Omit<DirectoryReportOptions, 'clock'> {
  readonly world: World
  readonly rules: ReplicationRules
}

const PAUSE_US = 100_000

/** A partition, and the directory in which this broker wants its replica to be. */
type Move = readonly [partition: PartitionImage, directory: Uuid]

export class DamagedReplicas {
  readonly #options: DamagedReplicasOptions
  /** The replicas that are damaged, are withdrawn or have kept records, each with the last line that was logged about it. */
  readonly #watched = new Map<Partition, string>()
  #timer: Timer | undefined
  #isAsking = false
  #isStopped = false

  constructor(options: DamagedReplicasOptions) {
    this.#options = options
  }

  /** Call it when a replica is added, when its metadata has changed, and when damage is found in it. */
  look(partition: Partition): void {
    const state = this.#stateOf(partition)
    if (this.#isStopped || state === undefined || this.#watched.has(partition)) return
    if (!this.#needsWork(partition, state)) return
    this.#watched.set(partition, '')
    this.#schedule(0)
  }

  /** Whether another replica would lead if this one were withdrawn. */
  isReplaceable(partition: Partition): boolean {
    const state = this.#stateOf(partition)
    return state === undefined || this.#hasOtherCandidate(state)
  }

  /** At startup, withdraws the replicas whose logs are gone. They must not be forgotten before the metadata has that. */
  async withdrawLost(lost: readonly Pick<PartitionImage, 'topicId' | 'index'>[]): Promise<void> {
    if (!this.#options.rules.withdrawsDamagedReplicas) return
    await this.#until(() =>
      lost.flatMap((each): Move[] => {
        const state = this.#stateOf(each)
        return state === undefined || this.#isWithdrawn(state) ? [] : [[state, LOST_DIRECTORY]]
      }),
    )
  }

  /** At startup, resolves once no replica that was found damaged can be elected in place of an intact one. */
  async whenWithdrawn(): Promise<void> {
    await this.#until(() => this.#moves().filter(([, directory]) => directory === LOST_DIRECTORY))
  }

  stop(): void {
    this.#isStopped = true
    this.#timer?.cancel()
    this.#timer = undefined
  }

  check(): void {
    const isDue = !this.#isStopped && (this.#watched.size > 0 || this.#timer !== undefined)
    assert(isDue === isPending(this.#timer), 'the next look at damaged replicas is scheduled')
  }

  checkStopped(): void {
    assert(this.#isStopped && this.#timer === undefined, 'a stopped broker repairs no replicas')
  }

  async #until(moves: () => readonly Move[]): Promise<void> {
    const { promises, clock } = this.#options.world
    for (let due = moves(); due.length > 0; due = moves()) {
      this.#ask(due)
      await promised<void>(promises, (done) => void clock.setTimer(PAUSE_US, () => done(undefined, undefined)))
    }
  }

  #schedule(delayUs: number): void {
    this.#timer ??= this.#options.world.clock.setTimer(delayUs, () => {
      this.#timer = undefined
      for (const partition of this.#watched.keys()) this.#repair(partition)
      this.#ask(this.#moves())
      if (this.#watched.size > 0) this.#schedule(PAUSE_US)
    })
  }

  #repair(partition: Partition): void {
    const state = this.#stateOf(partition)
    if (state === undefined || partition.isRemoved || !this.#needsWork(partition, state)) {
      if (state !== undefined && !partition.isRemoved)
        this.#options.observer.info(`${partition.log.directory} is in service again`)
      return void this.#watched.delete(partition)
    }
    const { asFollower, log } = partition
    const { from } = log.damage
    log.releaseKept()
    if (!this.#isWithdrawn(state)) {
      if (this.#isDamaged(partition) && !this.#hasOtherCandidate(state))
        this.#say(partition, 'is damaged, but stays in service, because no other replica is in sync')
    } else if (this.#isLastAndEmpty(partition, state)) {
      this.#say(
        partition,
        'has no leader: this broker led it last and has lost its log, and no other replica is known to be in sync',
      )
    } else if (from !== undefined && asFollower.leaderId === state.leader && asFollower.isMatched) {
      this.#say(partition, `is copied again from broker ${state.leader}, from offset ${from} on`)
      asFollower.discardFrom(from)
    }
  }

  #moves(): Move[] {
    return [...this.#watched.keys()].flatMap((partition): Move[] => {
      const state = this.#stateOf(partition)
      if (state === undefined || partition.isRemoved) return []
      if (this.#isWithdrawn(state)) return this.#mayReturn(partition, state) ? [[state, this.#options.directoryId]] : []
      return this.#isDamaged(partition) && this.#hasOtherCandidate(state) ? [[state, LOST_DIRECTORY]] : []
    })
  }

  #mayReturn(partition: Partition, state: PartitionImage): boolean {
    const { asFollower } = partition
    if (this.#isDamaged(partition)) return !this.#hasOtherCandidate(state)
    if (state.leader !== NO_LEADER) return asFollower.isMatched && asFollower.lag === 0
    // Apache Kafka's controller leaves a withdrawn replica among the eligible leaders.
    const isCandidate = candidatesOf(state).includes(this.#options.nodeId)
    return !this.#isLastAndEmpty(partition, state) && !(isCandidate && this.#hasOtherCandidate(state))
  }

  /** Whether the controller would elect this replica as the last leader, and the others would then truncate all their records. */
  #isLastAndEmpty({ log }: Partition, state: PartitionImage): boolean {
    const wasLast = [...state.lastKnownElr, ...state.isr].includes(this.#options.nodeId)
    const isOnlyChoice = state.leader === NO_LEADER && wasLast && !this.#hasOtherCandidate(state)
    return isOnlyChoice && log.endOffset === 0 && state.replicas.length > 1
  }

  #ask(moves: readonly Move[]): void {
    if (moves.length === 0 || this.#isAsking) return
    const { nodeId, directoryId, brokerEpoch, askController } = this.#options
    const directories = [LOST_DIRECTORY, directoryId].flatMap((id) => {
      const topics = moves
        .slice(0, REPLICAS_AT_ONCE)
        .filter(([, directory]) => directory === id)
        .map(([{ topicId, index }]) => ({ topicId, partitions: [{ partitionIndex: index }] }))
      return topics.length === 0 ? [] : [{ id, topics }]
    })
    this.#isAsking = true
    askController(apis.assignReplicasToDirs, { brokerId: nodeId, brokerEpoch: brokerEpoch(), directories }, () => {
      this.#isAsking = false
    })
  }

  #say(partition: Partition, what: string): void {
    if (this.#watched.get(partition) === what) return
    this.#watched.set(partition, what)
    const { directory } = partition.log
    this.#options.observer.warn(`${directory} ${what}; ${DAMAGE_ADVICE}`, { cause: 'corruption', partition: directory })
  }

  /** Undefined if the image has no such replica on this broker. */
  #stateOf({ topicId, index }: Pick<PartitionImage, 'topicId' | 'index'>): PartitionImage | undefined {
    const state = this.#options.image.topicById(topicId)?.partitions[index]
    return state?.replicas.includes(this.#options.nodeId) ? state : undefined
  }

  #needsWork(partition: Partition, state: PartitionImage): boolean {
    return this.#isWithdrawn(state) || this.#isDamaged(partition) || partition.log.damage.kept.firstEnd < Infinity
  }

  #isDamaged({ log }: Partition): boolean {
    return this.#options.rules.withdrawsDamagedReplicas && log.damage.from !== undefined
  }

  #isWithdrawn({ replicas, directories }: PartitionImage): boolean {
    return directories[replicas.indexOf(this.#options.nodeId)] === LOST_DIRECTORY
  }

  #hasOtherCandidate(state: PartitionImage): boolean {
    return candidatesOf(state).some((id) => id !== this.#options.nodeId)
  }
}

function candidatesOf({ isr, eligibleLeaderReplicas }: PartitionImage): readonly number[] {
  return [...isr, ...eligibleLeaderReplicas]
}
