/**
 * Tests a service in any language: a warm-up that shows its sites, and then one round for each fault at each site. Start here.
 *
 * The first failure ends the test, unless it is accepted or the test is to be complete. The test passes only if a fault has taken effect. A round whose fault
 * has not is skipped, and the result says why.
 */

import { ClusterError } from '../../../cluster/cluster-error.ts'
import { endsWithin } from '../../../cluster/polling.ts'
import { counted, duration } from '../../../render/figures.ts'
import { Exits } from './exits.ts'
import { explainRound } from './failures/explain-round.ts'
import { endFaults, judgeAfterRestart, judgeCommitted, recover } from './failures/recovery.ts'
import { type Circumstances, damagesIn, failureOf, suspectsOf } from './failures/round-failure.ts'
import { namesOf } from './ledger.ts'
import { type PlayedRound, resultOf } from './result.ts'
import { awaitReaction, judgeEnd, judgeRound, needsCommits } from './round-end.ts'
import { allowsExit, roundSummaries } from './round-names.ts'
import { estimateMs, LATE_INPUTS, Schedule } from './schedule.ts'
import { openService, type Service } from './service.ts'
import {
  cutOffNotes,
  Finding,
  notTested,
  type RoundFailure,
  type RoundResult,
  type ServiceResult,
  type ServiceTest,
} from './service-test.ts'
import type { PlannedRound } from './sites/cells.ts'
import { chosenIds, isNamed } from './sites/chosen-cells.ts'
import { Round } from './strikes/round.ts'
import { strike } from './strikes/strike.ts'
import { awaitedOf, type Pace, startAdvice, warmUp } from './warm-up/warm-up.ts'

/** So many rounds run whatever `--time` says. */
const ROUNDS_MIN = 2
/** A service that has not fetched after this many ms is probably misconfigured. */
const NOTICE_MS = 15_000
/** A round that lasts says so at this interval. */
const ROUND_NOTICE_MS = 60_000
/** A notice is printed if a busy machine has prolonged the waits by this many ms. */
const LAG_NOTICE_MS = 10_000
const EARLIEST = 'A group without offsets must start at the earliest record (auto.offset.reset).'

type RoundEnd = Partial<
  Pick<Round, 'faults' | 'note' | 'exclusion'> &
    Pick<RoundResult, 'cutOffBy'> &
    Pick<PlayedRound, 'finding' | 'isLowered'> &
    Pick<Circumstances, 'suspects'> &
    Pick<RoundResult, 'accepted'>
>

export interface Audience {
  /** Receives each round when it is over. */
  readonly onRound: (round: RoundResult) => void
  /** Receives each failure as soon as it is found. */
  readonly onFailure: (failure: RoundFailure) => void
  /** Receives advice about a slow start, and how long the test will take. */
  readonly onNotice: (text: string) => void
  /** Receives the reason for a long wait. */
  readonly onDelay: (text: string) => void
  /** Receives what begins now. */
  readonly onProgress: (text: string) => void
  /** Returns the command that repeats the finding with this id, or else the whole test. */
  readonly commandOf: Circumstances['commandOf']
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
  readonly #exits = new Exits()
  #beganMs = 0
  #hasNotedLag = false

  constructor(service: Service, audience: Audience) {
    this.#service = service
    this.#audience = audience
  }

  async run(): Promise<ServiceResult> {
    const { programs } = this.#service
    this.#audience.onProgress('Warming up without faults')
    const pace = await this.#attempt(this.#warmUp())
    this.#record(undefined, pace instanceof Finding ? { finding: pace } : {})
    if (pace instanceof Finding) return resultOf(this.#service, undefined, this.#played, this.#warnings)
    // A child that ends without any fault is part of the service's start.
    for (const { processes } of programs) processes.takeHiddenExits()
    const schedule = new Schedule(this.#service)
    await this.#playAll(schedule, pace)
    const warnings = [...this.#warnings, ...this.#exits.warnings, ...schedule.warnings]
    return resultOf(this.#service, schedule, this.#played, warnings)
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

  async #playAll(schedule: Schedule, pace: Pace): Promise<void> {
    const { test, clock } = this.#service
    const { open } = schedule
    if (test.isComplete && open.length > 0) {
      const sites = counted(new Set(open.map(({ cell }) => cell.site)).size, 'site')
      this.#audience.onNotice(
        `${counted(open.length, 'round')} at ${sites} will take about ${duration(estimateMs(open, pace, needsCommits(this.#service, pace)))}.`,
      )
    }
    let ending: RoundResult['cutOffBy']
    let count = 0
    const isTimeOver = () => count >= ROUNDS_MIN && clock.nowMs() > test.timeMs
    for (let planned = schedule.take(); planned !== undefined; planned = schedule.take()) {
      const obstacle = planned.obstacle ?? planned.late?.obstacle
      const cutOffBy = ending === 'time' && isNamed(test, planned.cell) ? undefined : ending
      if (obstacle !== undefined)
        this.#record(planned, { note: obstacle, exclusion: planned.obstacle }, ending === undefined)
      else if (cutOffBy !== undefined) this.#record(planned, { note: cutOffNotes[cutOffBy], cutOffBy }, false)
      else {
        count++
        this.#audience.onProgress(
          `Round ${count} of ${count + schedule.open.length}: ${planned.name} (${planned.cell.site})`,
        )
        const { finding, isEndJudged, isBlocked } = await this.#play(planned, pace, schedule, isTimeOver)
        if (isBlocked || (finding !== undefined && !(await this.#canGoOnAfter(finding, planned, schedule))))
          ending = 'failure'
        else if ((isEndJudged || finding !== undefined) && isTimeOver()) ending = 'time'
      }
    }
  }

  async #play(planned: PlannedRound, pace: Pace, schedule: Schedule, isTimeOver: () => boolean) {
    const service = this.#service
    const round = new Round(service, pace, planned, strike)
    let isAtEnd = false
    service.accepted.beginRound(planned.cell)
    for (const { trail } of service.programs) trail.beginRound()
    const playAndJudge = async (): Promise<boolean> => {
      await round.play()
      await Promise.all([endFaults(service), awaitReaction(service)])
      await judgeRound(service, needsCommits(service, pace))
      schedule.addLateSites(planned)
      // In the whole test, the number of inputs may have led to that site.
      if (schedule.missesSiteAfter(planned)) {
        await service.feed(LATE_INPUTS.max)
        await judgeRound(service, true)
        schedule.addLateSites(planned)
      }
      isAtEnd = this.#isBoundary(planned, schedule) || isTimeOver()
      if (!isAtEnd) return false
      await judgeEnd(service)
      return true
    }
    const parked = new Set(service.ledger.parked)
    const first = service.ledger.nextNumber
    // Another service may rightly park an input while it cannot reach the killed one.
    service.ledger.isCausedByKill = ({ number }, topic) =>
      planned.name.startsWith('kill-') &&
      planned.late === undefined &&
      number >= first &&
      planned.program.activity.topicsOf('Produce').includes(topic)
    const outcome = await this.#withNotices(planned, this.#attempt(playAndJudge()))
    const newlyParked = service.ledger.parked.filter((input) => !parked.has(input))
    if (newlyParked.length > 0 && ![planned.name, ...round.repeated].some(allowsExit)) {
      const what = `${namesOf(newlyParked)} went to the dead letters in the round ${planned.name} (${planned.cell.site})`
      this.#warnings.push(
        `${what}, which a service can survive without an error. Run it without --dead-letters to see what is missing.`,
      )
    }
    let finding = outcome instanceof Finding ? outcome : undefined
    const isStuck = this.#isAccepted(finding)
    if (isStuck) finding = undefined
    for (const program of service.programs) finding = this.#exits.judge(program, round, finding)
    let isBlocked = false
    if (finding === undefined && service.accepted.pending.size > 0) {
      const rest = await this.#withNotices(planned, this.#attempt(this.#getPastAccepted(round, schedule, isStuck)))
      finding = rest instanceof Finding && !this.#isAccepted(rest) ? rest : undefined
      isBlocked = finding === undefined && rest !== true
      // What blocks the service may end its processes again and again.
      if (!isBlocked) for (const program of service.programs) finding = this.#exits.judge(program, round, finding)
    }
    schedule.addLateSites(planned)
    const suspects = finding === undefined ? [] : suspectsOf(finding, service.ledger, this.#played, isAtEnd)
    this.#record(planned, { ...this.#endOf(round, finding), suspects, accepted: [...service.accepted.ids] })
    return { finding, isEndJudged: outcome === true, isBlocked }
  }

  /** Whether late damage must be found before the next round, because that one is judged by other rules. */
  #isBoundary({ entry, cell }: PlannedRound, { open: [next] }: Schedule): boolean {
    if (next === undefined || (next.entry !== undefined && entry === undefined)) return true
    return next.cell.site !== cell.site && [cell, next.cell].some((each) => this.#service.accepted.hasSiteOf(each))
  }

  /** Of all accepted damage, only that of a stuck service is thrown. */
  #isAccepted(finding: Finding | undefined): boolean {
    return finding?.verdict === 'stuck' && damagesIn(finding).every(this.#service.accepted.take)
  }

  /** Returns whether later rounds can be played. @throws {Finding} for any other damage */
  async #getPastAccepted({ planned }: Round, { open }: Schedule, isStuck: boolean): Promise<boolean> {
    const service = this.#service
    const { pending } = service.accepted
    if (isStuck) {
      // After odd inputs, the record that blocks the service is still there.
      const again = planned.entry === undefined ? await this.#attempt(judgeAfterRestart(service)) : 'blocked'
      if (again instanceof Finding && !this.#isAccepted(again)) throw again
      if (again !== undefined) return judgeCommitted(service).then(() => false)
    }
    // These hurt no input, so none is excused.
    pending.delete('stuck')
    pending.delete('crashed')
    return pending.size === 0 || open.length === 0 || recover(service, false)
  }

  /** Without `--strict`, a finding under odd inputs is only a warning. */
  #endOf({ planned, faults, note, exclusion }: Round, finding: Finding | undefined): RoundEnd {
    const { name, entry } = planned
    if (entry === undefined || finding === undefined || finding.verdict === 'interrupted')
      return { faults, note: note ?? exclusion, exclusion, finding }
    const isSkipped = name === 'first-deployment' && finding.verdict === 'lost'
    const advice = [...(isSkipped ? [EARLIEST] : []), `If that cannot happen to your service, add: --ignore '${entry}'`]
    if (!this.#onlyWarns(planned)) {
      const details = isSkipped ? advice : [...finding.details, ...advice]
      const explanation = {
        ...finding.explanation,
        notes: [...advice, ...(finding.explanation.notes ?? details.slice(0, -advice.length))],
      }
      return { faults, finding: Object.assign(finding, { details, explanation }) }
    }
    this.#warnings.push([`With --strict, the round ${name} would fail.`, finding.message, ...advice].join(' '))
    const lowered = `${finding.title}, which is only a warning without --strict`
    return { faults, note: lowered, exclusion: lowered, isLowered: true }
  }

  #onlyWarns({ entry }: PlannedRound): boolean {
    return entry !== undefined && !this.#service.test.isStrict
  }

  async #withNotices<T>({ name, cell }: PlannedRound, work: Promise<T>): Promise<T> {
    while (!(await endsWithin(ROUND_NOTICE_MS, work)))
      this.#audience.onDelay(
        `Still in the round ${name} (${cell.site}). The last step: ${this.#service.timeline.lastStep}.`,
      )
    return work
  }

  /** Excuses all inputs so far. A check would keep failing, and a service that stays stuck after a restart cannot be tested. */
  async #canGoOnAfter({ verdict }: Finding, planned: PlannedRound, { open }: Schedule): Promise<boolean> {
    const service = this.#service
    const goesOn = service.test.isComplete || chosenIds(service.test).length > 1 || this.#onlyWarns(planned)
    if (open.length === 0 || !goesOn) return false
    // The record that blocks the service is still there.
    if (verdict === 'stuck' && planned.entry !== undefined) return false
    if (['check-failed', 'not-tested', 'interrupted'].includes(verdict)) return false
    const outcome = await this.#attempt(recover(service, verdict === 'stuck'))
    for (const { activity } of service.programs) activity.exits = []
    service.timeline.take()
    return outcome === true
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
    { faults = [], note, finding, cutOffBy, exclusion, isLowered = false, suspects = [], accepted = [] }: RoundEnd,
    isShown = true,
  ): void {
    const { timeline, clock, ledger } = this.#service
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
      cutOffBy,
      ...(planned?.late && { after: planned.late.after }),
      ...(finding !== undefined && { verdict: finding.verdict, headline: finding.message }),
      ...(accepted.length > 0 && { accepted }),
      faults: [...faults],
      tookMs: Math.round(timeline.nowMs - this.#beganMs),
      timeline: timeline.take(),
    }
    this.#beganMs = timeline.nowMs
    if (finding && planned) explainRound(this.#service, finding, planned.cell, result.timeline)
    if (!this.#hasNotedLag && clock.lagMs > LAG_NOTICE_MS) {
      this.#hasNotedLag = true
      this.#audience.onDelay('The machine is busy, so samsa waits longer than its options say.')
    }
    // No cell can reach a site whose cause cannot be repeated beside another fault.
    const isOutOfReach = cutOffBy === undefined && planned?.late !== undefined && planned.late.cause === undefined
    const failure = failureOf({ planned, result, finding }, { suspects, commandOf: this.#audience.commandOf })
    this.#played.push({
      planned,
      result,
      finding,
      failure,
      isLowered,
      inputCount: ledger.inputs.length,
      exclusion: exclusion ?? (isOutOfReach ? note : undefined),
    })
    if (isShown) this.#audience.onRound(result)
    if (failure !== undefined) this.#audience.onFailure(failure)
  }
}
