/**
 * Tests a service in any language: a warm-up that shows its sites, and then one round for each fault at each site. Start here.
 *
 * The first failure ends the test, unless it is to be complete. The test passes only if a fault has taken effect. A round whose fault
 * has not is skipped, and the result says why.
 */

import { ClusterError } from '../../../cluster/cluster-error.ts'
import { endsWithin } from '../../../cluster/polling.ts'
import { abridged, counted, duration } from '../../../render/figures.ts'
import { NotReady } from '../processes/processes.ts'
import { crashed, exitClause, judgeEnd, judgeRound, stuck } from './judge.ts'
import { namesOf } from './ledger.ts'
import type { Program } from './program.ts'
import { type PlayedRound, resultOf } from './result.ts'
import { NO_REPLICAS_MS, OUTAGE_MS, Round } from './round.ts'
import { allowsExit, roundSummaries } from './round-names.ts'
import { openService, type Service } from './service.ts'
import {
  cutOffNotes,
  Finding,
  notTested,
  type RoundResult,
  type ServiceResult,
  type ServiceTest,
} from './service-test.ts'
import { inPlayingOrder, isRound, type PlannedCell, type PlannedRound, plannedCells } from './sites/cells.ts'
import { STARTING_APIS } from './sites/kafka-steps.ts'
import { awaitedOf, type Pace, startAdvice, warmUp } from './warm-up.ts'

/** So many rounds run whatever `--time` says. */
const ROUNDS_MIN = 2
/** A round waits for commits that are quicker than this many ms, so that the next fault does not hit them. */
const QUICK_COMMIT_MS = 3000
/** A service that has not fetched after this many ms is probably misconfigured. */
const NOTICE_MS = 15_000
/** A round that lasts says so at this interval. */
const ROUND_NOTICE_MS = 60_000
/** A notice is printed if a busy machine has prolonged the waits by this many ms. */
const LAG_NOTICE_MS = 10_000
/** What a round takes on average besides starts and commits, in ms. */
const ROUND_MS = 2000
const CLEAN_EXIT = 'It exited with code 0, so a policy that restarts only after failures would leave it down.'

export interface Audience {
  /** Receives each round when it is over. */
  readonly onRound: (round: RoundResult) => void
  /** Receives advice during a long wait. */
  readonly onNotice: (text: string) => void
  /** Receives each line that a process prints. */
  readonly onLine: (line: string) => void
  /** Ends the test when it resolves. */
  readonly interrupted: Promise<unknown>
}

/** Resolves when every process is gone. @throws {ClusterError} if the cluster or a relay cannot be started */
export async function testService(test: ServiceTest, audience: Audience): Promise<ServiceResult> {
  const service = await openService(test, audience.onLine)
  try {
    return await new Rounds(service, audience).run()
  } finally {
    await service.close()
  }
}

class Rounds {
  readonly #service: Service
  readonly #audience: Audience
  readonly #played: PlayedRound[] = []
  readonly #warnings: string[] = []
  /** The rounds in which an exit was a fair reaction. */
  readonly #exitRounds = new Set<string>()
  #hasExitedCleanly = false
  #planned: readonly PlannedCell[] = []
  #beganMs = 0
  #hasNotedLag = false

  constructor(service: Service, audience: Audience) {
    this.#service = service
    this.#audience = audience
  }

  async run(): Promise<ServiceResult> {
    const { test, programs } = this.#service
    const pace = await this.#attempt(this.#warmUp())
    this.#record(undefined, pace instanceof Finding ? { finding: pace } : {})
    if (!(pace instanceof Finding)) {
      // A child that ends without any fault is part of the service's start.
      for (const { processes } of programs) processes.takeHiddenExits()
      this.#planned = plannedCells(test, programs)
      await this.#playAll(inPlayingOrder(test, this.#planned.filter(isRound)), pace)
    }
    const exits = `The service exited by itself after an error in ${abridged([...this.#exitRounds], 12)}, and relies on its restart.`
    const warnings = [
      ...this.#warnings,
      ...(this.#exitRounds.size === 0 ? [] : [exits]),
      ...(this.#hasExitedCleanly ? [CLEAN_EXIT] : []),
    ]
    return resultOf(this.#service, this.#planned, this.#played, warnings)
  }

  async #warmUp(): Promise<Pace> {
    const warming = warmUp(this.#service, (warning) => this.#warnings.push(warning))
    const hasEnded = await endsWithin(NOTICE_MS, Promise.race([warming, this.#audience.interrupted]))
    const [program, other] = this.#service.programs
    const { activity, awaitedTopics } = program!
    if (
      !hasEnded &&
      other === undefined &&
      awaitedTopics.length > 0 &&
      !awaitedTopics.some((topic) => activity.lifeOf(1).fetched.has(topic))
    ) {
      const waiting = `Still waiting for the service to ${awaitedOf(program!).todo}.`
      this.#audience.onNotice(
        `${waiting} ${activity.summary} If it is not just slow to start: ${startAdvice(program!)}`,
      )
    }
    return warming
  }

  async #playAll(rounds: readonly PlannedRound[], pace: Pace): Promise<void> {
    const { test, clock } = this.#service
    const open = rounds.filter(({ obstacle }) => obstacle === undefined)
    if (test.isComplete && open.length > 0) {
      const sites = counted(new Set(open.map(({ cell }) => cell.site)).size, 'site')
      this.#audience.onNotice(
        `${counted(open.length, 'round')} at ${sites} will take about ${duration(estimateMs(open, pace))}.`,
      )
    }
    let ending: RoundResult['cutOffBy']
    for (const planned of rounds) {
      const note = planned.obstacle ?? (ending && cutOffNotes[ending])
      if (note !== undefined) {
        this.#record(planned, { note, cutOffBy: ending }, ending === undefined)
        continue
      }
      const index = open.indexOf(planned)
      const isLast = () => index === open.length - 1 || (index + 1 >= ROUNDS_MIN && clock.nowMs() > test.timeMs)
      const { finding, wasLast } = await this.#play(planned, pace, isLast)
      if (finding !== undefined && !(await this.#canGoOnAfter(finding))) ending = 'failure'
      else if (wasLast || (finding !== undefined && isLast())) ending = 'time'
    }
  }

  async #play(planned: PlannedRound, pace: Pace, isLast: () => boolean) {
    const service = this.#service
    const { expect, check } = service.test
    const round = new Round(service, pace, planned)
    const playAndJudge = async (): Promise<boolean> => {
      await round.play()
      await this.#endFaults()
      const isStrict = expect === 'exactly-once' || check !== undefined || service.effects.hasTables
      await judgeRound(service, isStrict || pace.commitMs < QUICK_COMMIT_MS)
      if (!isLast()) return false
      await judgeEnd(service)
      return true
    }
    const parked = new Set(service.ledger.parked)
    const first = service.ledger.nextNumber
    // Another service may rightly park an input while it cannot reach the killed one.
    service.ledger.isCausedByKill = ({ number }, topic) =>
      planned.name.startsWith('kill-') && number >= first && planned.program.activity.hasWritten(topic)
    const outcome = await this.#withNotices(planned, this.#attempt(playAndJudge()))
    const newlyParked = service.ledger.parked.filter((input) => !parked.has(input))
    if (newlyParked.length > 0 && !allowsExit(planned.name)) {
      const what = `${namesOf(newlyParked)} went to the dead letters in the round ${planned.name} (${planned.cell.site})`
      this.#warnings.push(
        `${what}, which a service can survive without an error. Run it without --dead-letters to see what is missing.`,
      )
    }
    let finding = outcome instanceof Finding ? outcome : undefined
    for (const program of service.programs) finding = this.#judgeExits(program, planned, finding)
    this.#record(planned, { faults: round.faults, note: round.note, finding })
    return { finding, wasLast: outcome === true }
  }

  async #withNotices<T>({ name, cell }: PlannedRound, work: Promise<T>): Promise<T> {
    while (!(await endsWithin(ROUND_NOTICE_MS, work)))
      this.#audience.onNotice(
        `Still in the round ${name} (${cell.site}). The last step: ${this.#service.timeline.lastStep}.`,
      )
    return work
  }

  /** A crashed broker stays down, so that the service must find the new leader. @throws {Finding} */
  async #endFaults(): Promise<void> {
    const service = this.#service
    for (const { processes } of service.programs) processes.endFaults()
    await service.testbed.endFaults('settle')
    for (const program of service.programs) {
      try {
        await program.processes.whenSettled()
      } catch (error) {
        throw error instanceof NotReady
          ? await stuck(service, `did not ${awaitedOf(program).todo} again`, program.label)
          : error
      }
    }
  }

  /** Excuses all inputs so far. A check would keep failing, and a service that stays stuck after a restart cannot be tested. */
  async #canGoOnAfter({ verdict }: Finding): Promise<boolean> {
    const service = this.#service
    if (!service.test.isComplete || ['check-failed', 'not-tested', 'interrupted'].includes(verdict)) return false
    const recover = async (): Promise<void> => {
      if (verdict === 'stuck') for (const { processes } of service.programs) processes.kill(false)
      service.ledger.excuseAll()
      await this.#endFaults()
      await judgeRound(service, true)
    }
    const failure = await this.#attempt(recover())
    for (const { activity } of service.programs) activity.exits = []
    service.timeline.take()
    return failure === undefined
  }

  /** A loss says more than an exit, so exits are judged last. Those that are not the verdict get a warning. */
  #judgeExits(
    { activity, processes, label }: Program,
    { name: round, cell, subject }: PlannedRound,
    finding: Finding | undefined,
  ): Finding | undefined {
    const { test, timeline } = this.#service
    const hidden = processes.takeHiddenExits()
    const [first, ...others] = [...activity.exits, ...hidden.filter(({ isCrash }) => isCrash)]
    const warn = (clause: string) => this.#warnings.push(`${clause.replace(/^./, (letter) => letter.toUpperCase())}.`)
    activity.exits = []
    for (const exit of hidden.filter(({ isCrash }) => !isCrash)) warn(exitClause(exit, round, label))
    if (hidden.some(({ isCrash }) => isCrash)) timeline.keepLastLines()
    if (first === undefined) return finding
    const more = others.length === 0 ? '' : `, and ${counted(others.length, 'more exit')} followed`
    this.#hasExitedCleanly ||= [first, ...others].some(({ how }) => how === 'exited with code 0')
    // The new owner of a partition fences the former one on purpose.
    if (allowsExit(round) || (activity.hasHandedOverId && (round === 'pause' || round === 'second-instance')))
      this.#exitRounds.add(cell.error === undefined ? round : `${round} (${cell.error} for ${subject})`)
    else if (finding === undefined && !test.mayExit) return crashed(first, round, label)
    else warn(`${exitClause(first, round, label)}${more}`)
    return finding
  }

  async #attempt<T>(work: Promise<T>): Promise<T | Finding> {
    const interrupted = this.#audience.interrupted.then(() => {
      throw new Finding('interrupted', 'the test ended before a verdict')
    })
    try {
      return await Promise.race([work, interrupted])
    } catch (error) {
      const finding = error instanceof ClusterError ? notTested(error.message) : error
      if (!(finding instanceof Finding)) throw error
      if (['stuck', 'not-tested', 'interrupted'].includes(finding.verdict)) this.#service.timeline.keepLastLines()
      return finding
    }
  }

  /** Without `planned`, it is the warm-up. */
  #record(
    planned: PlannedRound | undefined,
    {
      faults = [],
      note,
      finding,
      cutOffBy,
    }: Partial<Pick<Round, 'faults' | 'note'> & Pick<RoundResult, 'cutOffBy'> & Pick<PlayedRound, 'finding'>>,
    isShown = true,
  ): void {
    const { timeline, clock } = this.#service
    const hasTakenEffect = planned === undefined || faults.length > 0
    const result: RoundResult = {
      name: planned?.name ?? 'warm-up',
      summary: planned === undefined ? 'the service works without faults' : roundSummaries[planned.name],
      ...(planned && { site: planned.cell.site }),
      ...(planned?.cell.error !== undefined && { error: planned.cell.error, api: planned.subject }),
      ...(planned?.cell.isExecuted && { variant: 'executed' }),
      ...(planned?.cell.fault === 'lose-retries' && { variant: 'with its retries' }),
      outcome: finding !== undefined ? 'failed' : hasTakenEffect ? 'passed' : 'skipped',
      ...(note !== undefined && { note }),
      ...(planned?.obstacle === undefined && { cutOffBy }),
      ...(finding !== undefined && { verdict: finding.verdict, headline: finding.message }),
      faults: [...faults],
      tookMs: Math.round(timeline.nowMs - this.#beganMs),
      timeline: timeline.take(),
    }
    this.#beganMs = timeline.nowMs
    if (!this.#hasNotedLag && clock.lagMs > LAG_NOTICE_MS) {
      this.#hasNotedLag = true
      this.#audience.onNotice('The machine is busy, so samsa waits longer than its options say.')
    }
    this.#played.push({ planned, result, finding })
    if (isShown) this.#audience.onRound(result)
  }
}

function estimateMs(rounds: readonly PlannedRound[], { startMs, commitMs }: Pace): number {
  const msOf = ({ name, subject = '' }: PlannedRound): number => {
    const starts =
      /^(hold|kill)-|restart|second|pause/.test(name) || (name === 'kafka-error' && STARTING_APIS.test(subject))
    const outageMs = name === 'dependency-down' ? OUTAGE_MS : name === 'output-down' ? NO_REPLICAS_MS : 0
    return ROUND_MS + commitMs + (starts ? startMs : 0) + outageMs
  }
  return Math.ceil(rounds.reduce((sum, round) => sum + msOf(round), 0) / 10_000) * 10_000
}
