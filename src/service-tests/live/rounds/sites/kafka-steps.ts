/** Turns a program's Kafka requests into steps, applies the trap to them, and learns which errors Kafka could give them. */

import type { InterceptedRequest, Interception } from '../../../../broker/handlers/interceptor.ts'
import { finishesRecords } from '../../../../cluster/requests/consumer-requests.ts'
import { canGet, causeOf, type InjectedError, possibleErrors } from '../../../../faults/possible-errors.ts'
import type { Api } from '../../../../protocol/apis.ts'
import type { ProduceRequest } from '../../../../protocol/messages/00-produce.ts'
import { BATCH_FIELD } from '../../../../protocol/record-batch.ts'
import { nativeMonotonicMs } from '../../../../real/native-timers.ts'
import { failedWith } from '../../../../sim/faults/failed-request.ts'
import type { Sites, Step, Trap } from './sites.ts'

/** A service sends these all the time. */
const STEADY_APIS = /^(Produce|Fetch|(Txn)?OffsetCommit|(ConsumerGroup)?Heartbeat|Add\w+ToTxn|EndTxn)$/
/** It may send these only when it starts. */
export const STARTING_APIS = /^(FindCoordinator|JoinGroup|SyncGroup|OffsetFetch|InitProducerId|Metadata)$/
/** The round `refuse-commit` causes these for real. */
const REAL_CHANGES = /^(member-removed|producer-fenced|producer-expired)$/

const commitSites: Readonly<Record<string, string>> = {
  OffsetCommit: 'commit offsets',
  EndTxn: 'commit the transaction',
  ShareAcknowledge: 'acknowledge',
}

export const requestsSite = (api: string): string => `${api} requests`

export class KafkaSteps {
  /** The errors that the requests of the warm-up could have got. */
  readonly errors = new Map<Api, Set<InjectedError>>()
  readonly #sites: Sites
  /** Repeats the last error of each API until the client has done what its cause requires, such as a lookup of its coordinator. */
  readonly #repeats = new Map<
    Api,
    (broker: number, request: InterceptedRequest) => Interception | 'ended' | undefined
  >()

  constructor(sites: Sites) {
    this.#sites = sites
  }

  /** `isRepeat` marks a commit of offsets that are committed already. */
  see(request: InterceptedRequest, broker: number, isRepeat: boolean): Interception | undefined {
    const api = request.api.name
    const sites = this.#sites
    if (sites.phase !== 'rounds' && (STEADY_APIS.test(api) || STARTING_APIS.test(api))) {
      const errors = this.errors.getOrInsert(request.api, new Set())
      for (const error of possibleErrors) if (fits(request, error)) errors.add(error)
    }
    for (const [failed, repeat] of this.#repeats) {
      const repeated = repeat(broker, request)
      if (repeated === 'ended') this.#repeats.delete(failed)
      else if (repeated !== undefined) return repeated
    }
    const trap =
      stepsOf(request).reduce<Trap | undefined>((found, step) => sites.see(step, isRepeat) ?? found, undefined) ??
      sites.trapAt(requestsSite(api), isRepeat, ({ error }) => error !== undefined && fits(request, error))
    if (trap === undefined) return undefined
    const { of } = trap.options
    if (of === 'refusal') return this.#refuse(request, broker, trap)
    const hold = { of, onHeld: () => trap.spring(), decision: () => trap.decision }
    // While a ShareFetch waits for records, the process could finish the work that it has acknowledged too early.
    const hurried = finishesRecords(request) && { body: { ...request.body, maxWaitMs: 0 } }
    return { carriedOut: true, answer: undefined, delayUs: 0, hold, ...hurried }
  }

  #refuse(request: InterceptedRequest, node: number, trap: Trap): Interception {
    const { error, isExecuted = false } = trap.options
    trap.spring()
    return failedWith({ error: error!, isExecuted }, request, {
      node,
      after: (ms) => (nativeMonotonicMs() + ms) * 1000,
      interceptLater: (repeat) => {
        this.#repeats.set(request.api, repeat)
      },
    })
  }
}

function stepsOf(request: InterceptedRequest): readonly Step[] {
  const { api, body } = request
  if (api.name === 'Produce')
    return request.topics().map((topic) => ({
      site: `send to ${topic}`,
      kind: 'send',
      subject: topic,
      stamp: stampOf(body as ProduceRequest),
    }))
  const isCommit = api.name === 'OffsetCommit' || (api.name === 'EndTxn' && body['committed'] === true)
  const subject = finishesRecords(request) ? 'ShareAcknowledge' : isCommit ? api.name : undefined
  return subject === undefined ? [] : [{ site: commitSites[subject]!, kind: 'commit', subject }]
}

function stampOf({ topicData }: ProduceRequest): bigint | undefined {
  const records = topicData[0]?.partitionData[0]?.records
  if (!(records instanceof Uint8Array) || records.length < BATCH_FIELD.baseTimestamp + 8) return undefined
  return new DataView(records.buffer, records.byteOffset).getBigInt64(BATCH_FIELD.baseTimestamp)
}

/** UNKNOWN_SERVER_ERROR is left to the simulator, because most clients stop at it by design. */
function fits({ api, context, body }: InterceptedRequest, error: InjectedError): boolean {
  const { change = '' } = causeOf(error, api) ?? {}
  if (error === 'UNKNOWN_SERVER_ERROR' || REAL_CHANGES.test(change)) return false
  const isEmptyFetch = api.name === 'Fetch' && (body['topics'] as readonly unknown[]).length === 0
  return (!isEmptyFetch || change === 'session-evicted') && canGet({ api, version: context.apiVersion, body }, error)
}
