/**
 * Appends the batches of one Produce request. A few uncompressed bytes are appended at once. Every other batch is a job for the
 * world's lanes, one after the other, so a request of any size and content lets other events run, and holds one batch's memory.
 *
 * As in Kafka, the partitions are independent: if the connection closes in the middle, the earlier batches stay appended.
 */

import { errorCode } from '../../protocol/errors.ts'
import { BATCH_HEADER_BYTES, batchCompression } from '../../protocol/record-batch.ts'
import { assert } from '../../world/assert.ts'
import type { Job, JobCodecs } from '../../world/lanes.ts'
import { finished, noSteps, type Steps } from '../../world/steps.ts'
import { compressionOf } from '../config/topic-settings.ts'
import type { VerificationGuard } from '../log/producers/verifications.ts'
import type { Observer } from '../observe/observer.ts'
import type { Partition } from '../replication/partition.ts'
import { type AppendServices, appendBatch, failure, type PartitionResult, type SentBatch } from './append-batch.ts'
import type { TopicResult } from './append-request.ts'

export interface AppendsOptions {
  readonly acks: number
  /** Whose time the jobs take. */
  readonly sender: object
  readonly observer: Observer
  /** Names the request in the trace. */
  readonly request: { readonly clientId: string | null; readonly correlationId?: number | undefined }
}

/** The most that a request appends without a job. */
const DIRECT_BYTES_MAX = 64 * 1024
/** A small batch can hold millions of invalid records. Once a request has listed this many, each further batch lists one. */
const RECORD_ERRORS_MAX = 10_000

/** For a batch that is small, and neither is nor will be compressed. */
const NO_CODECS: JobCodecs = Object.freeze({ compress: unused, decompress: unused, reserve: noSteps })

export class RequestAppends {
  readonly #services: AppendServices
  readonly #options: AppendsOptions
  /** The batches that need a job, each with the result that stands in for it. */
  readonly #deferred: { readonly batch: SentBatch; readonly standIn: PartitionResult }[] = []
  #results: Map<PartitionResult, PartitionResult> | undefined
  #job: Job<PartitionResult> | undefined
  #directBytes = 0
  #recordErrors = 0

  constructor(services: AppendServices, options: AppendsOptions) {
    this.#services = services
    this.#options = options
  }

  /** Appends the batch, or returns a result that `complete` replaces. */
  add(partition: Partition, records: Uint8Array, guard?: VerificationGuard): PartitionResult {
    const batch = { partition, records, guard, acks: this.#options.acks }
    if (this.#directBytes + records.length <= DIRECT_BYTES_MAX && staysUncompressed(batch)) {
      this.#directBytes += records.length
      return finished(this.#append(NO_CODECS, batch))
    }
    const standIn = failure(partition.index, errorCode.OPERATION_NOT_ATTEMPTED)
    this.#deferred.push({ batch, standIn })
    return standIn
  }

  /** Appends the other batches. Returns the final results, or undefined if `later` will get them. */
  complete(topics: readonly TopicResult[], later: (topics: readonly TopicResult[]) => void) {
    if (this.#deferred.length === 0) return topics
    const { world, partitions } = this.#services
    const { sender, observer, request } = this.#options
    this.#results ??= new Map()
    const results = this.#results
    while (results.size < this.#deferred.length) {
      const { batch, standIn } = this.#deferred[results.size]!
      const job = world.lanes.start(sender, batch.records.length, (codecs) => this.#append(codecs, batch))
      if (job.outcome !== undefined) {
        results.set(standIn, job.outcome.result)
        continue
      }
      this.#job = job
      job.onDone = (result) => {
        results.set(standIn, result)
        if (observer.watching) {
          const { clientId, correlationId = -1 } = request
          observer.tell({ type: 'BatchValidated', partition: batch.partition.log.directory, clientId, correlationId })
        }
        const all = this.complete(topics, later)
        if (all === undefined) partitions.completeWaiting()
        else later(all)
      }
      return undefined
    }
    return topics.map(({ name, topicId, partitions: each }) => ({
      name,
      topicId,
      partitions: each.map((result) => results.get(result) ?? result),
    }))
  }

  /** Appends and reads nothing more, because the request's buffer is reused. */
  abandon(): void {
    this.#job?.cancel()
  }

  *#append(codecs: JobCodecs, batch: SentBatch): Steps<PartitionResult> {
    const result = yield* appendBatch(
      this.#services,
      codecs,
      batch,
      Math.max(1, RECORD_ERRORS_MAX - this.#recordErrors),
    )
    this.#recordErrors += result.recordErrors?.length ?? 0
    return result
  }
}

function staysUncompressed({ partition, records }: SentBatch): boolean {
  if (records.length >= BATCH_HEADER_BYTES && batchCompression(records, 0) !== 'none') return false
  return (compressionOf(partition.log.config)?.codec ?? 'none') === 'none'
}

function unused(): never {
  assert(false, 'a batch that needs a codec is a job')
}
