/** Keeps the steps of one run for a diagnosis. Most runs pass, so their texts are searched only on demand. */

import { errorCode } from '../../../protocol/errors.ts'
import { firstError } from '../../../protocol/response-outcome.ts'
import type { OnWire } from '../../../sim/facts/facts.ts'
import { type CallVerdict, RESPOND, routeOf, type Step } from '../../../sim/faults/step.ts'
import type { FactOf } from '../../../sim/model/facts.ts'
import type { ObservedModel } from '../../../sim/programs/program.ts'
import { marksIn, STEPS_MAX, type TrailStep, textIn } from '../../judge/diagnosis/evidence.ts'
import { RefusedCommits } from '../../judge/diagnosis/refused-commits.ts'
import { StoppedConsumers } from '../../judge/diagnosis/stopped-consumers.ts'
import { siteOf, topicsIn } from '../compare/site-recorder.ts'
import type { Party, StepDetails, StepResult } from '../network/party.ts'
import type { CommittedRecords } from '../run/committed-records.ts'
import { currentOrigin, endStart, type Origin, originOfQueued } from '../sandbox/call-origins.ts'
import { offsetsIn } from '../story/process-lines.ts'

type Instance = Pick<Party, 'name' | 'process'>

export interface RunStep extends TrailStep {
  readonly origin: Origin | undefined
}

interface Noted extends Pick<Step, 'process' | 'instance' | 'name'> {
  readonly step: Step['step'] | 'receive' | 'exit'
  readonly atUs: number
  readonly origin?: Origin | undefined
  target?: string | undefined
  /** A fetch has one for each record. A commit that repeats the last has none. */
  texts?: (() => readonly string[]) | undefined
  fate?: TrailStep['fate']
  isStruck?: boolean
  isAbort?: boolean
  isUnanswered?: boolean
  arrivedUs?: number
}

/** A consumer that is stuck fetches its records again and again. */
const RECEIVED_MAX = 50

export class RunTrail {
  readonly acks = new Set<number>()
  readonly clientNames = new Set<string>()
  readonly refusedCommits = new RefusedCommits()
  /** The body of the request that a handler has just served. */
  servedText = ''
  readonly #nowUs: () => number
  readonly #noted: Noted[] = []
  readonly #stopped = new StoppedConsumers()
  /** By instance and kind: the steps that have not reached their server, and the last that has. */
  readonly #open = new Map<string, Noted[]>()
  readonly #arrived = new Map<string, Noted | undefined>()
  readonly #ofRequests = new WeakMap<object, Noted>()
  /** By group and partition. */
  readonly #committed = new Map<string, number>()

  constructor(nowUs: () => number) {
    this.#nowUs = nowUs
  }

  /** The input begins now. */
  begin(): void {
    this.#noted.length = 0
    endStart()
  }

  noteStep(step: Step, verdict: CallVerdict | undefined, { text, origin }: StepDetails = {}): void {
    const key = keyOf(step.instance, step)
    if (step.when === 'after') {
      const noted = step.name === RESPOND ? this.#arrive(key) : this.#arrived.get(key)
      if (noted !== undefined && verdict !== undefined) noted.isStruck = true
      return
    }
    const noted = this.#add({
      ...step,
      origin: origin ?? currentOrigin(),
      texts: () => [text?.() ?? step.target ?? ''],
    })
    const isRefusedAtOnce = verdict?.isRefused === true && !verdict.heldMs
    if (verdict !== undefined) Object.assign(noted, { isStruck: true, fate: isRefusedAtOnce ? 'failed' : 'dropped' })
    if (this.#noted.length < STEPS_MAX) this.#open.getOrInsert(key, []).push(noted)
  }

  noteResult(instance: string, result: StepResult): void {
    const noted = this.#arrive(keyOf(instance, { ...result, step: 'effect' }))
    const text = `${result.target} ${this.servedText}`
    if (noted !== undefined && result.failure !== undefined) noted.fate = 'failed'
    if (noted !== undefined && result.target !== undefined && this.servedText !== '') noted.texts = () => [text]
    this.servedText = ''
  }

  /** The step of this instance that has just reached its server gets no response. */
  noteLostResponse(instance: string): void {
    const noted = this.#noted.findLast((each) => each.instance === instance && each.arrivedUs === this.#nowUs())
    if (noted?.step === 'effect') noted.isUnanswered = true
  }

  noteExit({ name, process }: Instance): void {
    this.#add({ step: 'exit', instance: name, process })
    this.#stopped.noteExit(name)
    for (const key of this.#open.keys()) if (key.startsWith(`${name} `)) this.#open.delete(key)
  }

  observe(
    model: ObservedModel,
    records: CommittedRecords,
    instanceOf: (fact: Pick<OnWire, 'request'>) => Instance | undefined,
  ): void {
    const arrive = (fact: OnWire, step: Step['step'], changes: Partial<Noted>): void => {
      const noted = this.#arrive(keyOf(instanceOf(fact)?.name ?? '', { step }))
      if (noted !== undefined) this.#ofRequests.set(fact.request, Object.assign(noted, changes))
    }
    const textsOf = (partition: string, from: number, end: number) =>
      records.between(partition, from, end).map(({ key, value }) => `${textIn(key)} ${textIn(value)}`)
    const commits = (step: Step['step']) => (fact: FactOf<'OffsetCommitRequest' | 'TxnOffsetCommitRequest'>) => {
      const ranges = this.#advance(fact.body)
      arrive(fact, step, {
        texts: () => (ranges.length === 0 ? [] : [ranges.flatMap((range) => textsOf(...range)).join()]),
      })
    }
    model.listen({
      Request: (fact) => {
        const { api, body } = fact.request
        const instance = instanceOf(fact)
        if (instance === undefined) return
        this.#stopped.note(
          { who: instance.name, process: instance.process },
          api.name,
          body as Record<string, unknown>,
          this.#nowUs(),
        )
        if (api.name === 'TxnOffsetCommit') this.clientNames.add(api.name)
      },
      ApiVersionsRequest: ({ body }) => this.clientNames.add(body.clientSoftwareName),
      ProduceRequest: (fact) => {
        if (instanceOf(fact) !== undefined) this.acks.add(fact.body.acks)
        arrive(fact, 'send', { target: topicsIn(fact, model), isUnanswered: fact.body.acks !== 0 })
      },
      OffsetCommitRequest: commits('commit'),
      TxnOffsetCommitRequest: commits('send-offsets'),
      EndTxnRequest: (fact) => arrive(fact, 'end-transaction', { isAbort: !fact.body.committed }),
      Response: ({ request, body }) => {
        this.refusedCommits.note(request.api.name, body)
        const noted = this.#ofRequests.get(request)
        if (noted === undefined) return
        noted.isUnanswered = false
        if (firstError(body) !== errorCode.NONE) noted.fate = 'failed'
      },
      Fetched: (fact) => {
        const instance = instanceOf(fact)
        const range = instance && offsetsIn(fact.records)
        if (range === undefined) return
        const target = fact.replica.name
        const texts = () => textsOf(target, ...range).slice(0, RECEIVED_MAX)
        this.#add({ step: 'receive', instance: instance!.name, process: instance!.process, target, texts })
      },
    })
  }

  /** `reads` are the sites that change nothing. Only its request names the topic of a send, so one that never left gets `topic`. */
  steps(reads: ReadonlySet<string>, topic?: string): readonly RunStep[] {
    const taken = this.#noted.flatMap((noted) => {
      const { step, atUs, arrivedUs, instance: who, process, fate, isStruck, isUnanswered, texts = () => [''] } = noted
      const target =
        step === 'effect'
          ? noted.target && routeOf(noted.target)
          : (noted.target ?? (step === 'send' ? topic : undefined))
      const site =
        step === 'receive'
          ? `${process}: receive from ${target!.replace(/-\d+$/, '')}`
          : step === 'exit'
            ? `${process}: exit`
            : noted.isAbort
              ? `${process}: abort the transaction`
              : siteOf({ ...noted, step, target })
      const origin = (step === 'send' ? originOfQueued(who, target?.split(' ')[0] ?? '') : undefined) ?? noted.origin
      const common = {
        atUs,
        arrivedUs,
        who,
        process,
        site,
        kind: kindOf(noted, reads.has(site)),
        fate,
        isStruck,
        isUnanswered,
        origin,
      }
      return texts().map((text) => ({ ...common, marks: marksIn(text) }))
    })
    return [...taken, ...this.#stopped.steps(this.#nowUs()).map((step) => ({ ...step, origin: undefined }))]
  }

  #add(step: Omit<Noted, 'atUs'>): Noted {
    const noted = { ...step, atUs: this.#nowUs() }
    if (this.#noted.length < STEPS_MAX) this.#noted.push(noted)
    return noted
  }

  /** Other steps overtake one that a fault holds. */
  #arrive(key: string): Noted | undefined {
    const open = this.#open.get(key) ?? []
    const [noted] = open.splice(
      Math.max(
        0,
        open.findIndex(({ isStruck }) => !isStruck),
      ),
      1,
    )
    if (noted?.fate === 'dropped') noted.fate = undefined
    if (noted !== undefined) noted.arrivedUs = this.#nowUs()
    this.#arrived.set(key, noted)
    return noted
  }

  /** Returns the partitions and the ranges `[from, end)` that this commit is the first to cover. */
  #advance({ groupId, topics }: FactOf<'OffsetCommitRequest' | 'TxnOffsetCommitRequest'>['body']) {
    return topics.flatMap(({ name, partitions }) =>
      partitions.flatMap(({ partitionIndex, committedOffset }) => {
        const partition = `${name}-${partitionIndex}`
        const from = this.#committed.get(`${groupId} ${partition}`) ?? 0
        if (committedOffset <= from) return []
        this.#committed.set(`${groupId} ${partition}`, Number(committedOffset))
        return [[partition, from, Number(committedOffset)] as const]
      }),
    )
  }
}

function keyOf(instance: string, { step, name, target }: Pick<Step, 'step' | 'name' | 'target'>): string {
  return step === 'effect' ? `${instance} ${name} ${target}` : `${instance} ${step}`
}

function kindOf({ step, name, isAbort }: Noted, isRead: boolean): TrailStep['kind'] {
  if (isAbort) return 'abort'
  if (step === 'send' || step === 'receive' || step === 'exit') return step
  return step !== 'effect' || name === RESPOND ? 'done' : isRead ? 'read' : 'write'
}
