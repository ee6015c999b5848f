/**
 * Remembers what leaders of replicated partitions acknowledged alone (acks=1), and says in the end which of it the partition
 * went on without. That happens only where another epoch began since; whatever else is missing has no excuse.
 */

import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { ProduceRequest, ProduceResponse } from '../../../protocol/messages/00-produce.ts'
import { decompressBatch } from '../../../protocol/record-batch-compression.ts'
import { decodeRecords } from '../../../protocol/records.ts'
import { decodeContent } from '../../../workloads/actor/record-content.ts'
import type { ForsakenRecord } from '../../../workloads/checker/forsaken-records.ts'
import { CompressionError } from '../../../world/codecs.ts'
import { simCodecs } from '../../devices/sim-codecs.ts'
import { sameBatch } from '../../facts/batch.ts'
import type { SeenResponse } from '../../facts/wire-tap.ts'
import type { ClusterState } from '../../model/metadata/cluster-state.ts'
import type { GhostBatch } from '../ghost.ts'
import type { PartitionJudged } from './partition-invariant.ts'
import type { ReplicatedLog } from './replicated-log.ts'

const ACKS_LEADER = 1

interface Acknowledged {
  readonly log: ReplicatedLog
  readonly batch: GhostBatch
}

export class AcknowledgedAlone {
  readonly #known: Acknowledged[] = []

  onResponse(judged: Pick<PartitionJudged, 'state' | 'ghostOf' | 'logAt'>, { request, body }: SeenResponse): void {
    if (request.api !== apis.produce || (request.body as ProduceRequest).acks !== ACKS_LEADER) return
    const ghost = judged.ghostOf(request.server)
    for (const { name, topicId, partitionResponses } of (body as ProduceResponse).responses) {
      for (const { index, errorCode: code, baseOffset } of partitionResponses) {
        const partition = `${name || ghost.topicNames.get(topicId)}-${index}`
        const log = code === errorCode.NONE ? judged.logAt(request.server, partition) : undefined
        const replicas = log === undefined ? undefined : judged.state.partitions.get(log.key)?.replicas
        const batch = replicas === undefined || replicas.length === 1 ? undefined : ghost.batchAt(partition, baseOffset)
        if (log !== undefined && batch !== undefined) this.#known.push({ log, batch })
      }
    }
  }

  /** What the logs went on without. */
  forsaken({ partitions }: ClusterState): readonly ForsakenRecord[] {
    return this.#known.flatMap(({ log, batch }) => {
      const { baseOffset, leaderEpoch, timestampType } = batch.header
      const kept = log.batchAt(baseOffset)
      if (kept !== undefined && (kept === batch || sameBatch(kept.bytes, batch.bytes))) return []
      if ((partitions.get(log.key)?.leaderEpoch ?? leaderEpoch) <= leaderEpoch) return []
      const plain = decompressBatch(batch.bytes, 0, simCodecs)
      if (plain instanceof CompressionError) return []
      return decodeRecords(plain, 0).map(({ offset, key, value, timestamp: timestampMs }) => ({
        key: log.name,
        offset,
        value: decodeContent({ key, value, timestampMs, timestampType }),
      }))
    })
  }
}
