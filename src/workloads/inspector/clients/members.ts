/** Runs a short-lived group of samsa's consumers. They come and go, commit and rewind, and sometimes poll too late. */

import type { GroupConsumerOptions } from '../../../client/group/group-options.ts'
import { sleep } from '../../../world/sleep.ts'
import { drawConsumerOptions } from './reader.ts'
import type { ScratchTopic } from './scratch-topic.ts'

const POLL_INTERVAL_MS = 900
const classic = { sessionTimeoutMs: 1200, heartbeatIntervalMs: 300 }

export async function shareRecords(scratch: ScratchTopic): Promise<void> {
  const { dice, topic } = scratch
  const options: GroupConsumerOptions = {
    ...drawConsumerOptions(dice),
    ...(dice.oneIn(2)
      ? { protocol: 'consumer' }
      : { ...classic, assignors: [dice.pick(['range', 'cooperative-sticky'] as const)] }),
    ...(dice.oneIn(3) ? { pattern: topic } : { topics: [topic] }),
    groupId: `${topic}-readers`,
    maxPollIntervalMs: POLL_INTERVAL_MS,
    startAt: dice.mostly('earliest', ['latest']),
  }
  await Promise.all([0, dice.below(1500)].map((delayMs) => runMember(scratch, options, delayMs)))
}

async function runMember(
  { world, client, dice }: ScratchTopic,
  options: GroupConsumerOptions,
  delayMs: number,
): Promise<void> {
  await sleep(world, delayMs)
  const member = client.groupConsumer(options)
  for (let polls = 10; polls > 0; polls--) {
    const { kind } = await member.poll(400)
    if (kind === 'failed') await sleep(world, 100)
    if (dice.oneIn(12)) await sleep(world, 2 * POLL_INTERVAL_MS)
    if (dice.oneIn(3)) await member.commit()
    if (dice.oneIn(10)) await member.rewind()
  }
  // An application that leaves in a signal handler is still polling.
  await Promise.all([member.leave(), member.poll(400)])
}
