/**
 * Finds requests of one transaction that a broker received during a later one. With the old transaction protocol both have
 * the same producer epoch, so the broker applies the request to the later transaction (KAFKA-17754). That is the
 * protocol's flaw and not the application's, so a failure must mention it. With KIP-890 each transaction has its own epoch.
 */

import { apiByKey, apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { ProduceRequest } from '../../../protocol/messages/00-produce.ts'
import type { AddPartitionsToTxnRequest } from '../../../protocol/messages/24-add-partitions-to-txn.ts'
import type { EndTxnRequest } from '../../../protocol/messages/26-end-txn.ts'
import { BATCH_HEADER_BYTES, readBatchHeader } from '../../../protocol/record-batch.ts'
import type { SeenRequest } from '../../../sim/facts/wire-tap.ts'
import type { Listeners } from '../../../sim/model/facts.ts'

/** The transactions that a producer has run with one epoch, as it sent them. */
interface Session {
  number: number
  hasEnded: boolean
}

export class LateRequests {
  /** By transactional id and epoch. */
  readonly #sessions = new Map<string, Session>()
  /** The requests that no broker has received yet, each with the number of its transaction. */
  readonly #sent = new Map<string, { readonly request: SeenRequest; readonly number: number }>()
  #first: SeenRequest | undefined

  /** A clause for the message of a failure. It is empty if no request was late. */
  clause(nameOf: (node: number) => string | undefined): string {
    if (this.#first === undefined) return ''
    const { api, client } = this.#first
    return `; the cause may be Kafka's old transaction protocol and not your code: a late ${api.name} request of ${nameOf(client) ?? 'a client'} reached a broker during its next transaction (KAFKA-17754), which only a client with KIP-890 prevents`
  }

  get listeners(): Listeners {
    return {
      Request: ({ request, isFromClient }) => {
        const key = isFromClient ? sessionKeyOf(request.api.key, request.body) : undefined
        if (key === undefined) return
        const session = this.#sessions.getOrInsertComputed(key, () => ({ number: 0, hasEnded: false }))
        const isEnd = request.api === apis.endTxn
        if (session.hasEnded && !isEnd) session.number++
        session.hasEnded = isEnd
        // Adding a partition to the wrong transaction changes no record.
        if (request.api === apis.addPartitionsToTxn || request.api === apis.addOffsetsToTxn) return
        const sentKey = `${request.server} ${request.api.key} ${request.correlationId} ${key}`
        this.#sent.set(sentKey, { request, number: session.number })
      },
      // Brokers recognize a late copy of a batch that they have acknowledged, so it does no harm.
      ProduceResponse: ({ request, body }) => {
        const results = body.responses.flatMap(({ partitionResponses }) => partitionResponses)
        if (results.some((result) => result.errorCode !== errorCode.NONE)) return
        for (const [sentKey, { request: other }] of this.#sent) {
          if (other.api === apis.produce && batchesOf(other) === batchesOf(request)) this.#sent.delete(sentKey)
        }
      },
      RequestStarted: ({ node, api, correlationId, request }) => {
        const key = request && sessionKeyOf(api, request.body)
        if (key === undefined) return
        const sentKey = `${node} ${api} ${correlationId} ${key}`
        const sent = this.#sent.get(sentKey)
        this.#sent.delete(sentKey)
        if (sent !== undefined && sent.number < this.#sessions.get(key)!.number) this.#first ??= sent.request
      },
    }
  }
}

/** What brokers compare to recognize the batches of a Produce request, as text. */
function batchesOf({ body }: SeenRequest): string {
  const { transactionalId, topicData } = body as ProduceRequest
  const batches = topicData.flatMap(({ name, partitionData }) =>
    partitionData.map(({ index, records }) => {
      if (!records || records.length < BATCH_HEADER_BYTES) return null
      const { producerEpoch, baseSequence, recordCount } = readBatchHeader(records, 0)
      return [name, index, producerEpoch, baseSequence, recordCount]
    }),
  )
  return JSON.stringify([transactionalId, batches])
}

/** Returns undefined if the request is not part of a transaction. */
function sessionKeyOf(apiKey: number, body: unknown): string | undefined {
  switch (apiByKey(apiKey)) {
    case apis.produce: {
      const { transactionalId, topicData } = body as ProduceRequest
      const records = topicData[0]?.partitionData[0]?.records
      if (!transactionalId || !records || records.length < BATCH_HEADER_BYTES) return undefined
      return `${readBatchHeader(records, 0).producerEpoch} ${transactionalId}`
    }
    case apis.addPartitionsToTxn: {
      const { v3AndBelowProducerEpoch, v3AndBelowTransactionalId } = body as AddPartitionsToTxnRequest
      return `${v3AndBelowProducerEpoch} ${v3AndBelowTransactionalId}`
    }
    case apis.addOffsetsToTxn:
    case apis.txnOffsetCommit:
    case apis.endTxn: {
      const { producerEpoch, transactionalId } = body as EndTxnRequest
      return `${producerEpoch} ${transactionalId}`
    }
    default:
      return undefined
  }
}
