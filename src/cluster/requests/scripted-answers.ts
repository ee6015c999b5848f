/**
 * Responses that a test has scripted: the next matching requests get an error, a delay or a closed connection, or
 * are held.
 *
 * A request uses the oldest script that matches and is not used up. An error replaces the whole response, and is set in
 * every error field of that version (`protocol/error-answer.ts`), unless it is for one partition (`partition-error.ts`).
 * Scripts ignore the cluster's own requests, such as those that read a topic.
 */

import type { InterceptedRequest, Interception } from '../../broker/handlers/interceptor.ts'
import { handlersOf } from '../../broker/handlers/table.ts'
import { type ApiName, apis } from '../../protocol/apis.ts'
import { errorAnswer } from '../../protocol/error-answer.ts'
import { type ErrorName, errorCode } from '../../protocol/errors.ts'
import type { ProduceRequest } from '../../protocol/messages/00-produce.ts'
import type { MetadataResponseInput } from '../../protocol/messages/03-metadata.ts'
import type { Encodable, Message } from '../../protocol/schema.ts'
import { oneOf, optional, problemOf } from '../../world/checks.ts'
import { checkFields, type FieldKinds } from '../checked-fields.ts'
import { ClusterError } from '../cluster-error.ts'
import { type ClientRequests, OWN_CLIENT_ID } from './client-requests.ts'
import { isOfShareSession } from './consumer-requests.ts'
import { failsByPartition, partitionError } from './partition-error.ts'
import { filterProblem } from './request-filter.ts'
import { type Script, type ScriptedAnswer, WrittenScript } from './script.ts'
import { failedShareRequest } from './share-errors.ts'

/** The parts of a Metadata response that describe the cluster instead of its topics. */
export type ClusterFacts = Pick<MetadataResponseInput, 'brokers' | 'clusterId' | 'controllerId'>

/** The longest delay that a timer allows, in ms. */
export const DELAY_MS_MAX = 2 ** 31 - 1

const MESSAGE = 'scripted by a test'

/** The scripts of a cluster. */
export class ScriptedAnswers {
  readonly #facts: (listener: string) => ClusterFacts
  readonly #requests: ClientRequests
  #scripts: WrittenScript[] = []

  /** `facts` returns the metadata for the clients of a listener. */
  constructor(facts: (listener: string) => ClusterFacts, requests: ClientRequests) {
    this.#requests = requests
    this.#facts = facts
  }

  /** @throws {ClusterError} if the script is empty or invalid */
  add(api: ApiName, answer: ScriptedAnswer): Script {
    checkScript(api, answer)
    const script = new WrittenScript(api, answer, () => this.#requests.counts)
    this.#scripts = [...this.#scripts.filter(({ isActive }) => isActive), script]
    return script
  }

  dropAll(): void {
    for (const script of this.#scripts) script.drop()
  }

  /** The broker with this id calls this before it executes a request. */
  intercept(request: InterceptedRequest, broker: number): Interception | undefined {
    if (request.context.clientId === OWN_CLIENT_ID) return undefined
    let script: WrittenScript | undefined
    for (const each of this.#scripts) if (each.offer(request, broker, script !== undefined)) script = each
    if (script === undefined) return undefined
    const { delayMs = 0, hold } = script.answer
    return {
      ...this.#outcomeOf(script.answer, request),
      delayUs: delayMs * 1000,
      ...(hold ? { hold: script.hold } : {}),
    }
  }

  #outcomeOf(answer: ScriptedAnswer, request: InterceptedRequest): Omit<Interception, 'delayUs'> {
    const { error, closeConnection, carriedOut = false, topic, partition } = answer
    if (closeConnection) return { carriedOut, answer: 'close' }
    if (error === undefined) return { carriedOut: true, answer: undefined }
    if (topic !== undefined && partition !== undefined && failsByPartition(request)) {
      return partitionError(request, { topic, partition, carriedOut, code: errorCode[error], message: MESSAGE })
    }
    const response = this.#answerWith(error, request)
    if (!isOfShareSession(request.api.name)) return { carriedOut, answer: response }
    return {
      carriedOut: true,
      answer: response,
      body: failedShareRequest(request.body, { code: errorCode[error], carriedOut }),
    }
  }

  #answerWith(error: ErrorName, { api, context, body }: InterceptedRequest): Encodable<Message> | 'close' {
    // A request with acks=0 has no response, so Kafka reports an error by closing the connection.
    if (api.key === apis.produce.key && (body as ProduceRequest).acks === 0) return 'close'
    const answer = errorAnswer(api, context.apiVersion, body, errorCode[error], MESSAGE)
    // Without the list of brokers, the client would have nowhere to retry.
    return api.key === apis.metadata.key ? { ...answer, ...this.#facts(context.listener) } : answer
  }
}

const fields: FieldKinds<ScriptedAnswer> = {
  error: 'text',
  closeConnection: 'true or false',
  delayMs: 'a number',
  hold: 'true or false',
  carriedOut: 'true or false',
  clientId: 'text',
  topic: 'text',
  partition: 'a number',
  broker: 'a number',
  group: 'text',
  transactionalId: 'text',
  times: 'a number',
}

const servedApis = [...handlersOf('broker').values()].map(({ api }) => api.name as ApiName)

export const scriptableApi = {
  ...oneOf(...servedApis),
  expected: `an API that brokers serve to clients (${servedApis.join(', ')})`,
}

export const scriptableError = {
  ...oneOf(...(Object.keys(errorCode) as ErrorName[]).filter((name) => name !== 'NONE')),
  expected: 'the name of a Kafka error, such as NOT_LEADER_OR_FOLLOWER',
}

/**
 * Validates a script at run time, because tests in JavaScript have no types. @throws {ClusterError} if it is empty or
 * invalid
 */
export function checkScript(api: string, answer: ScriptedAnswer): void {
  checkFields(answer, 'a scripted answer', fields)
  const { error, closeConnection, delayMs, hold, times = 1, carriedOut } = answer
  const refuse = (why: string): never => {
    throw new ClusterError(`respond('${api}', …): ${why}`)
  }
  const ofNames = problemOf(scriptableApi, api, ['api']) ?? problemOf(optional(scriptableError), error, ['error'])
  if (ofNames !== undefined) refuse(ofNames.problem)
  if (error !== undefined && closeConnection) refuse('give either error or closeConnection, not both')
  if (delayMs !== undefined && !(Number.isSafeInteger(delayMs) && delayMs >= 0 && delayMs <= DELAY_MS_MAX)) {
    refuse(`delayMs must be a whole number from 0 to ${DELAY_MS_MAX}, not ${delayMs}`)
  }
  if (times !== Number.POSITIVE_INFINITY && !(Number.isSafeInteger(times) && times >= 1)) {
    refuse(`times must be a whole number of at least 1, or Infinity, not ${times}`)
  }
  const problem = filterProblem(api as ApiName, answer)
  if (problem !== undefined) refuse(problem)
  if (error !== undefined || closeConnection || hold) return
  if (delayMs === undefined) refuse('give at least one of error, closeConnection, delayMs and hold')
  if (carriedOut === false) refuse('carriedOut: false needs error or closeConnection, or hold')
}
