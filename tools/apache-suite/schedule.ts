/** Divides the methods among shards and jobs. */

import { Job, type JobOptions } from './job.ts'
import { parseMethod } from './releases.ts'
import type { MethodResult } from './results.ts'

/** The methods of a class may share a cluster, but a large class must not keep one job busy after all others have ended. */
const BATCH_METHODS_MAX = 12

/** Splits sorted methods into batches, each from one class. */
function batchesOf(methods: readonly string[]): string[][] {
  const batches: string[][] = []
  const classOf = (method: string) => method.split('#')[0]
  for (const method of methods) {
    const last = batches.at(-1)
    if (last !== undefined && last.length < BATCH_METHODS_MAX && classOf(last[0]!) === classOf(method))
      last.push(method)
    else batches.push([method])
  }
  return batches
}

export interface Shard {
  /** From 1 to `count`. */
  readonly index: number
  readonly count: number
}

export function methodsOfShard(methods: readonly string[], { index, count }: Shard): string[] {
  return batchesOf(methods).flatMap((batch, at) => (at % count === index - 1 ? batch : []))
}

export interface Schedule {
  readonly jobs: number
  readonly optionsOf: (version: string, jobNumber: number) => JobOptions
  readonly onResult: (result: MethodResult) => void
}

export async function runMethods(methods: readonly string[], { jobs, optionsOf, onResult }: Schedule): Promise<void> {
  const queue = batchesOf(methods)
  const nextVersion = () => queue[0] && parseMethod(queue[0][0]!).version
  const work = async (jobNumber: number): Promise<void> => {
    for (let version = nextVersion(); version !== undefined; version = nextVersion()) {
      const job = new Job(optionsOf(version, jobNumber))
      while (job.isUsable && nextVersion() === version) await job.run(queue.shift()!, onResult)
      await job.end()
    }
  }
  await Promise.all(Array.from({ length: jobs }, (_, index) => work(index + 1)))
}
