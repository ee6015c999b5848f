/**
 * Responses that a test has scripted: the next matching requests get an error, a delay or a closed connection, or
 * are held.
 *
 * A request uses the oldest script that matches, is not used up and draws it, and every slowdown (`slowdown.ts`). An error replaces the whole response, and is set in
 * every error field of that version (`protocol/error-answer.ts`), unless it is for one partition (`partition-error.ts`).
 * Scripts ignore the cluster's own requests, such as those that read a topic.
 */

import type { InterceptedRequest, Interception } from '../../broker/handlers/interceptor.ts'
import { type ApiName, apis } from '../../protocol/apis.ts'
import { errorAnswer } from '../../protocol/error-answer.ts'
import { type ErrorName, errorCode } from '../../protocol/errors.ts'
import type { MetadataResponseInput } from '../../protocol/messages/03-metadata.ts'
import type { Encodable, Message } from '../../protocol/schema.ts'
import { checkScript, checkSlowdown } from './check-script.ts'
import { type ClientRequests, expectsResponse, OWN_CLIENT_ID } from './client-requests.ts'
import { isOfShareSession } from './consumer-requests.ts'
import { failsByPartition, partitionError } from './partition-error.ts'
import { type ApiChoice, type Script, type ScriptedAnswer, WrittenScript } from './script.ts'
import { failedShareRequest } from './share-errors.ts'
import { type Slowdown, WrittenSlowdown, withSlowdowns } from './slowdown.ts'

/** The parts of a Metadata response that describe the cluster instead of its topics. */
export type ClusterFacts = Pick<MetadataResponseInput, 'brokers' | 'clusterId' | 'controllerId'>

const MESSAGE = 'scripted by a test'

/** The scripts of a cluster. */
export class ScriptedAnswers {
  readonly #facts: (listener: string) => ClusterFacts
  readonly #requests: ClientRequests
  #scripts: WrittenScript[] = []
  #slowdowns: WrittenSlowdown[] = []

  /** `facts` returns the metadata for the clients of a listener. */
  constructor(facts: (listener: string) => ClusterFacts, requests: ClientRequests) {
    this.#requests = requests
    this.#facts = facts
  }

  /** @throws {ClusterError} if the script is empty or invalid */
  add(api: ApiChoice, answer: ScriptedAnswer): Script {
    checkScript(api, answer)
    const script = new WrittenScript('respond', api, answer, () => this.#requests.counts)
    this.#scripts = [...this.#scripts.filter(({ isActive }) => isActive), script]
    return script
  }

  /** @throws {ClusterError} if the slowdown is empty or invalid */
  addSlowdown(api: ApiChoice, slowdown: Slowdown): Script {
    checkSlowdown(api, slowdown)
    const script = new WrittenSlowdown(api, slowdown, () => this.#requests.counts)
    this.#slowdowns = [...this.#slowdowns.filter(({ isActive }) => isActive), script]
    return script
  }

  dropAll(): void {
    for (const script of [...this.#scripts, ...this.#slowdowns]) script.drop()
  }

  /** The broker with this id calls this before it executes a request. */
  intercept(request: InterceptedRequest, broker: number): Interception | undefined {
    if (request.context.clientId === OWN_CLIENT_ID) return undefined
    return withSlowdowns(this.#slowdowns, request, broker, this.#scripted(request, broker))
  }

  #scripted(request: InterceptedRequest, broker: number): Interception | undefined {
    let script: WrittenScript | undefined
    for (const each of this.#scripts) if (each.offer(request, broker, script !== undefined)) script = each
    if (script === undefined) return undefined
    return {
      ...this.#outcomeOf(script.answer, request),
      delayUs: script.drawDelayUs(),
      ...(script.answer.hold ? { hold: script.holdOf(request.api.name as ApiName) } : {}),
    }
  }

  #outcomeOf(answer: ScriptedAnswer, request: InterceptedRequest): Omit<Interception, 'delayUs'> {
    const { error, closeConnection, resetConnection = false, carriedOut = false, topic, partition } = answer
    if (closeConnection || resetConnection) return { carriedOut, answer: 'close', isReset: resetConnection }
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

  #answerWith(error: ErrorName, request: InterceptedRequest): Encodable<Message> | 'close' {
    const { api, context, body } = request
    // A request with acks=0 has no response, so Kafka reports an error by closing the connection.
    if (!expectsResponse(request)) return 'close'
    const answer = errorAnswer(api, context.apiVersion, body, errorCode[error], MESSAGE)
    // Without the list of brokers, the client would have nowhere to retry.
    return api.key === apis.metadata.key ? { ...answer, ...this.#facts(context.listener) } : answer
  }
}
