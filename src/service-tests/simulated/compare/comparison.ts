/** The comparison in one run. In a healthy run it takes the outcome and the sites. In any other it judges the outcome. */

import { secrets } from '../../../real/secrets/secrets.ts'
import type { OnWire } from '../../../sim/facts/facts.ts'
import type { CheckFailed } from '../../../sim/programs/check-failed.ts'
import type { ObservedModel, ProgramContext } from '../../../sim/programs/program.ts'
import { unlessThrown } from '../../../world/caught.ts'
import type { Difference } from '../../judge/comparison/difference.ts'
import { type Comparison, compare } from '../../judge/comparison/differences.ts'
import { passedDuplicates } from '../../judge/comparison/duplicates.ts'
import { withParkingTopics } from '../../judge/comparison/excuses.ts'
import type { Expectation } from '../../judge/comparison/expectation.ts'
import { covers, stillUnjudged } from '../../judge/comparison/unjudged.ts'
import type { TrailStep } from '../../judge/diagnosis/evidence.ts'
import { damageOf, damagesOf, type Writers } from '../../judge/findings/damage.ts'
import { type HealthyRun, isStream, type Place } from '../../judge/outcome/outcome.ts'
import { ReceivedRequests } from '../../judge/outcome/received-requests.ts'
import { describeDifferences, findings } from '../../judge/report/verdict-words.ts'
import { applicationCounter } from '../application-counters.ts'
import { type RunStep, RunTrail } from '../evidence/run-trail.ts'
import type { Feeder } from '../inputs/feeder.ts'
import { FEEDER } from '../inputs/samples.ts'
import { FAILURES_MIN, type Participation } from '../limits/participation.ts'
import { NotReadable } from '../outside/databases/engine.ts'
import type { RunningDatabase } from '../outside/databases/running-database.ts'
import type { CountedStep } from '../plans/profile.ts'
import type { Sites } from '../plans/sites.ts'
import { acceptingId } from '../report/application-failure.ts'
import type { Activity } from '../run/activity.ts'
import type { CommittedRecords } from '../run/committed-records.ts'
import type { LoadedDefinition } from '../run/load-definition.ts'
import type { Instance } from '../run/steps.ts'
import { Consumers } from './consumers.ts'
import { OutcomeClock } from './outcome-clock.ts'
import { type RunOutcome, readOutcome } from './read-outcome.ts'
import { findingOf, garbageFinding, isShort, type RunState, stuck } from './run-finding.ts'
import { SiteRecorder } from './site-recorder.ts'
import { StepTallies, type Tally } from './step-tallies.ts'

/** What the healthy runs have shown. */
export interface Baseline {
  readonly expectation: Expectation
  /** Whether the groups commit all their input, and whether the consumers go on. Otherwise the opposite means nothing. */
  readonly commitsAll: boolean
  readonly keepsConsuming: boolean
  /** The sites that occur without any fault. */
  readonly knownSites: ReadonlySet<string>
  readonly sharedTopics: RunOutcome['sharedTopics']
  /** The steps of a serial run. */
  readonly steps: readonly TrailStep[]
  readonly writers: Writers
}

/** What one healthy run has shown. */
export interface Observed extends HealthyRun, Pick<Baseline, 'commitsAll' | 'keepsConsuming'> {
  readonly outcome: RunOutcome
  /** Says why the run is not healthy. */
  readonly trouble: string | undefined
  readonly tallies: readonly Tally[]
  readonly usesKafka: boolean
  /** Whether samsa has put new ids into a sample. */
  readonly hasRenamedIds: boolean
}

export interface ComparisonOptions extends Pick<RunState, 'stoppedClause'> {
  readonly run: ProgramContext
  readonly definition: LoadedDefinition
  readonly databases: readonly RunningDatabase[]
  readonly participation: Participation
  readonly activity: Activity
  readonly feeder: Feeder | undefined
  readonly instances: ReadonlyMap<string, Instance>
  /** Undefined in a healthy run. */
  readonly baseline: Baseline | undefined
  steps(): readonly CountedStep[]
}

/** A run ends only when each consumer has just been heard from. The longer it has waited for that, the more silence it accepts. */
const SILENCE_US = { min: 4_000_000, max: 45_000_000 }
/** A group that fetches one offset this often without a fault is retrying its record. */
const DELIVERIES_OF_RETRY = 5
/** More than any service tries a record before it parks it. */
const DELIVERIES_MAX = 25
/** A difference is looked at again after this time, or after a step. */
const LOOK_AGAIN_US = 5_000_000
/** A run reports at most this many warnings, and as many unjudged items. */
const REMARKS_MAX = 100

export class RunComparison {
  readonly received = new ReceivedRequests()
  readonly tallies = new StepTallies()
  readonly trail: RunTrail
  /** Set in a healthy run. */
  readonly recorder: SiteRecorder | undefined
  /** Set at the end of a healthy run, unless a table was locked. */
  observed: Observed | undefined
  /** Set once the model exists. */
  consumers!: Consumers
  readonly #options: ComparisonOptions
  readonly #clock: OutcomeClock
  #records!: CommittedRecords
  #before: readonly Place[] = []
  #begunUs = 0
  /** The ids of the entries whose damage the last comparison has found. */
  readonly #accepted = new Set<string>()
  #remarks: Pick<Comparison, 'warnings' | 'unjudged'> = { warnings: [], unjudged: [] }
  #latest: { readonly atUs: number; readonly comparison: Comparison } | undefined

  constructor(options: ComparisonOptions) {
    this.#options = options
    this.#clock = new OutcomeClock(options.run.nowUs)
    this.trail = new RunTrail(options.run.nowUs)
    this.recorder = options.baseline === undefined ? new SiteRecorder(options.run.nowUs) : undefined
  }

  /** Those of the last comparison. */
  get differences(): readonly Difference[] {
    return this.#latest?.comparison.differences ?? []
  }

  /** Whether the last comparison had to do without some inputs that a living process may still send. */
  get hasLateSender(): boolean {
    if (this.#latest?.comparison.hasUnsent !== true) return false
    return [...this.#options.instances.values()].some(
      ({ process, incarnation }) => process !== FEEDER && !this.#isTested(process) && incarnation?.isAlive,
    )
  }

  /** Whether samsa can make any number of different inputs. */
  get isRepeatable(): boolean {
    return (this.#options.feeder?.rounds ?? 0) > 1
  }

  /** The steps of the tested processes. */
  steps(): readonly RunStep[] {
    const reads = new Set(this.tallies.all.flatMap(({ site, isWrite }) => (isWrite ? [] : site)))
    const topic = this.differences.find(({ place }) => place.kind === 'topic')?.place.name
    return this.trail.steps(reads, topic).filter(({ process }) => this.#isTested(process))
  }

  observe(
    model: ObservedModel,
    records: CommittedRecords,
    instanceOf: (fact: Pick<OnWire, 'request'>) => Instance | undefined,
  ): void {
    this.#records = records
    this.consumers = new Consumers(model, instanceOf, (instance, partition, times) => {
      if (times === DELIVERIES_MAX)
        this.#refuseGarbage(`${instance} has been given it ${times} times, and ${partition} waits`)
    })
    this.recorder?.observe(model, instanceOf)
    this.trail.observe(model, records, instanceOf)
    this.begin()
  }

  /** The input begins now. It is called at the start, and again if samsa feeds the input. */
  begin(): void {
    this.#begunUs = this.#options.run.nowUs()
    this.tallies.begin()
    this.trail.begin()
    if (this.#options.feeder !== undefined) this.recorder?.begin()
    if (this.recorder !== undefined) this.#before = this.#read(true)?.places ?? this.#before
  }

  /** Returns the finding that the outcome gives so far. The faults ended `waitedUs` ago. */
  unmetGoal(waitedUs: number): CheckFailed | undefined {
    const { baseline, run, feeder, stoppedClause } = this.#options
    if (baseline === undefined) return undefined
    const comparison = this.#compare(baseline)
    if (comparison === undefined) return stuck('a table stays locked', 'a transaction still locks a table')
    const { differences } = comparison
    const [first] = differences
    const finding = findingOf({
      ...run.plan.application,
      differences,
      compared: baseline.expectation.scope.comparedNames,
      damages: damagesOf(differences, baseline.writers),
      silent: baseline.keepsConsuming ? this.#silentConsumer(waitedUs) : undefined,
      waiting: this.#waitingInput(baseline),
      hasRepeatedRequest: feeder?.requests.some(({ attempts, state }) => attempts > 1 && state === 'accepted') === true,
      stoppedClause,
    })
    // A request or a record cannot be taken back, so waiting would change nothing.
    if (finding?.invariant === findings.doubled.check && isStream(first!.place)) run.fail(finding)
    return finding ?? this.#endlessBacklog()
  }

  /** A clause for the message of a user's check that fails. Before the end of a run, only what is doubled means anything. */
  differenceClause(isAtEnd: boolean): string {
    const { baseline, run } = this.#options
    if (!isAtEnd) this.#latest = undefined
    // After garbage only losses count, and inputs that are still on their way would be blamed on it.
    if (!isAtEnd && run.plan.application?.oddInput?.kind === 'undecodable') return ''
    const all = (baseline && this.#compare(baseline)?.differences) ?? []
    const differences = all.filter(({ kind }) => isAtEnd || kind === 'doubled')
    return differences.length === 0 ? '' : `; ${describeDifferences(differences)}`
  }

  /** The run has met its goals. */
  finish(): void {
    const { baseline, run } = this.#options
    if (baseline === undefined) return this.#takeObservations()
    const { repeatedIn = [], isPartial = false, warnings = [], unjudged = [] } = this.#compare(baseline) ?? {}
    // A replay has no search, so each run also reports what the healthy runs leave unjudged.
    this.#remarks = { warnings, unjudged: [...unjudged, ...baseline.expectation.scope.unjudged] }
    const note = (clause: string) => run.covered(applicationCounter('note', clause))
    for (const topic of repeatedIn)
      note(`a record was repeated in ${topic}, which only \`expect: 'exactly-once'\` forbids`)
    if (isPartial)
      note('an input was refused, parked or sent twice, so only the items of the other inputs were compared')
  }

  /** The warnings and the unjudged items as counters, which reach a report through workers and shards. The run's secrets must be known. */
  remarkCounters(): readonly string[] {
    const shown = <T>(all: readonly T[]) => secrets.hideInData(all.slice(0, REMARKS_MAX))
    const { baseline } = this.#options
    const late = (baseline === undefined ? [] : this.newWrites(baseline)).filter(
      ({ place }) => !baseline!.expectation.options.ignore?.some((entry) => covers(entry, place)),
    )
    return [
      ...[...this.#accepted].map((id) => applicationCounter('accepted', id)),
      ...shown(late).map(({ site, place }) => applicationCounter('late', JSON.stringify({ site, place }))),
      ...shown(this.#remarks.warnings).map((clause) => applicationCounter('difference', clause)),
      ...shown(this.#remarks.unjudged).map((item) => applicationCounter('unjudged', JSON.stringify(item))),
    ]
  }

  /** The sites of a run that is not judged, even if it has failed. With 0 `rounds`, all passes of a step are one site. */
  sites(
    rounds = this.#options.feeder?.rounds ?? this.observed?.outcome.inputs.length ?? 0,
  ): Required<Pick<Sites, 'steps' | 'gaps' | 'requests' | 'dependencies'>> {
    const { activity, participation, steps, databases } = this.#options
    const work = {
      fromUs: this.#begunUs,
      toUs: activity.lastUs,
      rounds,
      steps: steps(),
      isTested: (process: string) => this.#isTested(process),
      hasFailed: (site: string, attempt: number) => this.tallies.hasFailed(site, attempt),
      isConsumer: (process: string) => participation.of(process).isConsumer,
    }
    return {
      steps: this.recorder!.stepSites(work),
      gaps: this.recorder!.gapSites(work, this.#options.feeder?.gaps ?? []),
      requests: this.recorder!.requestSites(work),
      dependencies: this.recorder!.dependencies(
        work,
        databases.map(({ key }) => key),
      ),
    }
  }

  /** The writes of this run that do not occur without faults. */
  newWrites({ knownSites }: Baseline): readonly Tally[] {
    return this.tallies.all.filter(
      ({ site, process, isWrite, hasChanged }) =>
        (hasChanged ?? isWrite) && this.#isTested(process) && !knownSites.has(site),
    )
  }

  /** The processes whose instances share their work through a group, a port or a database, so that one can do it all. */
  replicated(): readonly string[] {
    const { definition, participation, steps } = this.#options
    return Object.entries(definition.simulation.processes ?? {}).flatMap(([name, { count = 1 }]) => {
      const { isConsumer, isServer, groups } = participation.of(name)
      const shares = isConsumer
        ? groups.size > 0 && [...groups].every((group) => this.consumers.members.get(group)!.size > 1)
        : isServer || steps().some(({ process, access }) => process === name && access === 'read')
      return count > 1 && shares && this.#isTested(name) ? name : []
    })
  }

  #isTested(process: string): boolean {
    return this.#options.definition.simulation.processes?.[process]?.faults !== false
  }

  /** Ends the run at once, because a loop of crashes costs much time. Other faults may cause many deliveries too. */
  #refuseGarbage(clause: string): void {
    const { run } = this.#options
    const { oddInput } = run.plan.application ?? {}
    if (oddInput?.kind === 'undecodable') run.fail(garbageFinding(oddInput.topic, clause))
  }

  #takeObservations(): void {
    const { activity, participation } = this.#options
    const outcome = this.#read()
    if (outcome === undefined) return
    const backlog = this.consumers.backlog(this.#records, activity)
    const failing = participation.parts.find(({ failures }) => failures >= FAILURES_MIN)
    const isRetrying = backlog !== undefined && this.consumers.deliveriesMax >= DELIVERIES_OF_RETRY
    this.observed = {
      trouble:
        failing === undefined
          ? isRetrying
            ? `${backlog}, and keeps trying`
            : undefined
          : `${failing.name} keeps failing`,
      outcome,
      before: this.#before,
      hasRenamedIds: this.#options.definition.samples.some(({ lines }) => lines.some(({ ids }) => ids !== undefined)),
      tallies: this.tallies.all,
      usesKafka: participation.parts.some(
        ({ name, inputs, outputs }) => this.#isTested(name) && inputs.size + outputs.size > 0,
      ),
      commitsAll: backlog === undefined,
      keepsConsuming: this.#silentConsumer(SILENCE_US.max) === undefined,
    }
  }

  /** Only a comparison with differences is reused, so a run never passes on an old one. */
  #compare(baseline: Baseline): Comparison | undefined {
    const { run, activity } = this.#options
    const { atUs = -1, comparison: latest } = this.#latest ?? {}
    if (latest?.differences.length && atUs > activity.lastUs && run.nowUs() < atUs + LOOK_AGAIN_US) return latest
    const outcome = this.#read()
    const comparison = outcome && this.#judge(outcome, baseline)
    this.#latest = comparison && { atUs: run.nowUs(), comparison }
    return comparison
  }

  /** A service may put an input back after a fault. What then becomes of it is compared, but nothing says what that record should be. */
  #judge(outcome: RunOutcome, baseline: Baseline): Comparison {
    const { sharedTopics } = baseline
    const hasOutage = this.#options.run.plan.faults.some(({ strike }) => strike.kind === 'outage')
    const { expectation, ...parking } = withParkingTopics(baseline.expectation, hasOutage ? outcome.places : [])
    const requeued = outcome.sharedTopics.filter((topic) => !sharedTopics.includes(topic))
    const places = outcome.places.filter(({ kind, name }) => kind !== 'topic' || !requeued.includes(name))
    const oddInput = this.#options.run.plan.application?.oddInput?.kind
    // Garbage may change a total, but that is no excuse while other inputs wait behind it.
    const isBlocked = oddInput === 'undecodable' && this.#waitingInput(baseline) !== undefined
    const comparison = compare(
      expectation,
      { ...outcome, places, oddInput: isBlocked ? undefined : oddInput },
      outcome.unjudged,
    )
    const differences = isBlocked
      ? comparison.differences.filter(isShort)
      : this.#unaccepted([...comparison.differences, ...this.#passedDuplicates(comparison, expectation)], baseline)
    const unjudged = [
      ...comparison.unjudged,
      ...parking.unjudged,
      ...requeued.map((name) => ({ name, reason: 'the service writes to this input topic only after a fault' })),
    ]
    return {
      ...comparison,
      differences,
      unjudged: stillUnjudged(unjudged, expectation.options),
    }
  }

  /** After a kill between two events, no input is delivered again. Only the relay of an outbox could then repeat a record. */
  #passedDuplicates({ repeats }: Comparison, expectation: Expectation): readonly Difference[] {
    const { run, databases } = this.#options
    const { application, faults } = run.plan
    const isAfterCommit = faults.every(({ trigger }) => trigger.on === 'step' && trigger.when === 'after')
    const isClean = application?.isBetweenEvents === true && isAfterCommit && databases.length === 0
    return isClean ? passedDuplicates(repeats, expectation) : []
  }

  /** What is missing because inputs still wait is no loss, so an accepted loss does not cover it. */
  #unaccepted(differences: readonly Difference[], baseline: Baseline): readonly Difference[] {
    const { plan } = this.#options.run
    if (plan.application?.accepted === undefined) return differences
    const isWaiting = this.#waitingInput(baseline) !== undefined
    this.#accepted.clear()
    return differences.filter((difference) => {
      if (isWaiting && isShort(difference)) return true
      const id = acceptingId(damageOf(difference, baseline.writers), plan)
      if (id !== undefined) this.#accepted.add(id)
      return id === undefined
    })
  }

  #read(mayUseEffects = false): RunOutcome | undefined {
    const { definition, participation, databases, feeder, steps } = this.#options
    const hasEffects = mayUseEffects || steps().some(({ step, canBeLost }) => step === 'effect' && !canBeLost)
    const outside = hasEffects ? definition.outside : undefined
    const sources = { ...definition, participation, databases, records: this.#records, received: this.received }
    return unlessThrown(NotReadable, () => readOutcome({ ...sources, feeder, outside, clock: this.#clock }))
  }

  /** The outcome is complete if the work is idempotent, although the group would never get to any later record. */
  #endlessBacklog(): CheckFailed | undefined {
    const { run, feeder } = this.#options
    const { deliveriesMax } = this.consumers
    if (run.plan.application?.backlog === undefined || deliveriesMax < DELIVERIES_OF_RETRY || feeder!.isAllHandled)
      return undefined
    const observed = `a backlog is never committed, and the same records have come ${deliveriesMax} times`
    return stuck('a group does not advance', observed, 'send heartbeats during a batch, or take smaller batches')
  }

  #silentConsumer(waitedUs: number): string | undefined {
    const silenceUs = Math.max(SILENCE_US.min, Math.min(SILENCE_US.max, waitedUs / 2))
    return this.consumers.silentSince(this.#options.run.nowUs() - silenceUs)
  }

  #waitingInput({ commitsAll }: Baseline): RunState['waiting'] {
    const { feeder, activity } = this.#options
    const backlog = commitsAll ? this.consumers.backlog(this.#records, activity) : undefined
    if (backlog !== undefined) return { about: 'a group does not advance', clause: backlog }
    const open = feeder?.requests.find(({ state }) => state === 'open')
    const response = open?.status === undefined ? 'no response' : `status ${open.status}`
    return (
      open && {
        about: 'a request keeps failing',
        clause: `${open.route.method} ${open.route.path} still gets ${response} after ${open.attempts} attempts`,
      }
    )
  }
}
