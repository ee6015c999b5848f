import { beforeEach, expect, it } from 'vitest'
import {
  CoordinatorQueue,
  type SendQueries,
} from '../../../../../src/broker/transactions/verification/coordinator-queue.ts'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import type { AddPartitionsToTxnResponse } from '../../../../../src/protocol/messages/24-add-partitions-to-txn.ts'

let queue: CoordinatorQueue
let sent: { readonly ids: readonly string[]; readonly respond: Parameters<SendQueries>[1] }[]
let results: [id: string, ...errors: number[]][]

beforeEach(() => {
  sent = []
  results = []
  queue = new CoordinatorQueue(({ transactions = [] }, respond) => {
    sent.push({ ids: transactions.map(({ transactionalId }) => transactionalId), respond })
  }, 1)
})

function ask(...ids: readonly string[]): void {
  const partitions = [0, 1].map((index) => ({ topic: 'orders', index }))
  for (const transactionalId of ids) {
    const done = (errors: readonly number[]) => void results.push([transactionalId, ...errors])
    queue.add({ transactionalId, producerId: 7, producerEpoch: 0, verifyOnly: true, partitions, done })
  }
}

function response(fields: Partial<AddPartitionsToTxnResponse> = {}): AddPartitionsToTxnResponse {
  return { throttleTimeMs: 0, errorCode: 0, resultsByTransaction: [], resultsByTopicV3AndBelow: [], ...fields }
}

it('sends the queries that arrive during a request together, and each id once per request', () => {
  ask('a', 'b', 'c', 'b')
  sent[0]!.respond(response())
  sent[1]!.respond(response())
  expect(sent.map(({ ids }) => ids)).toEqual([['a'], ['b', 'c'], ['b']])
})

it('does not count a partition as verified that the response leaves out', () => {
  ask('a')
  const topicResults = [{ name: 'orders', resultsByPartition: [{ partitionIndex: 1, partitionErrorCode: 0 }] }]
  sent[0]!.respond(response({ resultsByTransaction: [{ transactionalId: 'a', topicResults }] }))
  expect(results).toEqual([['a', errorCode.NETWORK_EXCEPTION, errorCode.NONE]])
})

it('gives the error of a request to each of its partitions', () => {
  ask('a')
  sent[0]!.respond(response({ errorCode: errorCode.INVALID_REQUEST }))
  expect(results).toEqual([['a', errorCode.INVALID_REQUEST, errorCode.INVALID_REQUEST]])
})

it('fails the waiting queries too if a request gets no response, and sends later ones', () => {
  ask('a', 'b')
  sent[0]!.respond(undefined)
  expect(results).toEqual(['a', 'b'].map((id) => [id, errorCode.NETWORK_EXCEPTION, errorCode.NETWORK_EXCEPTION]))
  ask('c')
  expect(sent.map(({ ids }) => ids)).toEqual([['a'], ['c']])
})

it('limits the waiting queries and the size of a request', () => {
  ask(...Array.from({ length: 10_002 }, (_, at) => `id-${at}`))
  expect(results).toEqual([['id-10001', errorCode.COORDINATOR_NOT_AVAILABLE, errorCode.COORDINATOR_NOT_AVAILABLE]])
  sent[0]!.respond(response())
  expect(sent[1]!.ids).toHaveLength(1000)
})
