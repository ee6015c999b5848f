/** What each round does to the service: the trap that it sets, what it does while that holds, and when it feeds. `judge.ts` follows it. */

import { pause } from '../../../cluster/polling.ts'
import type { InjectedError } from '../../../faults/possible-errors.ts'
import type { LiveFault } from '../../../faults/spellings.ts'
import type { ApiName } from '../../../protocol/apis.ts'
import { faultWords, LOST_RETRIES } from '../../../verdicts/sites/site-table.ts'
import { holdMsFor } from '../processes/output-hold.ts'
import { type Input, namesOf } from './ledger.ts'
import type { Program } from './program.ts'
import type { Service } from './service.ts'
import type { RoundFault } from './service-test.ts'
import type { PlannedRound } from './sites/cells.ts'
import { requestsSite, STARTING_APIS } from './sites/kafka-steps.ts'
import { Trap, type TrapOptions } from './sites/sites.ts'
import type { Pace } from './warm-up.ts'

/** For a fault that lasts until the round ends it. */
const UNTIL_ENDED_MS = 86_400_000
/** A rebalance waits for heartbeats, which come every 3 s. A cooperative one takes two of them. */
const REBALANCE_MS = 4000
/** A second process gets this many ms to join its group and to take over, besides the time that the first one needed. */
const JOINING_MS = 15_000
/** A burst begins this many ms before an auto-commit is due, and has this many inputs at this interval. */
const BURST = { leadMs: 300, inputs: 150, everyMs: 3 } as const
/** A refusal lasts at least this many ms, and until so many attempts have failed, unless they are further apart. Spring makes ten. */
const REFUSAL_MS = 3000
const REFUSED_ATTEMPTS = 12
/** A held commit only has to let the service run ahead. */
const COMMIT_HOLD_MS = 1000
/** HikariCP and SQLAlchemy wait 30 s for a connection. */
export const OUTAGE_MS = 40_000
/** sarama retries for 0.3 s by default, and kafkajs for about 10 s. */
export const NO_REPLICAS_MS = 15_000
/** No client retries it. */
const REFUSAL: InjectedError = 'TOPIC_AUTHORIZATION_FAILED'

export class Round {
  /** The faults that have taken effect. */
  readonly faults: RoundFault[] = []
  /** Why a fault has not. */
  note: string | undefined
  readonly #service: Service
  readonly #pace: Pace
  readonly #planned: PlannedRound
  readonly #program: Program

  constructor(service: Service, pace: Pace, planned: PlannedRound) {
    this.#service = service
    this.#pace = pace
    this.#planned = planned
    this.#program = planned.program
  }

  /** Resolves when the faults can be ended. */
  async play(): Promise<void> {
    const { requester } = this.#service.feeder
    requester.isUnderFault = true
    try {
      await this.#strike()
    } finally {
      requester.isUnderFault = false
      this.#program.steps.trap?.end('drop')
      for (const relay of this.#program.relays) relay.setDown(false)
    }
  }

  #strike(): Promise<unknown> {
    switch (this.#planned.cell.fault) {
      case 'hold-and-kill':
        return this.#holdAndKill()
      case 'refuse':
        return this.#planned.at!.kind === 'commit' ? this.#expire() : this.#refuse()
      case 'kill-before':
        return this.#killAt('request')
      case 'kill-after':
        return this.#killAt('response')
      case 'lose-response':
        return this.#loseResponse()
      case 'lose-retries':
        return this.#loseRetries()
      case 'outlast-session':
        return this.#pause()
      case 'stop':
        return this.#stop()
      case 'second-instance':
        return this.#withSecondInstance(() => this.#trickle(REBALANCE_MS, () => false))
      case 'failover':
        return this.#failOver()
      case 'outage':
        return this.#planned.at === undefined ? this.#takeDown() : this.#lackReplicas()
      default:
        return this.#giveError()
    }
  }

  /** The field that names the round's request in a fault. */
  get #api(): ApiName | undefined {
    const { kind, subject } = this.#planned.at!
    return kind === 'send' ? 'Produce' : kind === 'commit' ? (subject as ApiName) : undefined
  }

  /**
   * Sets a trap at the round's site, and feeds the service until it springs. `what` completes a sentence about the step, and
   * `onSprung` runs in the same turn. Returns undefined if the service never gets there.
   */
  async #trap(
    what: string,
    fault: RoundFault,
    {
      onSprung,
      ...options
    }: Partial<Omit<TrapOptions, 'onSprung'>> & Pick<TrapOptions, 'of'> & { onSprung?: (trap: Trap) => void },
    feed: (trap: Trap) => Promise<unknown> = () => this.#service.feed(),
  ): Promise<Trap | undefined> {
    const service = this.#service
    const { site = this.#planned.at!.site, nth = this.#planned.at?.nth ?? 1 } = options
    const trap: Trap = new Trap({
      ...options,
      site,
      nth,
      onSprung: () => {
        this.faults.push(fault)
        service.timeline.add(this.#program.activity.actorOf(1), `${site}: ${what}`, 'fault')
        onSprung?.(trap)
      },
    })
    this.#program.steps.trap = trap
    await feed(trap)
    const { startMs, commitMs } = this.#pace
    // A site that the warm-up has seen only once may never come again.
    const withinMs = Math.min(service.test.patienceMs, JOINING_MS + 3 * (startMs + commitMs))
    if (await service.drive(() => (trap.isSprung ? 0 : 1), withinMs)) return trap
    this.note = 'the fault never took effect, because the service did not get there again'
    return undefined
  }

  async #killAt(of: 'request' | 'response'): Promise<void> {
    const service = this.#service
    const { kind } = this.#planned.at!
    const api = this.#api
    const fault = { kind: 'process-kill', ...(api && (of === 'request' ? { before: api } : { after: api })) } as const
    const what =
      of === 'request'
        ? 'it never leaves'
        : `it is ${kind === 'response' ? 'received' : 'executed, and its response is lost'}`
    const needsBurst =
      kind === 'commit' && of === 'response' && service.test.check !== undefined && service.test.inputs.length > 0
    if (needsBurst) await this.#awaitAutoCommit()
    const onSprung = () => this.#program.processes.kill(true)
    const trap = await this.#trap(what, fault, { of, onSprung }, needsBurst ? (armed) => this.#burst(armed) : undefined)
    if (kind === 'response') trap?.end('release')
    // A consumer that starts at the end of its topic loses these.
    if (trap !== undefined) await service.feed()
  }

  async #holdAndKill(): Promise<void> {
    const service = this.#service
    const { activity } = this.#program
    const { kind, subject } = this.#planned.at!
    const forMs = kind === 'commit' ? COMMIT_HOLD_MS : holdMsFor(this.#pace.commitMs)
    const fault: RoundFault =
      kind === 'send' ? { kind: 'hold-output', forMs, topics: [subject] } : { kind: 'held-call', forMs }
    const life = activity.lifeOf(1)
    const first = service.ledger.inputs.length
    if (!(await this.#trap('it is held, as by a slow server', fault, { of: 'request', isLasting: true }))) return
    const hasExited = () => activity.lifeOf(1) !== life || life.problem !== undefined
    const early = () =>
      service.ledger.inputs
        .slice(first)
        .filter((input) => service.effects.isCommitted(input) && service.effects.mayLack(input))
    // In a saga, the commit of an input says nothing about a later service.
    const commitsAtMs = activity.committedAtMs
    const hasMovedOn = () => service.programs.length === 1 || activity.committedAtMs > commitsAtMs
    const isOver = () => (early().length > 0 && hasMovedOn()) || hasExited()
    const dueMs = service.timeline.nowMs + forMs
    // Some services commit a record only when later ones arrive.
    if (!(await service.until(forMs / 6, isOver))) await service.feed()
    await service.until((5 * forMs) / 6, isOver)
    if (early().length > 0)
      service.timeline.add(
        'samsa',
        `finds ${namesOf(early())} ${service.effects.doneWord(early()[0]!)}, but without output`,
      )
    if (!hasExited()) this.#program.processes.kill(true)
    // A busy machine prolongs the hold, and the service need not outlast that.
    activity.exits = activity.exits.filter(({ atMs }) => atMs <= dueMs)
  }

  async #refuse(): Promise<void> {
    const { activity } = this.#program
    const { kind } = this.#planned.at!
    const fault: RoundFault =
      kind === 'send' ? { kind: 'error', api: 'Produce', error: REFUSAL } : { kind: 'refused-call' }
    const options = { of: 'refusal', isLasting: true, ...(kind === 'send' && { error: REFUSAL }) } as const
    const trap = await this.#trap(`it is refused${kind === 'send' ? ` with ${REFUSAL}` : ''}`, fault, options)
    if (trap === undefined) return
    const { clock } = this.#service
    const untilMs = clock.nowMs() + REFUSAL_MS
    const isOver = () => activity.exits.length > 0 || (trap.taken >= REFUSED_ATTEMPTS && clock.nowMs() > untilMs)
    while (!isOver()) {
      const { taken } = trap
      if (!(await this.#service.until(REFUSAL_MS, () => trap.taken > taken || isOver()))) return
    }
  }

  async #lackReplicas(): Promise<void> {
    const error = 'NOT_ENOUGH_REPLICAS'
    const options = { of: 'refusal', isLasting: true, error } as const
    if (!(await this.#trap(`it gets ${error}`, { kind: 'error', api: 'Produce', error }, options))) return
    await this.#service.feed()
    await this.#last(NO_REPLICAS_MS, () => this.#program.activity.exits.length > 0)
  }

  /** The service's retries and timeouts follow real time, so a busy machine must not prolong a fault that they may outlast. */
  async #last(ms: number, isOver: () => boolean): Promise<void> {
    const { timeline } = this.#service
    const untilMs = timeline.nowMs + ms
    await this.#service.until(ms, () => isOver() || timeline.nowMs >= untilMs)
  }

  /** The commit gets its error from the real coordinator. */
  async #expire(): Promise<void> {
    const what = 'it waits until its session and its transaction have expired'
    const trap = await this.#trap(what, { kind: 'refused-call' }, { of: 'request' })
    if (trap !== undefined) await this.#program.processes.expire()
    trap?.end('release')
  }

  #loseResponse(): Promise<unknown> {
    const api = this.#api
    const fault: RoundFault = api === undefined ? { kind: 'lost-call' } : { kind: 'lost-message', api }
    const what = 'it is executed, and the connection closes instead of a response'
    return this.#trap(what, fault, { of: 'response', onSprung: (trap) => trap.end('drop') })
  }

  /** An unreadable retry is recognized by its size, so that the login on its new connection succeeds. */
  async #loseRetries(): Promise<void> {
    const { steps, activity } = this.#program
    const { site } = this.#planned.at!
    let lost = 0
    const onSprung = (trap: Trap): void => {
      trap.end('drop')
      if (++lost > LOST_RETRIES) return
      const next: Trap = new Trap({ site, of: 'response', size: trap.step!.size, onSprung: () => onSprung(next) })
      steps.trap = next
    }
    const what = `it is executed, and its response is lost, as are up to ${LOST_RETRIES} more`
    const fault = { kind: 'lost-call', retries: LOST_RETRIES } as const
    if (!(await this.#trap(what, fault, { of: 'response', onSprung }))) return
    for (let seen = 0; seen < lost && lost <= LOST_RETRIES && activity.exits.length === 0; ) {
      seen = lost
      await this.#service.until(REFUSAL_MS, () => lost > seen)
    }
  }

  async #giveError(): Promise<void> {
    const service = this.#service
    const api = this.#planned.subject as ApiName
    const { cell } = this.#planned
    const how = { error: cell.error as InjectedError, isExecuted: cell.isExecuted ?? false }
    const options = { site: requestsSite(api), of: 'refusal', ...how } as const
    await this.#trap(`one gets ${faultWords(cell)}`, { kind: 'error', api, ...how }, options, async () => {
      if (STARTING_APIS.test(api)) this.#program.processes.kill(false)
      await service.feed()
    })
  }

  async #stop(): Promise<void> {
    const { processes } = this.#program
    const { at } = this.#planned
    if (at === undefined) {
      await this.#service.feed()
      await processes.strike({ kind: 'clean-restart' })
      return void this.faults.push({ kind: 'clean-restart' })
    }
    const api = this.#api
    let stopping: Promise<void> | undefined
    const onSprung = (trap: Trap) => {
      stopping = processes.strike({ kind: 'clean-restart' }).finally(() => trap.end('release'))
    }
    await this.#trap(
      'SIGTERM comes while it is on its way',
      { kind: 'clean-restart', ...(api && { before: api }) },
      { of: 'request', onSprung },
    )
    await stopping
  }

  async #takeDown(): Promise<void> {
    const service = this.#service
    const relay = this.#program.relays.find(({ dependency }) => dependency.name === this.#planned.subject)!
    const { name } = relay.dependency
    const refusals = relay.refusals
    service.timeline.add('samsa', `resets the connections to ${name}, and refuses new ones`, 'fault')
    relay.setDown(true)
    await service.feed()
    await this.#last(OUTAGE_MS, () => false)
    service.timeline.add('samsa', `accepts connections to ${name} again`)
    if (relay.refusals > refusals) this.faults.push({ kind: 'database-restart', downMs: OUTAGE_MS })
    else this.note = `the fault never took effect, because the service did not connect to ${name}`
  }

  /** An effect that no relay sees cannot be held. Instead, a burst just before an auto-commit keeps a background worker behind. */
  async #awaitAutoCommit(): Promise<void> {
    const service = this.#service
    const { timeline } = service
    const first = await this.#nextCommitMs()
    const second = await this.#nextCommitMs()
    // Auto-commit follows real time.
    const dueMs = second + (second - first) - BURST.leadMs
    await service.until(dueMs - timeline.nowMs, () => timeline.nowMs >= dueMs)
  }

  async #burst(trap: Trap): Promise<void> {
    const { timeline, feeder, ledger, effects } = this.#service
    timeline.add('samsa', 'writes a burst of inputs')
    const end = ledger.inputs.length + BURST.inputs
    while (ledger.inputs.length < end && !trap.isSprung) {
      const batch = await feeder.prepare(10)
      await Promise.all([feeder.send(feeder.takeDue(batch, effects.isCommitted)), pause(batch.length * BURST.everyMs)])
    }
  }

  async #nextCommitMs(): Promise<number> {
    const service = this.#service
    const inputs = await service.feed()
    await service.drive(() => inputs.filter((input) => !service.effects.isCommitted(input)).length)
    return this.#program.activity.committedAtMs
  }

  /** The held request arrives when another process has taken over. */
  async #pause(): Promise<void> {
    const service = this.#service
    const { processes } = this.#program
    const api = this.#api
    const fault = { kind: 'pause', forMs: UNTIL_ENDED_MS } as const
    let pausing: Promise<void> | undefined
    const onSprung = () => {
      pausing = processes.strike(fault)
    }
    const trap = await this.#trap('it is held', { ...fault, ...(api && { before: api }) }, { of: 'request', onSprung })
    if (trap === undefined) return
    await pausing
    const inputs = await service.feed()
    const isDone = (input: Input): boolean => input.outputs > 0 || service.effects.isCommitted(input)
    // The new owner may rightly wait for a lock or a transaction of the paused one.
    await this.#withSecondInstance(() => service.until(REBALANCE_MS + this.#pace.commitMs, () => inputs.some(isDone)))
    if (this.note !== undefined) this.note = `no other process took over: ${this.note}`
    trap.end('release')
  }

  /** The fault counts only if the second process joins the group and stays. */
  async #withSecondInstance(whileJoined: () => Promise<unknown>): Promise<void> {
    const { processes, activity } = this.#program
    const fault = { kind: 'second-instance', forMs: UNTIL_ENDED_MS } as const
    // `strike` waits for a fetch, but the new member may get no partition.
    const striking = processes.strike(fault)
    const life = activity.lifeOf(2)
    const isDecided = () => life.isMember || life.problem !== undefined
    const joining = this.#trickle(JOINING_MS + 3 * this.#pace.startMs, isDecided)
    await Promise.race([joining, striking.then(() => joining)])
    if (life.isMember && life.problem === undefined) await whileJoined()
    if (life.isMember && life.problem === undefined) return void this.faults.push(fault)
    const advice = 'derive ports, directories and ids from SAMSA_INSTANCE'
    this.note = `the second process ${life.problem ?? 'did not join the group'}; ${advice}`
  }

  /** Keeps the service at work until the condition is true, or the time is over. */
  async #trickle(forMs: number, condition: () => boolean): Promise<void> {
    const service = this.#service
    const untilMs = service.clock.nowMs() + forMs
    do await service.feed(1)
    while (!(await service.until(1000, condition)) && service.clock.nowMs() < untilMs)
  }

  async #failOver(): Promise<void> {
    const service = this.#service
    const [fault, victim] = this.#victim
    await service.feed()
    await service.testbed.strike(fault)
    if (!service.testbed.hasInjected(fault)) {
      this.note = `${victim} has no other replica`
      return
    }
    this.faults.push(fault)
    service.timeline.add('samsa', `kills the broker that is ${victim}`, 'fault')
    await service.feed()
  }

  get #victim(): readonly [LiveFault, string] {
    const { activity } = this.#program
    const { subject: topic } = this.#planned
    if (topic !== undefined) return [{ kind: 'failover', topic }, `a leader of ${topic}`]
    if (activity.shareGroups.size > 0) return [{ kind: 'failover', coordinator: 'shares' }, 'the share coordinator']
    return activity.apis.has('EndTxn')
      ? [{ kind: 'failover', coordinator: 'transactions' }, 'the transaction coordinator']
      : [{ kind: 'failover', coordinator: true }, 'the group coordinator']
  }
}
