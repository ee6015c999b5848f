/**
 * Holds a quorum node's Raft state, runs a step for each event, and executes the step's effects in order.
 *
 * All later effects and events wait for `persist` and `truncate`, so no message depends on state that a crash could
 * undo. Disk effects are in `log-effects.ts`, requests in `outbox.ts`, and the delivery of committed records in
 * `delivery.ts`. This class makes no Raft decisions.
 */

import { METADATA_PARTITION } from '../../protocol/constants.ts'
import { assert } from '../../world/assert.ts'
import { drawBelow } from '../../world/random.ts'
import { stopWaitUs } from '../../world/sizes.ts'
import { DirectoryError } from '../log/directory/meta-properties.ts'
import type { Admission } from './admission.ts'
import { Delivery } from './delivery.ts'
import type { EventQueue } from './event-queue.ts'
import type { Delivered, Leadership } from './leadership.ts'
import { LogEffects } from './log-effects.ts'
import type { MetadataLimits, MetadataLog } from './metadata-log.ts'
import { Outbox } from './outbox.ts'
import type { QuorumListener } from './quorum.ts'
import type { QuorumNodeOptions } from './quorum-node-options.ts'
import { type Effect, NOBODY, type RaftEvent } from './raft/raft-events.ts'
import type { ElectionState, RaftState, ReplicaKey } from './raft/raft-state.ts'
import { isSoleVoter, type Surroundings } from './raft/raft-surroundings.ts'
import { checkFirstState } from './raft/state-check.ts'
import { begin, step } from './raft/step.ts'
import { checkStep } from './raft/step-check.ts'
import type { Step } from './raft/transitions.ts'
import type { RequestDesk } from './request-desk.ts'
import { RoleDeadline } from './role-deadline.ts'
import { SnapshotReplacement } from './snapshot-replacement.ts'
import type { SnapshotId } from './snapshots/snapshot-id.ts'
import { loadSnapshotInto } from './snapshots/snapshot-loading.ts'
import type { Voter, VoterSet } from './voters/voter-set.ts'

type DurableEffect = Extract<Effect, { type: 'persist' | 'truncate' }>

/** How long a stopping leader waits for the voters to acknowledge its resignation. */
const RESIGN_WAIT_US = 1_000_000

export interface StepRunnerOptions {
  readonly node: QuorumNodeOptions
  readonly log: MetadataLog
  /** Must be held initially; the runner releases it. */
  readonly queue: EventQueue
  readonly desk: RequestDesk
  readonly leadership: Leadership
  readonly admission: Pick<Admission, 'state'>
  readonly listeners: readonly QuorumListener[]
}

export class StepRunner {
  readonly #options: StepRunnerOptions
  readonly #self: ReplicaKey
  readonly #effects: LogEffects
  readonly #delivery: Delivery
  readonly #delivered: Delivered
  readonly #outbox: Outbox
  readonly #deadline: RoleDeadline
  readonly #replacement: SnapshotReplacement
  #state: RaftState | undefined
  #tracedVoters: VoterSet | undefined
  /** The turn in which the follower waits for the outcome of a snapshot download. */
  #downloadTurn: number | undefined
  /** Continues a stop that waits for the resignation. */
  #whenNotLeader: (() => void) | undefined

  constructor(options: StepRunnerOptions) {
    this.#options = options
    const { node, log, queue } = options
    const { world, observer, directory, send } = node
    this.#self = { id: directory.meta.nodeId, directoryId: directory.meta.directoryId }
    this.#effects = new LogEffects({ world, observer, directory, log, meter: node.meter })
    const delivery = new Delivery({
      clock: world.clock,
      log,
      sliceRecords: node.sliceRecords ?? Infinity,
      observer,
      listeners: options.listeners,
      exclusively: (deliver) => queue.whileHeld(deliver),
      onDelivered: () => this.#onDelivered(),
      onFailed: (error) => this.#fail(error),
    })
    this.#delivery = delivery
    this.#delivered = { end: () => delivery.end, epochAt: (offset) => log.epochAt(offset) }
    this.#outbox = new Outbox({
      clock: world.clock,
      send,
      post: (event) => queue.post(event),
      isTurn: (turn) => this.#state?.turn === turn,
    })
    this.#deadline = new RoleDeadline(world.clock, () => queue.post({ type: 'deadline' }))
    this.#replacement = this.#newReplacement()
  }

  /** Undefined before `begin`. */
  get state(): RaftState | undefined {
    return this.#state
  }

  /** Everything below this offset is committed and delivered. */
  get deliveredEnd(): number {
    return this.#delivery.end
  }

  /** Delivers the newest snapshot. @throws {DiskError | SnapshotError} */
  async load(): Promise<void> {
    const { latestSnapshot } = this.#options.log
    if (latestSnapshot !== undefined) await this.#deliverSnapshot(latestSnapshot)
  }

  /** Takes the first role, in `epochMin` or a later epoch. */
  begin(saved: ElectionState | undefined, epochMin = 0): void {
    if (epochMin > (saved?.epoch ?? 0)) {
      const election = { epoch: epochMin, leaderId: NOBODY, votedFor: undefined }
      return this.#doDurably({ type: 'persist', election }, () => this.begin(election))
    }
    this.traceVoters()
    const around = this.#surroundings()
    const first = begin(saved, around)
    if (this.#options.node.world.checksState) checkFirstState(saved, first.state, around)
    this.#take(first)
  }

  /** Runs the step for an event. The queue must be held. */
  step(event: RaftEvent): void {
    this.traceVoters()
    const state = this.#state!
    const around = this.#surroundings()
    if (event.type === 'snapshot-loaded' || event.type === 'snapshot-given-up') this.#downloadTurn = undefined
    const next = step(state, event, around)
    if (this.#options.node.world.checksState) checkStep(state, event, next, around)
    this.#take(next)
  }

  /**
   * Stops the node. A leader first resigns, and waits a limited time for the voters to acknowledge that. Until then the node
   * may still vote, but it starts no election, because it would have to resign again at once.
   */
  stop(done: () => void): void {
    const { queue } = this.#options
    this.#deadline.end()
    const state = this.#state
    if (state?.role.kind !== 'leader' || isSoleVoter(this.#surroundings())) return this.#close(done)
    // The time counts from the resignation, which may be queued behind a slow write of the election state.
    this.#whenNotLeader = () =>
      this.#outbox.whenAcknowledged(stopWaitUs(this.#options.node.world, RESIGN_WAIT_US), () => this.#close(done))
    queue.post({ type: 'resign', epoch: state.election.epoch })
  }

  /** Reports the voters if they have changed. */
  traceVoters(): void {
    const { node, log } = this.#options
    const { latest } = log.voters
    if (latest === this.#tracedVoters || !node.observer.watching) return
    this.#tracedVoters = latest
    node.observer.tell({ type: 'VotersAdopted', ids: latest.voters, members: latest.members })
  }

  checkCaughtUp(): void {
    if (this.#state === undefined) return
    const { admission, leadership } = this.#options
    const { role } = this.#state
    // A snapshot of the current epoch is recent enough to serve from, but not to vote with.
    if (admission.state === 'copying' && role.kind === 'follower' && role.leaderHighWatermark === 0) return
    leadership.checkCaughtUp(this.#state, this.#delivered)
  }

  /** See `QuorumNode.retain`. */
  retain(limits: MetadataLimits): void {
    this.#effects.retain(limits, this.deliveredEnd)
  }

  /** No step may be waiting for the disk. */
  checkBetweenEvents(): void {
    this.#check(this.#state!)
    const { voters, offset } = this.#options.log.voters.latest
    assert(
      this.#state!.role.kind !== 'leader' || voters.includes(this.#self.id) || offset >= this.deliveredEnd,
      'a leader resigns when its removal is committed',
    )
    if (this.#downloadTurn === this.#state!.turn) this.#replacement.checkInProgress()
  }

  checkStopped(): void {
    this.#deadline.checkStopped()
    this.#delivery.checkStopped()
    this.#effects.checkStopped()
    this.#replacement.checkStopped()
  }

  #close(done: () => void): void {
    const { queue, leadership } = this.#options
    if (queue.isClosed) return
    queue.close(() => {
      // A sole voter is still the leader, so a later delivery would make it active again, without its uncommitted decisions.
      this.#delivery.stop()
      leadership.end()
      this.#replacement.stop(() => this.#effects.whenRetained(done))
    })
  }

  #take({ state, effects }: Step): void {
    this.#state = state
    this.#execute(effects, 0)
  }

  /** Executes the effects from index `from`. After an asynchronous effect, it continues in that effect's callback. */
  #execute(effects: readonly Effect[], from: number): void {
    for (let index = from; index < effects.length; index++) {
      const effect = effects[index]!
      if (effect.type === 'persist' || effect.type === 'truncate') {
        return this.#doDurably(effect, () => this.#execute(effects, index + 1))
      }
      this.#do(effect)
    }
    this.#deadline.arm(this.#state!.role.deadlineUs)
    this.checkCaughtUp()
    if (this.#options.node.world.checksState) this.#check(this.#state!)
    if (this.#state!.role.kind !== 'leader') {
      this.#whenNotLeader?.()
      this.#whenNotLeader = undefined
    }
    this.#options.queue.release()
  }

  /** Asserts that the effects of a step have brought the node's other parts in line with its state. */
  #check(state: RaftState): void {
    const { desk, leadership, log } = this.#options
    this.#delivery.check(state.highWatermark)
    this.#deadline.check(state.role.deadlineUs)
    leadership.check(state, this.#delivery.end)
    desk.check(state)
    log.check()
  }

  #doDurably(effect: DurableEffect, resume: () => void): void {
    this.#options.node.observer.enter(effect.type === 'persist' ? 'persisting-vote' : 'truncating-metadata')
    if (effect.type === 'persist') return this.#effects.persist(effect.election, resume)
    this.#effects.truncate(effect.endOffset, () => {
      this.#options.queue.followAtOnce({ type: 'truncated' })
      resume()
    })
  }

  #do(effect: Exclude<Effect, DurableEffect>): void {
    const { queue, desk, leadership } = this.#options
    switch (effect.type) {
      case 'send':
        return this.#outbox.send(effect)
      case 'answer':
        return this.#answer(effect)
      case 'hold':
        return desk.hold(effect.token, effect.request)
      case 'append-leader-change':
        return queue.follow(this.#effects.openEpoch(effect.epoch, effect.granted))
      case 'append-fetched':
        return queue.follow(this.#effects.appendFetched(effect.records, effect.epoch))
      case 'commit':
        return this.#commit(effect.highWatermark)
      case 'role-changed':
        desk.releaseHeld()
        return leadership.roleChanged(this.#state!, this.#self.id)
      case 'fetch-snapshot':
        this.#downloadTurn = effect.turn
        return this.#replacement.fetch(effect)
      case 'fail':
        return this.#fail(new DirectoryError(effect.message))
    }
  }

  #commit(highWatermark: number): void {
    const { node, desk, log } = this.#options
    if (node.observer.watching) node.observer.tell({ type: 'QuorumHighWatermarkMoved', highWatermark })
    node.directory.noteCommittedMetadata(Math.min(highWatermark, log.flushedEnd))
    desk.releaseHeld()
    this.#delivery.deliverTo(highWatermark)
  }

  #answer({ token, request, answer }: Extract<Effect, { type: 'answer' }>): void {
    const { node, desk, queue } = this.#options
    if (request.kind === 'vote' && node.observer.watching) {
      const { epoch, candidate, isPreVote, lastEpoch, lastOffset } = request
      const candidateLog = { epoch: lastEpoch, endOffset: lastOffset }
      const isGranted = answer.granted === true
      node.observer.tell({ type: 'VoteAnswered', epoch, candidateId: candidate.id, isPreVote, isGranted, candidateLog })
    }
    const { turn } = this.#state!
    this.#effects.fillIn(request, answer, (whole) => {
      if (whole !== undefined && this.#state!.turn === turn) return desk.answer(token, whole)
      // The records were removed during the read, or the role changed and they may have been replaced. Handle the request
      // again.
      queue.post({ type: 'request', token, request, isLast: true })
    })
  }

  #onDelivered(): void {
    // At startup, the snapshot is delivered before the node has a role.
    if (this.#state === undefined) return
    this.#options.leadership.delivered(this.#state, this.#delivered)
    this.checkCaughtUp()
    const { role, election } = this.#state
    const { voters, offset } = this.#options.log.voters.latest
    const { observer } = this.#options.node
    if (observer.watching && role.kind === 'leader' && offset === this.deliveredEnd - 1)
      observer.tell({ type: 'VotersCommitted', ids: voters })
    // A leader that has removed itself leads until that is committed. Raft thesis §4.2.2.
    if (role.kind === 'leader' && offset < this.deliveredEnd && !voters.includes(this.#self.id))
      this.#options.queue.post({ type: 'resign', epoch: election.epoch })
  }

  /** Delivers a snapshot to the listeners. @throws {DiskError | SnapshotError} */
  async #deliverSnapshot(id: SnapshotId): Promise<void> {
    const { node, log } = this.#options
    const voters = (members: readonly Voter[]): void => log.voters.startAt(id.endOffset, members)
    await loadSnapshotInto({ voters, ...this.#delivery.beginSnapshot(id) }, node.world, METADATA_PARTITION, id)
  }

  #fail(error: Error): void {
    const { observer, world } = this.#options.node
    observer.error(`${error.message}; the node stops`)
    world.halt(error)
  }

  #newReplacement(): SnapshotReplacement {
    const { node, log, queue } = this.#options
    const { world, observer, directory, askForPiece, snapshotRules } = node
    return new SnapshotReplacement({
      world,
      observer,
      directory,
      self: this.#self,
      rules: snapshotRules,
      askForPiece,
      queue,
      log,
      delivery: this.#delivery,
      state: () => this.#state!,
      replaceBy: async (id) => {
        await log.beginAt(id)
        await this.#deliverSnapshot(id)
      },
      onFailed: (error) => this.#fail(error),
    })
  }

  #surroundings(): Surroundings {
    const { world, rules, timeouts, bootstrapIds, isController = true } = this.#options.node
    const { log } = this.#options
    const { voters, directories } = log.voters.latest
    return {
      self: this.#self,
      voters,
      directories,
      bootstrapIds: directories && bootstrapIds,
      isLeaving: log.voters.isLeaving(this.#self, this.#state?.highWatermark ?? this.deliveredEnd),
      abstains: !isController || this.#options.admission.state !== 'voting',
      timeouts,
      rules,
      log,
      nowUs: world.clock.monotonicUs(),
      draw: (below) => drawBelow(world.random, below),
    }
  }
}
