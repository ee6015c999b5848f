/** What each round does to the service: which faults of the catalogue it injects, and when it feeds. `judge.ts` follows it. */

import { pause } from '../../../cluster/polling.ts'
import { isGroupHeartbeat } from '../../../cluster/requests/consumer-requests.ts'
import type { LiveFault } from '../../../faults/spellings.ts'
import { hasSignals } from '../../../real/processes/process-tree.ts'
import { awaitedApi } from '../faults/fault-targets.ts'
import { holdMsFor } from '../processes/output-hold.ts'
import type { Input } from './ledger.ts'
import { outputRounds, type RoundName, roundNames } from './round-names.ts'
import { namesOf, type Service } from './service.ts'
import type { ServiceTest } from './service-test.ts'
import type { Pace } from './warm-up.ts'

/** For a fault that lasts until the round ends it. */
const UNTIL_ENDED_MS = 86_400_000
/** A rebalance waits for heartbeats, which come every 3 s. A cooperative one takes two of them. */
const REBALANCE_MS = 4000
/** A second process gets this many ms to join its group and to take over, besides the time that the first one needed. */
const JOINING_MS = 15_000
/** A burst begins this many ms before an auto-commit is due, and has this many inputs at this interval. */
const BURST = { leadMs: 300, inputs: 150, everyMs: 3 } as const
const FIXED_PORT = 'with --port there is only one address'

/** The rounds of a test. The first two are the likeliest to find what it looks for, because they run however slow it is. */
export function plannedRounds({ only, expect, outputs, check }: ServiceTest): readonly RoundName[] {
  if (only !== undefined) return [only]
  const first: readonly RoundName[] = [
    ...(expect === 'exactly-once' ? (['kill-after-produce'] as const) : []),
    'hold-output',
    ...(check === undefined ? [] : (['kill-after-commit', 'kill-before-commit'] as const)),
  ]
  return [...new Set([...first, ...roundNames])].filter((name) => outputs.length > 0 || !outputRounds.includes(name))
}

/** Says why a round cannot run here. Returns undefined if it can. */
export function obstacleOf(name: RoundName, { test, activity }: Service): string | undefined {
  if (!hasSignals && name === 'clean-restart') return 'Windows has no SIGTERM'
  if (!hasSignals && name === 'pause') return 'Windows has no SIGSTOP'
  if (test.port !== undefined && (name === 'second-instance' || name.endsWith('failover'))) return FIXED_PORT
  const needsGroup = name === 'second-instance' || name === 'pause'
  const hasGroup = activity.apis.has('SyncGroup') || [...activity.apis].some(isGroupHeartbeat)
  return needsGroup && !hasGroup ? 'the service assigns its partitions itself' : undefined
}

export class Round {
  /** The faults that have taken effect. */
  readonly faults: LiveFault[] = []
  /** Why a fault has not. */
  note: string | undefined
  readonly #service: Service
  readonly #pace: Pace

  constructor(service: Service, pace: Pace) {
    this.#service = service
    this.#pace = pace
  }

  /** Resolves when the faults can be ended. */
  play(name: RoundName): Promise<unknown> {
    const { test, activity } = this.#service
    const commit = activity.commitApi
    const work = test.outputs.length > 0 ? 'Produce' : commit
    const topic = test.outputs[0] ?? test.input
    switch (name) {
      case 'hold-output':
        return this.#holdOutput()
      case 'kill-after-produce':
        return this.#inject({ kind: 'process-kill', after: 'Produce' })
      case 'lost-answer':
        return this.#loseAnswer()
      case 'kill-before-commit':
        return this.#inject({ kind: 'process-kill', before: commit })
      case 'kill-after-commit': {
        const fault = { kind: 'process-kill', after: commit } as const
        return test.check === undefined ? this.#inject(fault) : this.#injectInBurst(fault)
      }
      case 'clean-restart':
        return this.#inject({ kind: 'clean-restart', before: work })
      case 'second-instance':
        return this.#withSecondInstance(() => this.#trickle(REBALANCE_MS, () => false))
      case 'pause':
        return this.#pause({ kind: 'pause', after: work, forMs: UNTIL_ENDED_MS })
      case 'failover':
        return this.#failOver({ kind: 'failover', topic }, `a leader of ${topic}`)
      case 'coordinator-failover':
        if (commit === 'ShareAcknowledge')
          return this.#failOver({ kind: 'failover', coordinator: 'shares' }, 'the share coordinator')
        return commit === 'EndTxn'
          ? this.#failOver({ kind: 'failover', coordinator: 'transactions' }, 'the transaction coordinator')
          : this.#failOver({ kind: 'failover', coordinator: true }, 'the group coordinator')
    }
  }

  /** Arms a fault, and feeds the service until it sends the request. Returns false if it never does. */
  async #inject(fault: LiveFault, feed: () => Promise<unknown> = () => this.#service.feed()): Promise<boolean> {
    const { testbed } = this.#service
    await testbed.strike(fault)
    await feed()
    const hasStruck = await this.#service.drive(() => (testbed.hasInjected(fault) ? 0 : 1))
    if (hasStruck) this.faults.push(fault)
    else this.note = `the fault never took effect, because the service sent no ${awaitedApi(fault)} request`
    return hasStruck
  }

  async #holdOutput(): Promise<void> {
    const service = this.#service
    const { ledger, test } = service
    const forMs = holdMsFor(this.#pace.commitMs)
    const life = service.activity.lifeOf(1)
    if (!(await this.#inject({ kind: 'hold-output', forMs, topics: test.outputs }))) return
    const early = () => ledger.inputs.filter((input) => ledger.lacksOutput(input) && service.isCommitted(input))
    const isOver = () => early().length > 0 || service.activity.lifeOf(1) !== life
    const dueMs = service.timeline.nowMs + forMs
    // Some services commit a record only when later ones arrive.
    if (!(await service.until(forMs / 6, isOver))) await service.feed()
    await service.until(forMs, isOver)
    if (early().length > 0) service.timeline.add('samsa', `finds ${namesOf(early())} committed, but without output`)
    service.processes.endHolds()
    // A busy machine prolongs the hold, and the service need not outlast that.
    service.activity.exits = service.activity.exits.filter(({ atMs }) => atMs <= dueMs)
  }

  async #loseAnswer(): Promise<void> {
    this.#service.timeline.add(
      'samsa',
      'will close the connection after it has executed the next Produce request',
      'fault',
    )
    await this.#inject({ kind: 'lost-message', api: 'Produce' })
  }

  /** An effect outside Kafka cannot be held. Instead, a burst just before an auto-commit keeps a background worker behind. */
  async #injectInBurst(fault: LiveFault): Promise<void> {
    const service = this.#service
    const { timeline, feeder, testbed, ledger } = service
    const first = await this.#nextCommitMs()
    const second = await this.#nextCommitMs()
    // Auto-commit follows real time.
    const dueMs = second + (second - first) - BURST.leadMs
    await service.until(dueMs - timeline.nowMs, () => timeline.nowMs >= dueMs)
    await this.#inject(fault, async () => {
      timeline.add('samsa', `writes a burst of inputs to ${service.test.input}`)
      const end = ledger.inputs.length + BURST.inputs
      while (ledger.inputs.length < end && !testbed.hasInjected(fault)) {
        const batch = feeder.prepare(10)
        await Promise.all([feeder.send(batch), pause(batch.length * BURST.everyMs)])
      }
    })
  }

  async #nextCommitMs(): Promise<number> {
    const service = this.#service
    const inputs = await service.feed()
    await service.drive(() => inputs.filter((input) => !service.isCommitted(input)).length)
    return service.activity.committedAtMs
  }

  async #pause(fault: LiveFault): Promise<void> {
    const service = this.#service
    if (!(await this.#inject(fault))) return
    const inputs = await service.feed()
    const isDone = (input: Input): boolean => input.outputs > 0 || service.isCommitted(input)
    if (service.test.port !== undefined) this.note = FIXED_PORT
    else
      await this.#withSecondInstance(() => service.until(JOINING_MS + this.#pace.commitMs, () => inputs.some(isDone)))
    if (this.note !== undefined) this.note = `no other process took over: ${this.note}`
  }

  /** The fault counts only if the second process joins the group and stays. */
  async #withSecondInstance(whileJoined: () => Promise<unknown>): Promise<void> {
    const { testbed, activity } = this.#service
    const fault = { kind: 'second-instance', forMs: UNTIL_ENDED_MS } as const
    // `strike` waits for a fetch, but the new member may get no partition.
    const striking = testbed.strike(fault)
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

  async #failOver(fault: LiveFault, victim: string): Promise<void> {
    const service = this.#service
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
}
