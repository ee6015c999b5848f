/** Requests the leader's log start and end offsets, for a follower whose fetch offset is out of range. */

import { apis } from '../../protocol/apis.ts'
import { SPECIAL_TIMESTAMP } from '../../protocol/constants.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { Peers } from '../../wire/peers.ts'
import type { Address } from '../../world/network.ts'
import type { Partition } from './partition.ts'
import type { LogRange } from './rules.ts'

export interface RangeQuestion {
  readonly peers: Peers
  readonly address: Address
  readonly nodeId: number
  readonly timeoutMs: number
}

/** `done` gets the range, or undefined if the request fails. */
export function askRange(
  question: RangeQuestion,
  partition: Partition,
  done: (range: LogRange | undefined) => void,
): void {
  const { leaderEpoch } = partition
  ask(question, partition, leaderEpoch, SPECIAL_TIMESTAMP.latest, (endOffset) => {
    if (endOffset === undefined) return done(undefined)
    ask(question, partition, leaderEpoch, SPECIAL_TIMESTAMP.earliest, (startOffset) =>
      done(startOffset === undefined ? undefined : { startOffset, endOffset }),
    )
  })
}

function ask(
  { peers, address, nodeId, timeoutMs }: RangeQuestion,
  { topic, index }: Partition,
  currentLeaderEpoch: number,
  timestamp: number,
  done: (offset: number | undefined) => void,
): void {
  const body = {
    replicaId: nodeId,
    topics: [{ name: topic, partitions: [{ partitionIndex: index, currentLeaderEpoch, timestamp }] }],
  }
  peers.request(
    address,
    apis.listOffsets,
    () => body,
    timeoutMs,
    (_error, response) => {
      const listed = response?.topics[0]?.partitions[0]
      done(listed?.errorCode === errorCode.NONE ? listed.offset : undefined)
    },
  )
}
