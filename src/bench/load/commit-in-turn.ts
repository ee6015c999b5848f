/**
 * The closed loop of transactions, through samsa's client. Each producer writes to one partition, and begins its next
 * transaction when the last has committed. Afterwards a `read_committed` consumer must find exactly the committed records.
 */

import { Client } from '../../client/client.ts'
import { readRanges } from '../../client/read-ranges.ts'
import type { TransactionalProducer } from '../../client/transactions/transactional-producer.ts'
import type { World } from '../../world/world.ts'
import { BENCH_CLIENT_ID } from '../targets/target.ts'
import { miscountText } from '../verdict/damage.ts'
import type { TransactionJob, TransactionOutcome } from './load-jobs.ts'
import { Stopwatch } from './stopwatch.ts'

const TIMEOUT_MS = 15_000

/** Runs the job. Rejects if anything fails. */
export async function commitInTurn(
  world: World,
  job: TransactionJob,
  values: readonly Uint8Array[],
): Promise<TransactionOutcome> {
  const client = new Client(world, {
    bootstrap: job.leaders,
    security: job.security ?? {},
    clientId: job.clientId ?? BENCH_CLIENT_ID,
    defaultApiTimeoutMs: TIMEOUT_MS,
    onThrottle: (pauseMs) => job.onThrottle?.(pauseMs),
  })
  const producers = job.leaders.map((_, partition) =>
    client.transactionalProducer({ transactionalId: `${job.idPrefix}-${partition}`, batchBytes: 256 * 1024 }),
  )
  let sent = 0
  const commitFor = async (ms: number, producer: TransactionalProducer, partition: number): Promise<void> => {
    const untilUs = world.clock.monotonicUs() + ms * 1_000
    do {
      const outcome = await producer.transaction((transaction) => {
        for (let record = 0; record < job.recordsEach; record++) {
          void transaction.send({ topic: job.topic, partition, value: values[sent++ % values.length]! })
        }
      })
      if (outcome.kind === 'failed') throw new Error(`a transaction failed: ${outcome.message}`)
    } while (world.clock.monotonicUs() < untilUs)
  }
  try {
    await Promise.all(producers.map((producer, partition) => commitFor(job.warmUpMs, producer, partition)))
    const before = sent
    const stopwatch = new Stopwatch(world.clock)
    await Promise.all(producers.map((producer, partition) => commitFor(job.measureMs, producer, partition)))
    const elapsed = stopwatch.stop()
    await readCommitted(client, job, sent)
    return { kind: 'committed', transactions: (sent - before) / job.recordsEach, ...elapsed }
  } finally {
    client.close()
  }
}

async function readCommitted(client: Client, { topic, leaders }: TransactionJob, committed: number): Promise<void> {
  const partitions = leaders.map((_, partition) => ({ topic, partition }))
  // The last stable offsets may still be below the last commits.
  const ends = await client.offsets(partitions, 'latest')
  if (ends.kind === 'failed') throw new Error(ends.message)
  const consumer = client.consumer({ isolationLevel: 'read_committed', fetchMaxWaitMs: 10 })
  let read = 0
  for await (const records of readRanges(consumer, ends.value, { pollMs: 20, idleMsMax: TIMEOUT_MS }))
    read += records.length
  if (read !== committed)
    throw new Error(miscountText(committed, read, `${committed} records were committed and ${read} were read`))
}
