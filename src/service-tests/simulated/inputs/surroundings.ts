/** What the feeder of one run can see of the service: whether it is ready, what it has committed, and which instance reads what. */

import { OFFSETS_TOPIC } from '../../../protocol/constants.ts'
import type { OnWire } from '../../../sim/facts/facts.ts'
import { CAN_BE_SIMULATED } from '../../../sim/facts/violation.ts'
import type { CallVerdict, Step } from '../../../sim/faults/step.ts'
import type { PlannedApplication } from '../../../sim/plan/plan.ts'
import { CheckFailed } from '../../../sim/programs/check-failed.ts'
import type { ObservedModel, ProgramContext } from '../../../sim/programs/program.ts'
import type { Participation } from '../limits/participation.ts'
import type { Activity } from '../run/activity.ts'
import type { CommittedRecords } from '../run/committed-records.ts'
import type { Instance } from '../run/steps.ts'
import { commitIn } from '../story/group-positions.ts'

export interface RecordPosition {
  readonly topic: string
  readonly partition: number
  readonly offset: number | undefined
}

export interface FedApplication {
  readonly participation: Participation
  readonly activity: Activity
  readonly records: CommittedRecords
  readonly listeners: { readonly firstPorts: ReadonlyMap<string, number> }
  readonly comparison: { begin(): void } | undefined
}

/** Undefined if the inputs of a plan come in overlapping rounds. */
export function paceOf({ racing, isBetweenEvents, burst }: Partial<PlannedApplication> = {}) {
  if (burst === 'at-start') return 'at-once'
  return racing !== undefined || isBetweenEvents === true || burst !== undefined ? 'serial' : undefined
}

export class Surroundings {
  /** Whether a step has triggered the fault for which serial inputs wait. */
  hasFaultBegun = false
  readonly #run: ProgramContext
  readonly #application: FedApplication
  readonly #racing: string | undefined
  /** The instance of the racing process that has last fetched each partition. */
  readonly #readers = new Map<string, string>()
  /** By partition and group. Undefined if they must be read again. */
  #offsets: Map<string, Map<string, number>> | undefined
  #hasBegun = false

  /** The fields of `application` are read only once the run has started. */
  constructor(run: ProgramContext, application: FedApplication) {
    this.#run = run
    this.#application = application
    this.#racing = run.plan.application?.racing
  }

  get nowUs(): number {
    return this.#run.nowUs()
  }

  /** For how long the service has done nothing. */
  get quietMs(): number {
    return (this.#run.nowUs() - this.#application.activity.lastUs) / 1000
  }

  /** Whether the service has paused for longer than it does during its work. One that never pauses always counts as idle. */
  get isIdle(): boolean {
    return this.quietMs >= (this.#run.plan.application?.quietMs ?? 0)
  }

  /** How many inputs the run needs, if more than usual. */
  get backlog(): number | undefined {
    return this.#run.plan.application?.backlog
  }

  get hasFaults(): boolean {
    return this.#run.plan.faults.length > 0
  }

  /** By all processes together. */
  get recordsSent(): number {
    return this.#application.participation.parts.reduce((sum, part) => sum + part.recordsSent, 0)
  }

  /** Whether a racing consumer still has only one instance at work. */
  get lacksRival(): boolean {
    const isConsumer = this.#application.participation.parts.some(
      ({ name, isConsumer }) => isConsumer && name === this.#racing,
    )
    return isConsumer && new Set(this.#readers.values()).size < 2
  }

  observe(model: ObservedModel, instanceOf: (fact: Pick<OnWire, 'request'>) => Instance | undefined): void {
    model.listen({
      BatchesCommitted: ({ log }) => {
        if (log.name.startsWith(OFFSETS_TOPIC)) this.#offsets = undefined
      },
      Fetched: (fact) => {
        const instance = instanceOf(fact)
        if (instance !== undefined && instance.process === this.#racing)
          this.#readers.set(fact.replica.name, instance.name)
      },
    })
  }

  /** Called just before the first input. */
  begin(): void {
    this.#hasBegun = true
    this.#application.comparison?.begin()
  }

  /** Offers a step to the faults. With a pace, they count from the first input, because a second instance adds steps to the start. */
  offer(step: Step): CallVerdict | undefined {
    if (paceOf(this.#run.plan.application) === undefined) return this.#run.onStep(step)
    const verdict = this.#hasBegun ? this.#run.onStep(step) : undefined
    this.hasFaultBegun ||= verdict !== undefined
    return verdict
  }

  /** Ends the run, because an input cannot be fed. */
  refuse(message: string): void {
    this.#run.fail(new CheckFailed(CAN_BE_SIMULATED, message))
  }

  isRead(topic: string): boolean {
    return this.#application.participation.parts.some(({ inputs }) => inputs.has(topic))
  }

  portOf(process: string): number | undefined {
    return this.#application.listeners.firstPorts.get(process)
  }

  /** One partition of the topic for each racing instance that reads it. */
  rivalPartitions(topic: string): readonly number[] {
    const own = [...this.#readers].flatMap(([name, instance]) => {
      const at = name.lastIndexOf('-')
      return name.slice(0, at) === topic ? [[instance, Number(name.slice(at + 1))] as const] : []
    })
    return [...new Map(own.sort(([, a], [, b]) => a - b)).values()]
  }

  /** Whether each group that reads the record has committed it. */
  isCommitted({ topic, partition, offset = Number.POSITIVE_INFINITY }: RecordPosition): boolean {
    const { records, participation } = this.#application
    if (this.#offsets === undefined) {
      this.#offsets = new Map()
      for (const commit of records.peek(OFFSETS_TOPIC, 'read_committed').flatMap(commitIn))
        this.#offsets.getOrInsert(commit.name, new Map()).set(commit.group, commit.offset)
    }
    // A group with a random name gets first offsets that nobody uses.
    const used = [...(this.#offsets.get(`${topic}-${partition}`) ?? [])].filter(
      ([group, next]) => next > 0 || participation.parts.some(({ groups }) => groups.has(group)),
    )
    return used.length > 0 && used.every(([, next]) => next > offset)
  }
}
