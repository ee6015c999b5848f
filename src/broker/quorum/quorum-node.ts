/**
 * One node of the quorum, voter or observer: the interface that the rest of the broker uses.
 *
 * Inputs become events (`event-queue.ts`). `raft/` computes a step for each, and `step-runner.ts` executes it.
 * `leadership.ts` notifies listeners of leader changes, and `request-desk.ts` holds the pending requests of peers.
 * Appends are not events; the leader appends immediately.
 */

import { errorCode } from '../../protocol/errors.ts'
import type { MetadataRecordInput } from '../../protocol/metadata-records/table.ts'
import { assert } from '../../world/assert.ts'
import { Admission } from './admission.ts'
import { EventQueue } from './event-queue.ts'
import { Leadership } from './leadership.ts'
import { type MetadataLimits, MetadataLog } from './metadata-log.ts'
import type { AppendResult, Quorum, QuorumLeader, QuorumListener } from './quorum.ts'
import type { QuorumNodeOptions } from './quorum-node-options.ts'
import { readQuorumState } from './quorum-state.ts'
import type { PeerAnswer, PeerRequest } from './raft/raft-events.ts'
import type { RaftState, ReplicaKey } from './raft/raft-state.ts'
import type { LogView } from './raft/raft-surroundings.ts'
import { replicaAt } from './raft/raft-surroundings.ts'
import { RequestDesk } from './request-desk.ts'
import type { SnapshotId } from './snapshots/snapshot-id.ts'
import { StepRunner } from './step-runner.ts'
import { Announcements } from './voters/announcements.ts'
import { VoterHistory } from './voters/voter-history.ts'
import type { Voter, VoterSet } from './voters/voter-set.ts'

/** A replica counts as caught up for this long after it has fetched at the log end. */
const CAUGHT_UP_MS = 10_000

interface StartHooks {
  /** Receives each stored batch, committed or not. The bytes are borrowed for the call. */
  readonly onBatch?: ((bytes: Uint8Array, at: number) => void) | undefined
  /** Called when the newest snapshot is delivered, before the first request to another node. */
  readonly onLoaded?: () => Promise<void>
}

export class QuorumNode implements Quorum {
  readonly #options: QuorumNodeOptions
  readonly #listeners: QuorumListener[] = []
  readonly #queue: EventQueue
  readonly #desk: RequestDesk
  readonly #leadership: Leadership
  readonly #admission: Admission
  readonly #announcements: Announcements
  readonly #voters: VoterHistory
  #log: MetadataLog | undefined
  #runner: StepRunner | undefined
  #isWakeUpScheduled = false

  constructor(options: QuorumNodeOptions) {
    this.#options = options
    this.#queue = new EventQueue((event) => this.#runner!.step(event))
    this.#desk = new RequestDesk(options.world.clock, (event) => this.#queue.post(event))
    this.#leadership = new Leadership(options.observer, this.#listeners)
    this.#voters = new VoterHistory(options.voters)
    this.#admission = new Admission(options, this.#voters)
    this.#announcements = new Announcements(options, this)
    this.listen(this.#announcements)
    this.listen({ advanced: () => this.#admission.committed(this.highWatermark) })
  }

  get leader(): QuorumLeader {
    return this.#leadership.leader
  }

  get highWatermark(): number {
    return this.#runner?.deliveredEnd ?? 0
  }

  /** The Raft state, for DescribeQuorum. Undefined before `start`. */
  get state(): RaftState | undefined {
    return this.#runner?.state
  }

  get log(): LogView | undefined {
    return this.#log
  }

  get logEndOffset(): number {
    return this.#log?.endOffset ?? 0
  }

  get voterSet(): VoterSet {
    return this.#voters.latest
  }

  /** The voters after the records below `endOffset`, which must not be below the newest snapshot. */
  voterSetBefore(endOffset: number): VoterSet {
    return this.#voters.before(endOffset)
  }

  get mayChangeVoters(): boolean {
    const { rules, directory } = this.#options
    const { offset, voters } = this.voterSet
    return voters.includes(directory.meta.nodeId) && rules.mayChangeVoters(offset, this.highWatermark)
  }

  get caughtUpReplicas(): readonly ReplicaKey[] {
    const { world, directory } = this.#options
    const role = this.state?.role
    if (role?.kind !== 'leader') return []
    const sinceUs = Math.max(0, world.clock.monotonicUs() - (world.sizes?.caughtUpMs ?? CAUGHT_UP_MS) * 1000)
    const others = [...role.replicas].filter(
      ([, { lastCaughtUpUs, endOffset }]) => lastCaughtUpUs >= sinceUs || endOffset >= this.highWatermark,
    )
    return [
      { id: directory.meta.nodeId, directoryId: directory.meta.directoryId },
      ...others.map((entry) => replicaAt(...entry)),
    ]
  }

  /** See `Admission.obstacle`. */
  get obstacle(): string | undefined {
    return this.#admission.obstacle
  }

  /** The number of requests that this node has not responded to yet. */
  get waiting(): number {
    return this.#desk.size
  }

  listen(listener: QuorumListener): void {
    this.#listeners.push(listener)
  }

  /** Loads the log and takes the first role, or begins the admission. @throws {DirectoryError | DiskError | SnapshotError} */
  async start({ onBatch, onLoaded }: StartHooks = {}): Promise<void> {
    const { world, observer } = this.#options
    const log = await MetadataLog.open(this.#options, this.#voters, onBatch)
    this.#log = log
    log.onFlushed(() => this.#queue.post({ type: 'log-moved' }))
    this.#runner = new StepRunner({
      node: this.#options,
      log,
      queue: this.#queue,
      desk: this.#desk,
      leadership: this.#leadership,
      admission: this.#admission,
      listeners: this.#listeners,
    })
    const saved = await readQuorumState(world)
    // Opening the log synced the directory, so the state written before a kill is durable now.
    if (saved !== undefined && observer.watching) {
      observer.tell({ type: 'VotePersisted', epoch: saved.epoch, votedFor: saved.votedFor?.id ?? -1 })
    }
    await this.#runner.load()
    await onLoaded?.()
    if (this.#admission.state === 'voting') this.#runner.begin(saved)
    else this.#admission.ask((epoch) => this.#runner!.begin(saved, epoch))
  }

  /** Calls `done` once this node has received at least all records that were committed when the leader's epoch began. */
  whenCaughtUp(done: () => void): void {
    this.#leadership.whenCaughtUp(() => this.#admission.caughtUp(done))
    this.#runner?.checkCaughtUp()
  }

  append(records: readonly MetadataRecordInput[], epoch: number): AppendResult {
    return this.#appendIn(epoch, (current) => this.#log!.append(records, current))
  }

  appendVoters(voters: readonly Voter[], epoch: number): AppendResult {
    const before = this.voterSet
    const result = this.#appendIn(epoch, (current) => this.#log!.appendVoters(voters, current))
    if (result.kind !== 'appended') return result
    assert(this.voterSet.offset === result.endOffset - 1, 'a voter set takes effect when it is appended')
    assert(before.voters.includes(this.#options.directory.meta.nodeId), 'a removed leader changes no voters')
    this.#runner!.traceVoters()
    // The step may commit records, so it must not run before the caller has finished.
    this.#queue.precedeNext({ type: 'voters-changed' })
    this.#options.world.clock.setTimer(0, () => this.#queue.post({ type: 'log-moved' }))
    return result
  }

  #appendIn(epoch: number, append: (currentEpoch: number) => AppendResult): AppendResult {
    const { rules } = this.#options
    const { state } = this
    const isLeader = state?.role.kind === 'leader' && this.#leadership.leadsIn(state.election.epoch)
    if (state === undefined || !rules.mayAppend(epoch, { epoch: state.election.epoch, isLeader })) {
      return { kind: 'not-leader' }
    }
    const result = append(state.election.epoch)
    this.#options.meter?.appended(result)
    if (result.kind === 'appended') this.#wakeFollowers(result.endOffset)
    // Without space for the metadata log, it can neither fence a broker nor elect a leader, but another voter may.
    else if (result.kind === 'failed' && result.error.code === 'FULL' && this.voterSet.voters.length > 1)
      this.#options.world.clock.setTimer(0, () => this.resign(epoch))
    return result
  }

  /** Registers a complete, durable snapshot of delivered records. */
  snapshotTaken(id: SnapshotId): void {
    this.#log!.addSnapshot(id)
    this.#voters.trim(id.endOffset)
  }

  /** Deletes old snapshots and records beyond the limits, if a newer snapshot covers them. */
  retain(limits: MetadataLimits): void {
    this.#runner!.retain(limits)
  }

  /** Keeps the snapshot for a download, and returns whether it exists. The request counts as contact from that replica. */
  leaseSnapshot(id: SnapshotId, replica: ReplicaKey): boolean {
    this.#queue.post({ type: 'asked-for-snapshot', replica })
    return this.#log?.leaseSnapshot(id) === true
  }

  resign(epoch: number): void {
    this.#queue.post({ type: 'resign', epoch })
  }

  /** Handles a peer's request and calls `reply` once. A fetch with nothing new is held for up to `maxWaitMs`. */
  handle(request: PeerRequest, maxWaitMs: number, reply: (answer: PeerAnswer) => void): void {
    const isAsking = this.#admission.state === 'asking'
    if (isAsking) this.#admission.called(request.epoch)
    if (this.#queue.isClosed || isAsking) return reply(this.#refusal)
    const token = this.#desk.open(maxWaitMs, reply)
    this.#queue.post({ type: 'request', token, request, isLast: maxWaitMs === 0 })
  }

  /**
   * Leaves the quorum before a clean stop. A leader first resigns and waits up to a second for the other voters to
   * acknowledge. Calls `done` when no more events are handled.
   */
  stop(done: () => void): void {
    if (this.#runner === undefined) {
      this.#queue.close()
      this.#options.world.clock.setTimer(0, done)
      return
    }
    this.#runner.stop(() => {
      this.#announcements.stop()
      this.#desk.answerAll(this.#refusal)
      done()
    })
  }

  checkBetweenEvents(): void {
    this.#queue.check()
    if (this.#queue.isHeld || this.#queue.isClosed) return
    this.#runner?.checkBetweenEvents()
    this.#admission.check()
    this.#announcements.check()
  }

  checkStopped(): void {
    assert(this.#queue.isClosed, 'a stopped node handles no events')
    assert(this.#desk.size === 0 && !this.#desk.isHolding, 'a node that stops responds to all pending requests')
    this.#runner?.checkStopped()
    this.#announcements.checkStopped()
  }

  /** The response of a node that takes no part in the quorum. */
  get #refusal(): PeerAnswer {
    return { error: errorCode.NOT_LEADER_OR_FOLLOWER, ...this.leader }
  }

  /** Releases the held fetches in a later event, after the caller of `append` has finished. */
  #wakeFollowers(endOffset: number): void {
    const isNews = this.#desk.isHolding || this.#log!.heldEnd >= endOffset
    if (!isNews || this.#isWakeUpScheduled) return
    this.#isWakeUpScheduled = true
    this.#options.world.clock.setTimer(0, () => {
      this.#isWakeUpScheduled = false
      this.#desk.releaseHeld()
      this.#queue.post({ type: 'log-moved' })
    })
  }
}
