/**
 * S9 and S5, over all replicas: whoever answers a consumer, leader or follower, shows and names nothing that is not
 * committed, and shows it as it is. A follower never takes more for committed than a leader did. Sources: KIP-392 (reading
 * from followers), KAFKA-14704 (a high watermark taken over before the log was cut), KIP-207.
 */

import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { FetchResponse } from '../../../protocol/messages/01-fetch.ts'
import type { ListOffsetsRequest, ListOffsetsResponse } from '../../../protocol/messages/02-list-offsets.ts'
import { batchBaseOffset, batchBytes, batchLastOffset } from '../../../protocol/record-batch.ts'
import { sameBatch } from '../../facts/batch.ts'
import type { SeenResponse } from '../../facts/wire-tap.ts'
import type { PartitionInvariant, PartitionJudged } from './partition-invariant.ts'
import type { ReplicatedLog } from './replicated-log.ts'

/** The timestamp by which the end of a log is asked for. */
const LATEST = -1

export function shownIsCommitted(): PartitionInvariant {
  return {
    name: 'S9 shown is committed',
    source: 'KIP-392; KAFKA-14704; KIP-207',
    onEvent(judged, { log, node, ghost }, event) {
      if (event.type !== 'HighWatermarkMoved' || ghost.role === 'leader' || event.highWatermark <= log.endOffset) return
      judged.broken(
        `${judged.nameOf(node)}, a follower of ${log.name}, has the high watermark ${event.highWatermark}, but no leader has committed more than ${log.endOffset}`,
        { partition: log.name, offset: event.highWatermark },
      )
    },
    onResponse(judged, response) {
      if (response.request.api === apis.fetch) checkFetched(judged, response)
      else if (response.request.api === apis.listOffsets) checkListed(judged, response)
    },
  }
}

function checkFetched(judged: PartitionJudged, { request, body }: SeenResponse): void {
  const { topicNames } = judged.ghostOf(request.server)
  for (const { topic, topicId, partitions } of (body as FetchResponse).responses) {
    for (const { partitionIndex, highWatermark, records } of partitions) {
      const log = judged.logAt(request.server, `${topic || topicNames.get(topicId)}-${partitionIndex}`)
      if (log === undefined) continue
      if (highWatermark > log.endOffset)
        tell(judged, log, request.server, `reported ${highWatermark} as its high watermark`)
      else if (records !== null && records.length > 0) checkRecords(judged, log, request.server, records)
    }
  }
}

function checkRecords(judged: PartitionJudged, log: ReplicatedLog, node: number, records: Uint8Array): void {
  for (let at = 0; at < records.length; at += batchBytes(records, at)) {
    const [baseOffset, lastOffset] = [batchBaseOffset(records, at), batchLastOffset(records, at)]
    if (lastOffset >= log.endOffset) return tell(judged, log, node, `showed a consumer the record at ${lastOffset}`)
    const committed = log.batchAt(baseOffset)
    // What a broker serves is what it appended (S5): that may be the very same batch.
    const appended = judged.ghostOf(node).batchAt(log.name, baseOffset)
    if (committed === undefined || committed === appended) continue
    if (sameBatch(committed.bytes, records.subarray(at, at + batchBytes(records, at)))) continue
    return judged.broken(
      `${judged.nameOf(node)} showed a consumer a record at offset ${baseOffset} of ${log.name}, but a different record is committed there, of epoch ${committed.header.leaderEpoch}`,
      { partition: log.name, offset: baseOffset },
    )
  }
}

function checkListed(judged: PartitionJudged, { request, body }: SeenResponse): void {
  const { topics: asked } = request.body as ListOffsetsRequest
  for (const { name, partitions } of (body as ListOffsetsResponse).topics) {
    for (const { partitionIndex, errorCode: code, offset } of partitions) {
      const log = judged.logAt(request.server, `${name}-${partitionIndex}`)
      const isLatest = asked
        .find((topic) => topic.name === name)
        ?.partitions.some((one) => one.partitionIndex === partitionIndex && one.timestamp === LATEST)
      if (code !== errorCode.NONE || log === undefined || isLatest !== true || offset <= log.endOffset) continue
      tell(judged, log, request.server, `reported ${offset} as its latest offset`)
    }
  }
}

function tell(judged: PartitionJudged, log: ReplicatedLog, node: number, what: string): void {
  judged.broken(
    `${judged.nameOf(node)} ${what} in ${log.name}, but only offsets below ${log.endOffset} are committed`,
    {
      partition: log.name,
      offset: log.endOffset,
    },
  )
}
