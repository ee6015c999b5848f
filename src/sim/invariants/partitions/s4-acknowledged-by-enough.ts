/**
 * S4: what a producer is told that every replica in sync has, with acks=all, is committed, and lies in as many logs as
 * `min.insync.replicas` asks for: an election among those that are left finds it. Replicas that lost it since, within the
 * loss budget, count as having it. Sources: Kafka documentation, min.insync.replicas; KIP-966; Jepsen's Kafka of 2013.
 */

import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { ProduceRequest, ProduceResponse } from '../../../protocol/messages/00-produce.ts'
import { batchRecordCount } from '../../../protocol/record-batch.ts'
import { sameBatch } from '../../facts/batch.ts'
import type { SeenResponse } from '../../facts/wire-tap.ts'
import { factorOf } from '../../model/partitions/loss-windows.ts'
import type { PartitionInvariant, PartitionJudged } from './partition-invariant.ts'
import type { ReplicatedLog } from './replicated-log.ts'

const ACKS_ALL = -1

export function acknowledgedByEnough(): PartitionInvariant {
  return {
    name: 'S4 acknowledged by enough replicas',
    source: 'Kafka documentation, min.insync.replicas; KIP-966',
    onResponse(judged, response) {
      const { api, body } = response.request
      if (api === apis.produce && (body as ProduceRequest).acks === ACKS_ALL) checkAcknowledged(judged, response)
    },
  }
}

function checkAcknowledged(judged: PartitionJudged, { request, body }: SeenResponse): void {
  const asked = request.body as ProduceRequest
  const { topicNames } = judged.ghostOf(request.server)
  ;(body as ProduceResponse).responses.forEach(({ name, topicId, partitionResponses }, at) => {
    partitionResponses.forEach(({ index, errorCode: code, baseOffset }, partitionAt) => {
      if (code !== errorCode.NONE || baseOffset < 0) return
      const log = judged.logAt(request.server, `${name || topicNames.get(topicId)}-${index}`)
      const sent = asked.topicData[at]?.partitionData[partitionAt]?.records
      if (log === undefined || !sent) return
      checkHeld(judged, log, { node: request.server, baseOffset, endOffset: baseOffset + batchRecordCount(sent, 0) })
    })
  })
}

interface Acknowledged {
  readonly node: number
  readonly baseOffset: number
  readonly endOffset: number
}

function checkHeld(judged: PartitionJudged, log: ReplicatedLog, { node, baseOffset, endOffset }: Acknowledged): void {
  const where = { partition: log.name, offset: baseOffset }
  const said = `${judged.nameOf(node)} acknowledged offset ${baseOffset} of ${log.name} with acks=all`
  if (endOffset > log.endOffset)
    return judged.broken(`${said}, but only offsets below ${log.endOffset} are committed`, where)
  const partition = judged.state.partitions.get(log.key)
  const batch = log.batchAt(baseOffset)
  if (partition === undefined || partition.replicas.length === 1 || batch === undefined) return
  // A retry is acknowledged with its first offsets, also after retention has deleted them; replicas that joined since never had them.
  if (endOffset <= log.startOffset) return
  const holders = partition.replicas.filter((replica) => {
    const held = judged.ghostOf(replica).batchAt(log.name, baseOffset)
    return held !== undefined && (held === batch || sameBatch(held.bytes, batch.bytes))
  })
  const topic = judged.state.topics.get(partition.topicId) ?? ''
  const enough = Math.min(judged.minInSync(topic), factorOf(partition))
  if (holders.length + judged.victims(log) >= enough) return
  judged.broken(
    `${said}; min.insync.replicas requires ${enough} replicas, but only ${holders.length} have it (${holders.join(', ') || 'none'})`,
    where,
  )
}
