/**
 * Records each copy of a change request on the wire, from a client to a broker or in an Envelope to a controller (KIP-590), for
 * the history checker (`workloads/history/request-copies.ts`).
 *
 * A copy can take effect until its receiver responds or its process ends. That also holds for one that was lost with its
 * connection, because the loss cannot be observed.
 */

import { apiByKey, apis } from '../../protocol/apis.ts'
import { decodeMessage } from '../../protocol/codec.ts'
import { CONFIG_RESOURCE } from '../../protocol/constants.ts'
import { decodeRequestHeader } from '../../protocol/headers.ts'
import type { OffsetCommitRequest } from '../../protocol/messages/08-offset-commit.ts'
import type { CreateTopicsRequest } from '../../protocol/messages/19-create-topics.ts'
import type { DeleteTopicsRequest } from '../../protocol/messages/20-delete-topics.ts'
import type { IncrementalAlterConfigsRequest } from '../../protocol/messages/44-incremental-alter-configs.ts'
import type { EnvelopeRequest } from '../../protocol/messages/58-envelope.ts'
import { type ChangeSubject, commitSubject, type RequestCopy } from '../../workloads/history/request-copies.ts'
import type { SeenRequest } from '../facts/wire-tap.ts'
import type { Basis } from './basis.ts'
import type { FactBus } from './fact-bus.ts'

interface Noted extends ChangeSubject {
  readonly sentUs: number
  readonly decides: RequestCopy['decides']
  doneUs: number
}

const NEVER = Number.MAX_SAFE_INTEGER

export class CopiesOnWire {
  readonly #model: Pick<Basis, 'nowUs' | 'voters'>
  readonly #noted: Noted[] = []
  /** The copies in the requests that can still take effect. */
  readonly #open = new Map<SeenRequest, readonly Noted[]>()

  constructor(model: Pick<Basis, 'nowUs' | 'voters'>, bus: FactBus) {
    this.#model = model
    bus.addPart({
      Request: ({ request }) => this.#note(request),
      Response: ({ request }) => this.#end(request),
      ProcessEnded: ({ node }) => {
        for (const request of [...this.#open.keys()]) if (request.server === node) this.#end(request)
      },
    })
  }

  /** All copies, in the order in which they were sent. */
  get copies(): readonly RequestCopy[] {
    return this.#noted
  }

  #note(request: SeenRequest): void {
    const { server, atUs, api } = request
    const isForwarded = api === apis.envelope
    const subjects = isForwarded ? subjectsInside(request.body as EnvelopeRequest) : subjectsOf(api.key, request.body)
    if (subjects.length === 0) return
    const decides = isForwarded ? 'once' : this.#model.voters.includes(server) ? 'often' : 'never'
    const noted = subjects.map((subject): Noted => ({ sentUs: atUs, ...subject, decides, doneUs: NEVER }))
    this.#noted.push(...noted)
    this.#open.set(request, noted)
  }

  #end(request: SeenRequest): void {
    const copies = this.#open.get(request)
    if (copies === undefined) return
    for (const copy of copies) copy.doneUs = this.#model.nowUs
    this.#open.delete(request)
  }
}

function subjectsInside({ requestData }: EnvelopeRequest): readonly ChangeSubject[] {
  const { apiKey, apiVersion, bodyStart } = decodeRequestHeader(requestData)
  const api = apiByKey(apiKey)
  return api === undefined ? [] : subjectsOf(apiKey, decodeMessage(api.request, apiVersion, requestData, bodyStart))
}

function subjectsOf(apiKey: number, body: unknown): readonly ChangeSubject[] {
  if (apiKey === apis.offsetCommit.key) {
    const { groupId, topics } = body as OffsetCommitRequest
    return topics.flatMap(({ name, partitions }) =>
      partitions.map(({ partitionIndex, committedOffset: offset }) =>
        commitSubject(groupId, { key: `${name}-${partitionIndex}`, offset: Number(offset) }),
      ),
    )
  }
  if (apiKey === apis.createTopics.key) {
    const { topics, validateOnly } = body as CreateTopicsRequest
    return validateOnly ? [] : topics.map(({ name }) => ({ change: 'create-topic', topic: name }))
  }
  if (apiKey === apis.deleteTopics.key) {
    const { topics, topicNames } = body as DeleteTopicsRequest
    const names = [...topics.map(({ name }) => name), ...topicNames].filter((name) => name !== null)
    return names.map((topic) => ({ change: 'delete-topic', topic }))
  }
  if (apiKey !== apis.incrementalAlterConfigs.key) return []
  const { resources } = body as IncrementalAlterConfigsRequest
  return resources.flatMap(({ resourceType, resourceName: topic, configs }) =>
    resourceType === CONFIG_RESOURCE.topic
      ? configs.map(({ name: setting, value }) => ({
          change: 'set-config' as const,
          topic,
          setting,
          text: value ?? '',
        }))
      : [],
  )
}
