/**
 * Chooses the compression codecs of a plan's producers and topics.
 *
 * Half of the producers do not compress, and most topics keep the producer's codec. The others use every codec, so that
 * one partition has batches of all kinds and the broker recompresses some.
 */

import type { Compression } from '../../protocol/record-batch.ts'
import type { Choose } from '../workload.ts'

const ofProducers: readonly Compression[] = ['none', 'none', 'none', 'none', 'gzip', 'snappy', 'lz4', 'zstd']
const ofTopics = ['producer', 'producer', 'producer', 'uncompressed', 'gzip', 'snappy', 'lz4', 'zstd']

/** The codec of the producer with this ordinal; empty if it does not compress. */
export function chooseCompression(choose: Choose, ordinal: number): { readonly compression?: Compression } {
  const compression = ofProducers[choose('producer-compression', ordinal, ofProducers.length)]!
  return compression === 'none' ? {} : { compression }
}

/** The `compression.type` of the topic with this ordinal; empty if it keeps the producer's codec. */
export function chooseTopicCompression(choose: Choose, ordinal: number): Readonly<Record<string, string>> {
  const type = ofTopics[choose('topic-compression', ordinal, ofTopics.length)]!
  return type === 'producer' ? {} : { 'compression.type': type }
}
