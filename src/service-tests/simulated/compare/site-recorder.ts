/** Records the steps and requests of a healthy run, numbered as triggers count them, and picks those at which cells strike. */

import {
  type AnyRequest,
  canGet,
  fitsProtocol,
  type InjectedError,
  possibleErrors,
} from '../../../faults/possible-errors.ts'
import { apis } from '../../../protocol/apis.ts'
import type { ProduceRequest } from '../../../protocol/messages/00-produce.ts'
import type { OnWire } from '../../../sim/facts/facts.ts'
import type { Trigger } from '../../../sim/faults/fault.ts'
import { autocommitOf, RESPOND, routeOf, type Step, stepApis } from '../../../sim/faults/step.ts'
import type { ObservedModel } from '../../../sim/programs/program.ts'
import type { EventGap } from '../inputs/feeder.ts'
import { struckApis } from '../plans/cells.ts'
import type { CountedStep } from '../plans/profile.ts'
import type { GapSite, RequestSite, StepSite, UsedDependency } from '../plans/sites.ts'
import type { Instance } from '../run/steps.ts'

interface Taken extends Omit<Step, 'target'> {
  readonly nth: number
  readonly atUs: number
  target: string | undefined
}

interface Sent {
  readonly process: string
  readonly api: RequestSite['api']
  readonly target: string | undefined
  readonly trigger: Trigger
  /** Those that it can get. */
  readonly errors: readonly InjectedError[]
  readonly atUs: number
}

export interface HealthyWork {
  /** From the first input to the last step. */
  readonly fromUs: number
  readonly toUs: number
  /** How often the same input was sent, or 0 if that is unknown. */
  readonly rounds: number
  readonly steps: readonly CountedStep[]
  isTested(process: string): boolean
  isConsumer(process: string): boolean
  hasFailed(site: string, attempt: number): boolean
}

/** One input may pass a site several times, from different lines of the code. At most this many of those are struck. */
const PASSES_MAX = 4

const stepWords = {
  send: 'send',
  commit: 'commit offsets',
  'send-offsets': 'send offsets',
  'end-transaction': 'end a transaction',
}

export class SiteRecorder {
  readonly #nowUs: () => number
  readonly #taken: Taken[] = []
  readonly #sent: Sent[] = []
  /** The processes whose consumers use the newer group protocol. */
  readonly #ofNewerProtocol = new Set<string>()
  readonly #counts = new Map<string, number>()
  /** By instance, the sends whose request has not been seen yet. */
  readonly #unnamed = new Map<string, Taken[]>()
  /** By process, when it sent its last fetch that got records. */
  readonly #fetchedUs = new Map<string, number>()
  /** The counts at the first input, if samsa feeds it. */
  #countsBefore: ReadonlyMap<string, number> | undefined

  constructor(nowUs: () => number) {
    this.#nowUs = nowUs
  }

  /** samsa begins to feed the input. */
  begin(): void {
    this.#countsBefore = new Map(this.#counts)
  }

  noteStep({ target, ...step }: Step): void {
    const nth = this.#count(`${step.when} ${kindOf(step)}`)
    const taken = {
      ...step,
      nth,
      atUs: this.#nowUs(),
      target: step.step === 'effect' ? target && routeOf(target) : target,
    }
    this.#taken.push(taken)
    if (step.step === 'send' && step.when === 'before' && target === undefined)
      this.#unnamed.getOrInsert(step.instance, []).push(taken)
  }

  observe(model: ObservedModel, instanceOf: (fact: Pick<OnWire, 'request'>) => Instance | undefined): void {
    model.listen({
      Fetched: (fact) => {
        const instance = instanceOf(fact)
        if (instance !== undefined && fact.records.length > 0) this.#fetchedUs.set(instance.process, fact.request.atUs)
      },
      Request: (fact) => {
        const { api, clientId, atUs } = fact.request
        const instance = instanceOf(fact)
        if (instance === undefined || !struckApis.includes(api)) return
        const ofAll = this.#count(api.name)
        const counted = clientId ? { client: clientId, nth: this.#count(`${api.name} ${clientId}`) } : { nth: ofAll }
        const target = topicsIn(fact, model)
        const send = target === undefined ? undefined : this.#unnamed.get(instance.name)?.shift()
        if (send !== undefined) send.target = target
        if (api === apis.consumerGroupHeartbeat) this.#ofNewerProtocol.add(instance.process)
        const protocol = this.#ofNewerProtocol.has(instance.process) ? 'consumer' : 'classic'
        const errors = possibleErrors.filter(
          (error) => canGet(fact.request as AnyRequest, error) && fitsProtocol(error, api, protocol),
        )
        this.#sent.push({
          process: instance.process,
          api,
          target,
          trigger: { on: 'request', api: api.key, ...counted },
          errors,
          atUs,
        })
      },
    })
  }

  /** In the order of their first occurrence. */
  stepSites(work: HealthyWork): readonly StepSite[] {
    const isOfWork = ({ process, atUs }: Taken | Sent) =>
      work.isTested(process) && atUs >= work.fromUs && atUs <= work.toUs
    const taken = Map.groupBy(
      this.#taken.filter((step) => work.isTested(step.process) && step.atUs >= work.fromUs),
      (step) => `${step.when} ${kindOf(step)} ${step.target}`,
    )
    const sent = Map.groupBy(
      this.#sent.filter(isOfWork),
      ({ process, api, target }) => `${process} ${api.name} ${target}`,
    )
    const counted = new Map(work.steps.map((step) => [kindOf(step), step]))
    return [...taken.values()].flatMap((occurrences) => {
      const all = occurrences.filter(isOfWork)
      const first = all[0]
      const known = first && counted.get(kindOf(first))
      if (first === undefined || known === undefined || first.when === 'after') return []
      const { step, name, process, target } = first
      const afters = taken.get(`after ${kindOf(first)} ${target}`)
      const autocommits =
        name === undefined || !known.autocommits
          ? undefined
          : taken.get(`before ${kindOf({ ...first, name: autocommitOf(name) })} ${target}`)
      const requests = step === 'effect' ? undefined : sent.get(`${process} ${stepApis[step].name} ${target}`)
      const isRepeated = work.rounds > 0 && known.access !== 'read' && (step === 'effect' || step === 'send')
      const passes = isRepeated ? Math.max(1, Math.min(PASSES_MAX, Math.round(all.length / work.rounds))) : 1
      // Of three rounds, the last two begin together, so the occurrences in the middle would be the same pass of both.
      const from = passes > 1 && work.rounds === 3 ? Math.round(all.length / 3) - passes : (all.length - passes) >> 1
      // A fault shows little at a call that is declined anyway.
      const skipped =
        passes > 1 ? 0 : all.slice(from).findIndex((_, more) => !work.hasFailed(siteOf(first), from + more))
      return Array.from({ length: passes }, (_, pass): StepSite => {
        const at = from + Math.max(0, skipped) + pass
        const nearest = <T>(some: readonly T[] | undefined) => some?.[Math.min(at, some.length - 1)]
        const after = nearest(afters)
        const autocommit = nearest(autocommits)
        return {
          site: `${siteOf(first)}${passes === 1 ? '' : ` (${pass + 1} of ${passes})`}`,
          instance: all[at]!.instance,
          target,
          before: triggerOf(all[at]!),
          first: this.#countedFromInput(all[pass]!),
          after: after && triggerOf(after),
          request: nearest(requests)?.trigger,
          autocommit: autocommit && triggerOf(autocommit),
          access: known.access,
          canBeLost: known.canBeLost,
          isRetried: known.access === undefined ? known.canBeLost && name !== RESPOND : known.isRetried === true,
          isOfConsumer: work.isConsumer(process),
        }
      })
    })
  }

  /** The last occurrence of each step in each gap. */
  gapSites(work: HealthyWork, gaps: readonly EventGap[]): readonly GapSite[] {
    const counted = new Map(work.steps.map((step) => [kindOf(step), step]))
    const taken = this.#taken.filter(
      (step) => step.when === 'before' && work.isTested(step.process) && counted.has(kindOf(step)),
    )
    return gaps.flatMap(({ fromUs, toUs }, index) => {
      const within = taken.filter(({ atUs }) => atUs >= fromUs && atUs < toUs)
      return [...new Map(within.map((step) => [siteOf(step), step]))].map(([site, step]) => ({
        site: `${site} (before event ${index + 2})`,
        instance: step.instance,
        before: this.#countedFromInput(step)!,
        access: counted.get(kindOf(step))!.access,
        isOfConsumer: work.isConsumer(step.process),
      }))
    })
  }

  /** The name of a statement begins with that of its database. */
  dependencies({ isTested }: HealthyWork, databases: readonly string[]): readonly UsedDependency[] {
    const used = this.#taken.flatMap(({ step, name = RESPOND, process }) => {
      if (step !== 'effect' || name === RESPOND || name === process || !isTested(process)) return []
      return { process, name: databases.find((database) => name.startsWith(`${database} `)) ?? name }
    })
    return [...new Map(used.map((each) => [`${each.process} ${each.name}`, each])).values()]
  }

  /** One request of each API of each process: in the middle of the work if there is one, and otherwise of its start. */
  requestSites({ fromUs, toUs, isTested }: HealthyWork): readonly RequestSite[] {
    // A consumer that stops after its last record would miss nothing.
    const endUsOf = ({ process, api }: Sent) => (api === apis.fetch ? (this.#fetchedUs.get(process) ?? toUs) : toUs)
    const sent = this.#sent.filter((each) => isTested(each.process) && each.atUs <= Math.min(toUs, endUsOf(each)))
    const middleOf = (all: readonly Sent[]): Trigger => {
      const during = all.filter(({ atUs }) => atUs >= fromUs)
      const some = during.length > 0 ? during : all
      return some[(some.length - 1) >> 1]!.trigger
    }
    return [...Map.groupBy(sent, ({ process, api }) => `${process}: ${api.name} requests`)].map(([site, all]) => {
      const errors = possibleErrors.flatMap((error) => {
        const fitting = all.filter(({ errors }) => errors.includes(error))
        return fitting.length === 0 ? [] : { error, request: middleOf(fitting) }
      })
      return { site, api: all[0]!.api, request: middleOf(all), errors }
    })
  }

  #countedFromInput(step: Taken): StepSite['first'] {
    const counts = this.#countsBefore
    return counts && triggerOf({ ...step, nth: step.nth - (counts.get(`before ${kindOf(step)}`) ?? 0) })
  }

  #count(what: string): number {
    const count = (this.#counts.get(what) ?? 0) + 1
    this.#counts.set(what, count)
    return count
  }
}

/** The topics of a Produce request, or undefined for another request. */
export function topicsIn(
  { request: { api, body } }: Pick<OnWire, 'request'>,
  { topicNames }: ObservedModel,
): string | undefined {
  if (api !== apis.produce) return undefined
  return (body as ProduceRequest).topicData
    .map(({ name, topicId }) => name || topicNames.get(topicId))
    .sort()
    .join(' and ')
}

function kindOf({ process, step, name }: Pick<Step, 'process' | 'step' | 'name'>): string {
  return `${process} ${step} ${name}`
}

function triggerOf({ step, when, name, process, nth }: Taken): StepSite['before'] {
  return { on: 'step', step, when, ...(name !== undefined && { name }), process, nth }
}

/** `billing: send to invoices`. */
export function siteOf(step: Omit<Step, 'when' | 'instance'>): string {
  return `${step.process}: ${wordsOf(step)}`
}

function wordsOf({ step, name, target }: Pick<Step, 'step' | 'name' | 'target'>): string {
  if (step !== 'effect') return target === undefined ? stepWords[step] : `${stepWords[step]} to ${target}`
  if (name === RESPOND) return RESPOND
  return target === undefined ? name! : target.replace(' ', ` ${name}`)
}
