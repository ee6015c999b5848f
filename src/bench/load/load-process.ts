/**
 * The process of a load generator. It runs its parent's jobs one at a time and responds with their outcomes. It exits
 * with its parent, and leaves Ctrl-C to the parent.
 */

import { serveParent } from '../../real/processes/serve-parent.ts'
import { createRealWorld } from '../../real/world.ts'
import { messageOf } from '../../world/message-of.ts'
import { offerAsClient } from '../advice/client-load.ts'
import { damageIn } from '../verdict/damage.ts'
import { ThrottledTime } from '../verdict/throttled-time.ts'
import { auditTopic } from './audit-topic.ts'
import { batchPool, exampleValues, type LoadBatch } from './batch-pool.ts'
import { measureCodec } from './codec-cost.ts'
import { commitInTurn } from './commit-in-turn.ts'
import type { BatchShape, LoadJob, LoadOutcome, LoadResponse } from './load-jobs.ts'
import { offerLoad } from './offered-load.ts'
import { produceInTurn } from './produce-in-turn.ts'
import { readEverything } from './read-everything.ts'

const world = createRealWorld({
  directory: 'memory',
  onHalt: (reason) => {
    throw reason
  },
})

/** The pools by batch shape, and the generated values by size. A benchmark has only a few of each. */
const pools = new Map<string, readonly LoadBatch[]>()
const examples = new Map<number, readonly Uint8Array[]>()
let payload: readonly Uint8Array[] | undefined

const functions = {
  usePayload(values: readonly Uint8Array[]): void {
    payload = values
  },
  run: responseTo,
}
export type LoadFunctions = typeof functions

process.on('SIGINT', () => undefined)
serveParent(functions)

async function responseTo(job: LoadJob): Promise<LoadResponse> {
  const throttled = new ThrottledTime()
  const outcome = await outcomeOf(job.kind === 'codec' ? job : { onThrottle: throttled.onThrottle, ...job })
  const throttledMs = throttled.ms
  if (outcome.kind !== 'failed' || throttledMs === 0) return { throttledMs, ...outcome }
  // A throttled reader gets empty responses, so the records that it gave up on need not be lost.
  const harm = damageIn(outcome.reason)
  const reason = harm?.damage === 'lost' ? harm.text : outcome.reason
  return { throttledMs, kind: 'failed', reason: `${reason}; a quota throttled it` }
}

async function outcomeOf(job: LoadJob): Promise<LoadOutcome> {
  try {
    switch (job.kind) {
      case 'produce':
        return await produceInTurn(world, job, poolOf(job.shape))
      case 'offered load':
        return await offerLoad(world, job, poolOf(job.shape))
      case 'client load':
        return await offerAsClient(world, job, valuesOf(job.recordBytes))
      case 'read':
        return await readEverything(world, job)
      case 'audit':
        return await auditTopic(world, job, valuesOf(job.recordBytes))
      case 'transactions':
        return await commitInTurn(world, job, valuesOf(job.recordBytes))
      case 'codec':
        return measureCodec(job, poolOf({ ...job.shape, codec: 'none' }), poolOf(job.shape))
    }
  } catch (error) {
    return { kind: 'failed', reason: messageOf(error) }
  }
}

function poolOf(shape: BatchShape): readonly LoadBatch[] {
  const key = [shape.codec, shape.recordBytes, shape.batchBytes].join()
  return pools.getOrInsertComputed(key, () => batchPool(shape, valuesOf(shape.recordBytes), world.clock.wallMs()))
}

function valuesOf(recordBytes: number): readonly Uint8Array[] {
  if (payload !== undefined) return payload
  return examples.getOrInsertComputed(recordBytes, () => exampleValues(recordBytes))
}
