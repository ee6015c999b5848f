/** Topics, partitions and keys: the hash of the key picks the partition, so order per key holds until partitions are added. */

import { murmur2, partitionOfKey } from '../../../client/partitioner.ts'
import { encodeUtf8 } from '../../../protocol/utf8.ts'
import { inBoth } from '../../bilingual.ts'
import { splitKeys } from '../../metrics/measures.ts'
import { metrics } from '../../metrics/table.ts'
import { picturesAt } from '../../recording/recorded-scene.ts'
import { balancedKeys, oneBroker } from '../../scenes/clusters.ts'
import { TOPIC } from '../../scenes/scene.ts'
import type { Act } from '../../script/act.ts'
import { hasDone } from '../../tasks/findings.ts'
import { type Challenge, missed, mistake, type Prediction, solved } from '../../tasks/task.ts'
import type { Lesson } from '../lesson.ts'

const PARTITIONS = 3
const GROWN = 5
const HOT_LEAD = 25

/** A key, specific to the student, that moves to another partition when partitions are added. */
function movingKey(number: number): string {
  const key = `X${number}`
  return partitionOfKey(encodeUtf8(key), PARTITIONS) === partitionOfKey(encodeUtf8(key), GROWN)
    ? movingKey(number + 1)
    : key
}

const whichPartition: Prediction = {
  kind: 'prediction',
  id: 'which-partition',
  ask: async (run) => {
    const key = movingKey((await run([])).scene.seed % 1000)
    const hash = murmur2(encodeUtf8(key)) & 0x7fffffff
    const send = (atMs: number): Act => ({ kind: 'send', who: 'shop', count: 1, key, atMs })
    const acts: readonly Act[] = [
      send(6200),
      { kind: 'partitions', who: TOPIC, count: GROWN, atMs: 8000 },
      send(12_200),
    ]
    const sent = (await run(acts)).deliveries.filter((delivery) => delivery.key === key)
    const [before, answer] = sent.map(({ partition }) => Number(partition.slice(TOPIC.length + 1))) as [number, number]
    return {
      text: inBoth(
        `The key ${key} has the hash ${hash} and goes to partition ${before}. The topic grows from 3 to 5 partitions. Where does the key go then?`,
        `키 ${key}의 해시는 ${hash}이고 ${before}번 파티션으로 갑니다. 파티션이 3개에서 5개로 늘면 이 키는 몇 번으로 갈까요?`,
      ),
      answer,
      why: inBoth(
        'The producer computes hash mod partition count. Older records stay where they are.',
        '프로듀서는 해시를 파티션 수로 나눈 나머지를 씁니다. 이전 레코드는 그 자리에 남습니다.',
      ),
      mistakes: [
        mistake(
          before,
          'Nobody remembers where a key went. The producer computes it for each record.',
          '키가 어느 파티션으로 갔는지는 어디에도 저장되지 않습니다. 프로듀서가 매번 계산합니다.',
        ),
        mistake(GROWN, 'Five partitions have the numbers 0 to 4.', '파티션 5개의 번호는 0부터 4까지입니다.'),
        ...[3, 4].map((empty) =>
          mistake(
            empty,
            'A key does not prefer an empty partition. Only its hash counts.',
            '파티션이 비어 있는지는 상관없습니다. 해시로만 정해집니다.',
          ),
        ),
      ],
      acts,
      shownAtUs: sent[1]!.acknowledgedUs,
    }
  },
}

const split: Challenge = {
  kind: 'challenge',
  id: 'split',
  goal: inBoth('Get records with the same key into two partitions.', '키가 같은 레코드가 두 파티션에 들어가게 하세요.'),
  judge: (run, { acts }) => {
    const moved = splitKeys(run, run.endUs).join(', ')
    if (moved !== '') {
      return solved(
        `These keys moved: ${moved}. Order holds only within a partition, so a consumer may now see their records out of order.`,
        `파티션이 바뀐 키는 ${moved}입니다. 순서는 파티션 안에서만 보장되므로 컨슈머가 이 키의 레코드를 뒤바뀐 순서로 받을 수 있습니다.`,
      )
    }
    if (picturesAt(run, run.endUs).size > PARTITIONS) {
      return missed(
        'No key has moved yet. The producer must refresh its metadata first: grow the topic earlier.',
        '아직 옮겨 간 키가 없습니다. 프로듀서가 메타데이터를 갱신해야 하니 더 일찍 늘리세요.',
      )
    }
    return hasDone(acts, 'partitions')
      ? missed(
          'The topic still has 3 partitions. It can grow, but never shrink.',
          '파티션은 여전히 3개입니다. 늘릴 수는 있어도 줄일 수는 없습니다.',
        )
      : missed(
          'The same key always gives the same hash. What else decides the partition?',
          '같은 키의 해시는 항상 같습니다. 파티션을 정하는 다른 요소는 무엇일까요?',
        )
  },
}

const hot: Challenge = {
  kind: 'challenge',
  id: 'hot',
  goal: inBoth(
    `Click the shop and send records until one partition has ${HOT_LEAD} more keyed records than any other at the end.`,
    `shop을 클릭해 레코드를 보내세요. 끝날 때 한 파티션의 키 있는 레코드가 다른 어느 파티션보다 ${HOT_LEAD}개 더 많아야 합니다.`,
  ),
  judge: ({ deliveries, partitions }, { acts }) => {
    if (!hasDone(acts, 'send'))
      return missed(
        'The usual keys spread evenly. Send records of your own.',
        'shop이 원래 보내는 키는 고르게 분산됩니다. 직접 레코드를 보내세요.',
      )
    if (!acts.some((act) => act.kind === 'send' && act.key !== undefined)) {
      return missed(
        'Records without a key stay on a random partition for batch.size bytes, then move on (KIP-794). Use a key.',
        '키 없는 레코드는 batch.size 바이트마다 임의의 파티션으로 옮겨 갑니다(KIP-794). 키를 붙여 보내세요.',
      )
    }
    const countOf = (name: string) =>
      deliveries.filter(({ key, partition }) => key !== undefined && partition === name).length
    const [most = 0, next = 0] = [...partitions.keys()].map(countOf).sort((one, other) => other - one)
    return most - next >= HOT_LEAD
      ? solved(
          'A hot key loads one partition, and so one consumer. More partitions do not help.',
          '핫 키의 부하는 파티션 하나와 컨슈머 하나에 몰립니다. 파티션을 늘려도 소용없습니다.',
        )
      : missed(
          `The lead is only ${most - next}. Send more, all with the same key.`,
          `차이가 ${most - next}개뿐입니다. 같은 키로 더 보내세요.`,
        )
  },
}

export const keys: Lesson = {
  id: 'keys',
  title: inBoth('Topics, partitions and keys', '토픽과 파티션'),
  concept: inBoth(
    'A topic is divided into partitions, and each partition is a log of its own. Records are in order within a partition, but not across the topic. The producer picks the partition by the hash of the key, so records with the same key stay in order.',
    '토픽은 여러 파티션으로 나뉘고, 파티션 하나가 로그 하나입니다. 순서는 파티션 안에서만 보장됩니다. 프로듀서가 키의 해시로 파티션을 정하므로, 키가 같은 레코드는 순서가 유지됩니다.',
  ),
  intro: inBoth(
    'The letter in a record is its key. The same key always flies to the same partition.',
    '레코드의 글자가 키입니다. 같은 키는 늘 같은 파티션으로 갑니다.',
  ),
  sceneOf: (seed) => {
    const scene = oneBroker(seed, { everyMs: 500, keys: balancedKeys(PARTITIONS, 2) })
    return {
      ...scene,
      partitions: PARTITIONS,
      producers: scene.producers.map((producer) => ({ ...producer, settings: { 'metadata.max.age.ms': '1000' } })),
      view: { kind: 'partitions', colourBy: 'key', offersGrowth: true },
    }
  },
  metrics: [metrics.partitions, metrics.acknowledged, metrics.splitKeys],
  tasks: [whichPartition, split, hot],
}
