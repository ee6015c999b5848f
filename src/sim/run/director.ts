/**
 * What happens in a run, in order: start, topics, the safety phase (faults strike while the actors act), the liveness
 * phase (a core is healed, nothing new strikes, all must finish within bounds), the last reading, the end, the judgement
 * of the history.
 *
 * The core is everything but what is lost and what the plan leaves broken (`core.ts`). Bounds are generous multiples of
 * the timeouts that are configured, and of what a sync of the plan's disks takes: they tell what never comes from what
 * comes late.
 */

import type { Client } from '../../client/client.ts'
import { WorkloadStuck } from '../../workloads/workload-errors.ts'
import { convergenceProblem } from '../invariants/metadata/convergence.ts'
import { catchUpOutcome } from '../invariants/progress/replicas-catch-up.ts'
import { highestEpoch, leaderProblem } from '../invariants/quorum/quorum-has-leader.ts'
import { EventKind } from '../loop/event-kinds.ts'
import { nobody } from '../loop/event-queue.ts'
import { allOperations } from '../plan/all-operations.ts'
import { isCluster, nodesIn } from '../plan/topology.ts'
import { CheckFailed } from '../programs/check-failed.ts'
import { aftermathUs, healCore, slownessUs } from './core.ts'
import type { Run } from './run.ts'
import type { Server } from './server.ts'
import type { Site } from './site.ts'
import type { Violation } from './verdict.ts'

const SECOND_US = 1_000_000
/** From the start of a process to ready, with restarts in between, or to its stop; syncs come on top. */
const READY_US = 60 * SECOND_US
/** More syncs than a start or a stop makes, one after the other, with all the logs of a plan. */
const SYNCS_MAX = 2000
/** After the last operation was due, the safety phase lasts so long at most. */
const SAFETY_US = 20 * SECOND_US
/** After healing: the delivery timeout of producers (120 s) and some. */
const FINISH_US = 200 * SECOND_US
/** `FINISH_US` covers this many records or polls of one client. Each further one may take a second. */
const STEPS_COVERED = 200
const READ_ALL_US = 900 * SECOND_US
/** After the last client closed, everything it held is given back. */
const REST_US = 5 * SECOND_US
/** After healing: a few elections, each of some election timeouts. */
const LEADER_US = 60 * SECOND_US
/** After there is a leader: registration, catching up, unfencing. */
const CONVERGED_US = 60 * SECOND_US
/** After the last record was written: fetches of followers that had been put off, and changes of ISRs. */
const CAUGHT_UP_US = 60 * SECOND_US
/** How long the healed quorum is observed. */
const PEACE_US = 20 * SECOND_US
/** Between two looks at whether something has come about. */
const LOOK_US = 100_000

const ANSWERED = 'L2 everything is answered'
const TOPICS_CREATED = 'the topics of the plan can be created'

/** What nodes of a cluster hold for one another. */
const ofNodes: ReadonlySet<string> = new Set(['connections', 'waitingDecisions', 'requestBytes'])

type Where = Pick<Violation, 'partition' | 'offset'>

/** What is missing, of a partition. */
type Lag = Where & { readonly message: string }

/** Progress that did not come in time. */
class NoProgress extends Error {
  /** The name of the promise. */
  readonly invariant: string
  readonly where: Where

  constructor(invariant: string, message: string, where: Where = {}) {
    super(message)
    this.invariant = invariant
    this.where = where
  }
}

export class Director {
  readonly #run: Run
  readonly #readyUs: number
  #setupClient: Client | undefined

  constructor(run: Run) {
    this.#run = run
    const syncsUs = run.servers.map(({ node }) => Math.max(node.disk.profile.syncMinUs, node.disk.profile.syncMeanUs))
    this.#readyUs = READY_US + SYNCS_MAX * Math.max(...syncsUs)
  }

  /** Goes through the run. Broken promises are noted in the run; only bugs of the simulator reject. */
  async direct(): Promise<void> {
    try {
      await this.#live()
    } catch (error) {
      if (!(error instanceof NoProgress || error instanceof WorkloadStuck)) throw error
      // Who asks for what is lost, or does not pass its checksum, may ask for ever.
      if (!this.#run.isDamaged) {
        const { invariant, where } = error instanceof NoProgress ? error : { invariant: ANSWERED, where: {} }
        this.#run.violated('liveness', invariant, error.message, where)
        return
      }
    }
    this.#judge()
  }

  async #live(): Promise<void> {
    const { servers, programs, plan } = this.#run
    for (const { process } of servers) process.start()
    await this.#allReady(servers, 'after its first start')
    if (plan.eligibleLeaders === false && this.#hasBrokers) await this.#turnOffEligibleLeaders()
    await this.#createTopics()
    this.#run.begin()
    const acting = programs.start()
    const busy = this.#busy(acting)
    await Promise.race([busy, this.#sleep(this.#lastOperationUs() + SAFETY_US)])
    const healed = healCore(this.#run)
    const core = this.#site.servers.filter((server) => healed.includes(server))
    await this.#allReady(healed, 'although all faults are healed')
    if (plan.services !== undefined) await this.#finishServices(acting)
    if (isCluster(plan)) await this.#settle(core)
    else if (!this.#hasBrokers) await this.#sleep(slownessUs(this.#run, core))
    const finishUs = FINISH_US + programs.idleMs * 1000 + this.#extraStepsUs()
    await this.#within(finishUs, acting, 'operations have not finished although all faults are healed')
    await this.#catchUp(this.#site, core)
    if (plan.services === undefined) {
      await this.#within(READ_ALL_US, programs.runFinalChecks(), 'the logs cannot be read to the end')
    }
    this.#setupClient?.close()
    programs.close()
    await this.#sleep(REST_US)
    await this.#decisionsEnd(core)
    for (const server of core) this.#checkLeaks(server)
    await this.#restartCleanly(core)
    for (const { id } of core) this.#site.model.applyInspection(id)
  }

  /** The cluster that the workload uses. */
  get #site(): Site {
    return this.#run.sites[0]
  }

  /** Services end before the cluster is watched at rest, and a second cluster with them: idle programs only cost events. */
  async #finishServices(using: Promise<unknown>): Promise<void> {
    const { programs, sites } = this.#run
    await this.#within(FINISH_US, using, 'the users of services have not finished although all faults are healed')
    await this.#within(READ_ALL_US, programs.runFinalChecks(), 'the services do not finish their work')
    programs.close()
    for (const site of sites.slice(1)) {
      await this.#catchUp(site, site.servers)
      for (const { id } of site.servers) site.model.applyInspection(id)
      for (const { process } of site.servers) process.keepDown()
    }
  }

  get #hasBrokers(): boolean {
    return nodesIn(this.#run.plan, 'broker').length > 0
  }

  /** With nobody to act for, the faults have the time that they were planned for. */
  #busy(acting: Promise<unknown>): Promise<unknown> {
    if (this.#run.programs.unfinished.length > 0 || this.#run.plan.services !== undefined) return acting
    return Promise.all([acting, this.#sleep(this.#lastFaultUs() + REST_US)])
  }

  async #allReady(servers: readonly Server[], when: string): Promise<void> {
    const ready = servers.map(({ process, name }) => {
      const who = name === 'broker' ? 'the broker' : name
      return this.#within(this.#readyUs, process.whenReady(), `${who} is not ready ${when}`)
    })
    await Promise.all(ready)
  }

  /** L3 and L4: the core finds a leader, keeps it, and every node of it takes its part again. */
  async #settle(core: readonly Server[]): Promise<void> {
    const { model, servers } = this.#site
    const ids = core.map(({ id }) => id)
    await this.#sleep(aftermathUs(this.#run, core))
    await this.#poll(LEADER_US, () => leaderProblem(model, ids) === undefined)
    model.apply({ type: 'QuorumLeaderDue', core: ids })
    const goal = { core: ids, endOffset: model.metadataLog.endOffset }
    await this.#poll(CONVERGED_US, () => convergenceProblem(model, goal) === undefined)
    model.apply({ type: 'ConvergenceDue', ...goal })
    const fromEpoch = highestEpoch(model, ids)
    await this.#sleep(PEACE_US)
    const outside = servers.filter(({ id, process }) => !ids.includes(id) && !process.isGone).map(({ id }) => id)
    model.apply({ type: 'QuorumObserved', core: ids, outside, fromEpoch, forUs: PEACE_US })
  }

  /** Waits until the condition holds, or for at most `us`. */
  async #poll(us: number, holds: () => boolean): Promise<void> {
    const { loop } = this.#run.machines
    const deadlineUs = loop.nowUs + us
    while (!holds() && loop.nowUs < deadlineUs) await this.#sleep(LOOK_US)
  }

  #brokersOf(core: readonly Server[]): readonly number[] {
    return core.filter(({ planned }) => planned.roles.includes('broker')).map(({ id }) => id)
  }

  /** L1: with nobody writing any more, the replicas of each partition become one. */
  async #catchUp({ model }: Site, core: readonly Server[]): Promise<void> {
    const brokers = this.#brokersOf(core)
    await this.#poll(CAUGHT_UP_US, () => typeof catchUpOutcome(model, brokers) !== 'object')
    model.apply({ type: 'CatchUpDue', brokers })
  }

  #turnOffEligibleLeaders(): Promise<void> {
    const { metadata: state } = this.#site.model
    this.#run.operator.switchEligibleLeaders(false)
    return this.#until(this.#readyUs, ANSWERED, () =>
      state.tracksEligibleLeaders ? 'eligible leader replicas are not turned off' : undefined,
    )
  }

  async #createTopics(): Promise<void> {
    const { plan } = this.#site
    // The machine is there all the same, so that leaving topics out changes nothing else.
    if (!this.#hasBrokers) return
    await this.#run.programs.setUp(async (machine) => {
      this.#setupClient = machine.client()
    })
    const client = this.#setupClient!
    if (plan.topics.length === 0) return
    const topics = plan.topics.map(({ name, partitions, settings }) => ({
      name,
      numPartitions: partitions,
      configs: settings,
    }))
    const outcomes = await this.#within(
      this.#readyUs,
      client.createTopics(topics),
      "the plan's topics were not created",
    )
    for (const outcome of outcomes) {
      if (outcome.kind === 'created') continue
      if (outcome.certainty === 'definite') {
        throw new NoProgress(TOPICS_CREATED, `${outcome.message}; check the settings, network and disks of the plan`)
      }
      // An earlier attempt of the same call may have created it.
      if (outcome.error !== 'TOPIC_ALREADY_EXISTS') {
        throw new NoProgress(ANSWERED, `topic ${outcome.name} could not be created: ${outcome.message}`)
      }
    }
  }

  #lastOperationUs(): number {
    return allOperations(this.#run.plan).reduce((last, { atMs }) => Math.max(last, atMs * 1000), 0)
  }

  #extraStepsUs(): number {
    const steps = new Map<string, number>()
    for (const { actor, count } of this.#run.plan.operations) steps.set(actor, (steps.get(actor) ?? 0) + count)
    return (Math.max(STEPS_COVERED, ...steps.values()) - STEPS_COVERED) * SECOND_US
  }

  #lastFaultUs(): number {
    const { faults } = this.#run.plan
    return faults.reduce((last, { trigger }) => Math.max(last, trigger.on === 'time' ? trigger.atMs * 1000 : 0), 0)
  }

  /** L8: controllers go on deciding things without clients, but nothing for ever. */
  async #decisionsEnd(servers: readonly Server[]): Promise<void> {
    for (const { process, name } of servers) {
      const problem = (): string | undefined => {
        const count = process.load?.waitingDecisions ?? 0
        return count === 0 ? undefined : `${count} controller operations are still pending at ${name}`
      }
      await this.#until(REST_US, 'L8 nothing leaks', problem)
    }
  }

  /** L8: what clients held is given back. Nodes of a cluster stay connected with each other, and followers fetch for ever. */
  #checkLeaks({ process, name }: Server): void {
    const { load } = process
    if (load === undefined) return
    for (const [what, count] of Object.entries(load)) {
      if (isCluster(this.#run.plan) && ofNodes.has(what)) continue
      // Fetch sessions outlive connections, within the bound of their slots.
      const most = what === 'fetchSessions' ? 1000 : what === 'delayedFetches' ? this.#followerFetchesMax : 0
      if (count > most) {
        const where = name === 'broker' ? '' : ` at ${name}`
        this.#run.violated(
          'liveness',
          'L8 nothing leaks',
          `${count} ${what} are left${where} after all clients have closed`,
        )
      }
    }
  }

  /** Each other broker has one large fetch at a node, and one beside it. */
  get #followerFetchesMax(): number {
    return 2 * Math.max(0, nodesIn(this.#run.plan, 'broker').length - 1)
  }

  /** A clean stop and a start on what it left, one node after the other: tests the trust in the marker. */
  async #restartCleanly(servers: readonly Server[]): Promise<void> {
    for (const { process, name } of servers) {
      const who = name === 'broker' ? 'the broker' : name
      process.stop()
      await this.#within(this.#readyUs, process.whenReady(), `${who} does not stop and start again`)
    }
  }

  #judge(): void {
    const run = this.#run
    if (run.violations.length > 0) return
    try {
      run.programs.checkHistories()
    } catch (error) {
      if (!(error instanceof CheckFailed)) throw error
      run.failed(error)
    }
  }

  #sleep(us: number): Promise<void> {
    const { loop } = this.#run.machines
    return new Promise((resolve) => {
      loop.scheduleAt(loop.nowUs + us, EventKind.harness, nobody, () => {
        loop.mark()
        resolve()
      })
    })
  }

  /** Resolves once `problem` finds none. */
  async #until(us: number, invariant: string, problem: () => string | Lag | undefined): Promise<void> {
    const { loop } = this.#run.machines
    const deadlineUs = loop.nowUs + us
    for (let found = problem(); found !== undefined; found = problem()) {
      if (loop.nowUs >= deadlineUs) {
        const { message, ...where } = typeof found === 'string' ? { message: found } : found
        throw new NoProgress(invariant, `${message}, ${us / SECOND_US} s after all faults were healed`, where)
      }
      await this.#sleep(LOOK_US)
    }
  }

  /** The promise's value, or no progress after so long. */
  async #within<T>(us: number, promise: Promise<T>, complaint: string): Promise<T> {
    const { loop } = this.#run.machines
    let expire = (): void => undefined
    const deadline = new Promise<never>((_resolve, reject) => {
      expire = () => {
        loop.mark()
        reject(new NoProgress(ANSWERED, `${complaint}, after ${us / SECOND_US} s`))
      }
    })
    const timer = loop.scheduleAt(loop.nowUs + us, EventKind.harness, nobody, expire)
    try {
      return await Promise.race([promise, deadline])
    } finally {
      timer.cancel()
    }
  }
}
