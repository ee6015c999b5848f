/**
 * The process of a load generator. It runs its parent's jobs one at a time and responds with their outcomes. It exits
 * with its parent, and leaves Ctrl-C to the parent.
 */

import { createRealWorld } from '../../real/world.ts'
import { batchPool, type LoadBatch } from './batch-pool.ts'
import type { BatchShape, LoadJob, LoadOutcome } from './load-jobs.ts'
import { offerLoad } from './offered-load.ts'
import { produceInTurn } from './produce-in-turn.ts'
import { readEverything } from './read-everything.ts'

const world = createRealWorld({
  directory: 'memory',
  onHalt: (reason) => {
    throw reason
  },
})

/** The pools by batch shape. A benchmark has only a few shapes. */
const pools = new Map<string, readonly LoadBatch[]>()

process.on('SIGINT', () => undefined)
process.on('disconnect', () => process.exit())
process.on('message', (job: LoadJob) => {
  outcomeOf(job).then((outcome) => process.send?.(outcome))
})

async function outcomeOf(job: LoadJob): Promise<LoadOutcome> {
  try {
    if (job.kind === 'read') return await readEverything(world, job)
    const pool = poolOf(job.shape)
    return job.kind === 'produce' ? await produceInTurn(world, job, pool) : await offerLoad(world, job, pool)
  } catch (error) {
    return { kind: 'failed', reason: error instanceof Error ? error.message : String(error) }
  }
}

function poolOf(shape: BatchShape): readonly LoadBatch[] {
  const key = JSON.stringify(shape)
  const pool = pools.get(key) ?? batchPool(shape, world.clock.wallMs())
  pools.set(key, pool)
  return pool
}
