/** Reads with random options from random positions, while records are deleted under them. */

import type { StartingPoint } from '../../../client/assigned-partition.ts'
import type { ConsumerOptions } from '../../../client/options.ts'
import type { Dice } from '../dice.ts'
import type { ScratchTopic } from './scratch-topic.ts'

const POLLS = 14

export async function readRecords({ world, client, dice, partitions }: ScratchTopic): Promise<void> {
  const consumer = client.consumer(drawConsumerOptions(dice))
  const points: readonly StartingPoint[] = ['latest', 0, 2, 999, { timestampMs: world.clock.wallMs() + 100 }]
  let mustAssign = true
  for (let polls = 0; polls < POLLS; polls++) {
    if (mustAssign)
      consumer.assign(
        partitions.slice(dice.below(2)).map((one) => ({ ...one, from: dice.mostly('earliest', points, 2) })),
      )
    if (dice.oneIn(9)) await client.deleteRecords(dice.pick(partitions))
    const { kind } = await consumer.poll(dice.pick([0, 50, 300]))
    mustAssign = dice.oneIn(kind === 'failed' ? 2 : 7)
  }
  void consumer.poll(1000)
}

export function drawConsumerOptions(dice: Dice): ConsumerOptions {
  return {
    fetchMaxWaitMs: dice.pick([150, 500]),
    fetchMinBytes: dice.mostly(1, [400]),
    maxPartitionFetchBytes: dice.pick([1, 500, 100_000]),
    maxPollRecords: dice.pick([1, 3, 500]),
    maxPollBytes: dice.mostly(100_000, [150]),
    fetchSessions: !dice.oneIn(4),
    autoOffsetReset: dice.pick(['earliest', 'latest', 'error'] as const),
    isolationLevel: dice.pick(['read_committed', 'read_uncommitted'] as const),
  }
}
