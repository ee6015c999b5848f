/** Typed requests over one real connection, one at a time. */

import { type Api, apis } from '../../../src/protocol/apis.ts'
import { decodeResponse, encodeRequest } from '../../../src/protocol/headers.ts'
import type { Encodable, Message } from '../../../src/protocol/schema.ts'
import type { TwinConnection } from './connection.ts'

/** @throws if there is no response. */
export async function ask<Request extends Message, Response extends Message>(
  connection: TwinConnection,
  api: Api<Request, Response>,
  version: number,
  body: Encodable<Request>,
) {
  const reply = await connection.ask(encodeRequest(api, version, 1, 'requests', body))
  if (typeof reply === 'string') throw new Error(`${api.name} ended in ${reply}`)
  return decodeResponse(api, version, reply).body
}

/** Sends the first batch to partition 0, the second to partition 1, and so on. Returns their error codes in that order. */
export async function produceTo(
  connection: TwinConnection,
  name: string,
  batches: readonly Uint8Array[],
): Promise<number[]> {
  const topicData = [{ name, partitionData: batches.map((records, index) => ({ index, records })) }]
  const { responses } = await ask(connection, apis.produce, 9, {
    transactionalId: null,
    acks: 1,
    timeoutMs: 30_000,
    topicData,
  })
  return responses[0]!.partitionResponses.toSorted((a, b) => a.index - b.index).map(({ errorCode }) => errorCode)
}
