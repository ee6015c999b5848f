/**
 * How far a group of any type has come. For a share group, the first offset that is neither acknowledged nor archived
 * counts as committed. Its stored start offset trails that, so the states of the records are read too.
 */

import { type SharePartitionKey, shareStateId } from '../../broker/coordinator/share-state-client.ts'
import { LOADED_STATES } from '../../broker/queues/stored-state.ts'
import { Client } from '../../client/client.ts'
import { CoordinatorCalls } from '../../client/coordinator-calls.ts'
import type { GroupListing } from '../../client/group/group-admin.ts'
import { failureOfCode, type Outcome } from '../../client/outcomes.ts'
import type { Services } from '../../client/services.ts'
import type { EndOffset } from '../../client/topic-partition.ts'
import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { Decoded } from '../../protocol/schema.ts'

type Response = Decoded<typeof apis.readShareGroupState.response>

/** Offsets of open transactions do not count. */
export async function groupOffsets(
  client: Client,
  { groupId, type }: GroupListing,
): Promise<Outcome<readonly EndOffset[]>> {
  if (type !== 'share') return client.committedOffsets(groupId, { requireStable: false })
  const starts = await client.shareGroupOffsets(groupId)
  if (starts.kind === 'failed') return starts
  const services = Client.openServices(client)
  try {
    const value: EndOffset[] = []
    for (const { topic, topicId, partition, leaderEpoch } of starts.value) {
      const first = await firstUnfinished(services, { groupId, topicId, partition }, leaderEpoch)
      if (first.kind === 'failed') return first
      value.push({ topic, partition, offset: first.value })
    }
    return { kind: 'ok', value }
  } finally {
    services.connections.close()
  }
}

/** A read with the stored leader epoch changes nothing. */
function firstUnfinished(services: Services, key: SharePartitionKey, leaderEpoch: number): Promise<Outcome<number>> {
  const { groupId, topicId, partition } = key
  const stateOf = ({ results }: Response) => results[0]!.partitions[0]!
  const call = {
    api: apis.readShareGroupState,
    body: { groupId, topics: [{ topicId, partitions: [{ partition, leaderEpoch }] }] },
    codesOf: (response: Response) => [stateOf(response).errorCode],
  }
  return new CoordinatorCalls(services, shareStateId(key), 'share').ask(call, (response) => {
    const { errorCode: code, errorMessage, startOffset, stateBatches } = stateOf(response)
    if (code !== errorCode.NONE) return failureOfCode(code, `reading the state of the group ${groupId}`, errorMessage)
    let value = startOffset
    for (const { firstOffset, lastOffset, deliveryState } of stateBatches)
      if (firstOffset === value && LOADED_STATES[deliveryState] !== 'available') value = lastOffset + 1
    return { kind: 'ok', value }
  })
}
