/** The metrics that lessons show above the stage. */

import { countWhile } from '../../world/binary-search.ts'
import { type Bilingual, inBoth } from '../bilingual.ts'
import { ownersAt } from '../recording/owners.ts'
import { leadingReplica, type Picture, type Replica, recordsOf, skippedOffsets } from '../recording/picture.ts'
import { picturesAt, type RecordedScene } from '../recording/recorded-scene.ts'
import {
  duplicateRecords,
  lagOf,
  missingRecords,
  type ProducerCost,
  partitionsLedBy,
  processedRecords,
  producerCost,
  receivedBy,
  splitKeys,
  sumOverPartitions,
  totalsOf,
} from './measures.ts'

export interface Metric {
  readonly name: Bilingual
  /** The metric of Apache Kafka that an operator would watch for this. */
  readonly inKafka?: string
  readonly at: (run: RecordedScene, atUs: number) => number
  readonly isAlarming?: (value: number) => boolean
}

const isAlarming = (value: number): boolean => value > 0

function summed(count: (picture: Picture) => number): Metric['at'] {
  return (run, atUs) => sumOverPartitions(run, atUs, count)
}

function ofLeaders(count: (log: Replica) => number): Metric['at'] {
  return summed((picture) => {
    const log = leadingReplica(picture)
    return log === undefined ? 0 : count(log)
  })
}

function cost(field: keyof ProducerCost): Metric['at'] {
  return (run, atUs) => producerCost(run, atUs)[field]
}

export function groupLag(group: string): Metric {
  return { name: inBoth(`Lag of ${group}`, `${group}의 랙`), at: (run, atUs) => lagOf(run, atUs, group) }
}

export function received(client: string): Metric {
  return {
    name: inBoth(`Received by ${client}`, `${client} 수신`),
    at: (run, atUs) => receivedBy(run, atUs, client).size,
  }
}

export function leaderCount(broker: number): Metric {
  return {
    name: inBoth(`Leaders on broker ${broker}`, `브로커 ${broker}의 리더 수`),
    inKafka: 'LeaderCount',
    at: (run, atUs) => partitionsLedBy(run, atUs, broker),
  }
}

/** The two sides of the trade-off, for one producer. */
export function requestsAndWait(producer: string): readonly Metric[] {
  return [
    {
      name: inBoth(`${producer}: requests`, `${producer} 요청 수`),
      at: (run, atUs) => totalsOf(run, atUs, producer).requests,
    },
    {
      name: inBoth(`${producer}: mean wait, ms`, `${producer} 평균 대기(ms)`),
      at: (run, atUs) => totalsOf(run, atUs, producer).meanWaitMs,
    },
  ]
}

export const metrics = {
  leaderless: {
    name: inBoth('Partitions without leader', '리더 없는 파티션'),
    inKafka: 'OfflinePartitionsCount',
    at: summed(({ leader }) => (leader < 0 ? 1 : 0)),
    isAlarming,
  },
  stored: { name: inBoth('Records in the log', '로그의 레코드'), at: ofLeaders((log) => recordsOf(log).length) },
  storedKeys: {
    name: inBoth('Keys in the log', '로그의 키'),
    at: ofLeaders((log) => new Set(recordsOf(log).map(({ key }) => key)).size),
  },
  activeControllers: {
    name: inBoth('Active controller', '액티브 컨트롤러'),
    inKafka: 'ActiveControllerCount',
    at: ({ recording }, atUs) => (recording.pictureAt(atUs).controller < 0 ? 0 : 1),
    isAlarming: (value) => value === 0,
  },
  underReplicated: {
    name: inBoth('Under-replicated', '복제가 부족한 파티션'),
    inKafka: 'UnderReplicatedPartitions',
    at: summed(({ isr, replicas }) => (isr.length < replicas.size ? 1 : 0)),
    isAlarming,
  },
  isrShrinks: {
    name: inBoth('ISR shrinks', 'ISR 축소'),
    inKafka: 'IsrShrinksPerSec',
    at: summed(({ isrShrinks }) => isrShrinks),
  },
  failedRequests: {
    name: inBoth('Failed requests', '실패한 요청'),
    inKafka: 'ErrorsPerSec, request=Produce',
    at: summed(({ refusals }) => refusals),
    isAlarming,
  },
  acknowledged: {
    name: inBoth('Acknowledged', 'ack 받은 레코드'),
    at: ({ deliveries }, atUs) => countWhile(deliveries, ({ acknowledgedUs }) => acknowledgedUs <= atUs),
  },
  lost: { name: inBoth('Lost records', '유실된 레코드'), at: missingRecords, isAlarming },
  duplicates: { name: inBoth('Duplicates', '중복 레코드'), at: duplicateRecords, isAlarming },
  unflushed: {
    name: inBoth('Not flushed', '디스크 미기록'),
    at: ofLeaders(({ endOffset, flushedEnd }) => endOffset - flushedEnd),
  },
  logStart: {
    name: inBoth('Log start offset', '로그 시작 오프셋'),
    inKafka: 'LogStartOffset',
    at: ofLeaders(({ startOffset }) => startOffset),
  },
  lag: {
    name: inBoth('Consumer lag', '컨슈머 랙'),
    inKafka: 'records-lag',
    at: (run, atUs) => lagOf(run, atUs, undefined),
  },
  processed: { name: inBoth('Processed', '처리한 레코드'), at: processedRecords },
  repeated: {
    name: inBoth('Delivered again', '다시 받은 레코드'),
    at: summed(({ begun }) => begun.filter((times) => times > 1).length),
    isAlarming,
  },
  skipped: {
    name: inBoth('Skipped', '건너뛴 레코드'),
    at: summed((picture) => skippedOffsets(picture).length),
    isAlarming,
  },
  unread: {
    name: inBoth('Partitions without reader', '아무도 읽지 않는 파티션'),
    at: (run, atUs) => picturesAt(run, atUs).size - ownersAt(run.ownerships, atUs).size,
    isAlarming,
  },
  partitions: { name: inBoth('Partitions', '파티션'), inKafka: 'PartitionCount', at: summed(() => 1) },
  splitKeys: {
    name: inBoth('Keys in several partitions', '여러 파티션에 걸친 키'),
    at: (run, atUs) => splitKeys(run, atUs).length,
    isAlarming,
  },
  requestRate: {
    name: inBoth('Requests per second', '초당 요청'),
    inKafka: 'request-rate',
    at: cost('requestsPerSecond'),
  },
  recordsPerRequest: {
    name: inBoth('Records per request', '요청당 레코드'),
    inKafka: 'records-per-request-avg',
    at: cost('recordsPerRequest'),
  },
  bytesPerRecord: { name: inBoth('Wire bytes per record', '레코드당 전송 바이트'), at: cost('bytesPerRecord') },
  wait: { name: inBoth('Wait per record, ms', '레코드당 대기 시간(ms)'), at: cost('waitMs') },
} as const satisfies Readonly<Record<string, Metric>>

export const replicationMetrics: readonly Metric[] = [
  metrics.underReplicated,
  metrics.isrShrinks,
  metrics.failedRequests,
  metrics.acknowledged,
  metrics.lost,
  metrics.lag,
]
