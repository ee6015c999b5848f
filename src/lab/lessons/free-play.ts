/** A whole cluster without tasks: three controllers, three brokers, two partitions and a group. */

import { inBoth } from '../bilingual.ts'
import { groupLag, metrics } from '../metrics/table.ts'
import { memberOf, sendsOf, threeBrokers } from '../scenes/clusters.ts'
import { anyReplicaMayLead, ignoreEpochs } from '../scenes/switches.ts'
import type { Lesson } from './lesson.ts'

export const freePlay: Lesson = {
  id: 'free-play',
  title: inBoth('Free play', '자유 실험'),
  intro: inBoth(
    'A whole cluster, and no task. Click a node, a client, a batch or a message. Change any setting. Then rewind, try something else, and compare.',
    '과제 없이 클러스터 전체를 다룹니다. 노드, 클라이언트, 배치, 메시지를 클릭하고 설정을 바꿔 보세요. 되감아서 다르게 해 보고 비교하세요.',
  ),
  sceneOf: (seed) => ({
    ...threeBrokers(seed, [4, 5, 6]),
    partitions: 2,
    producers: [
      {
        name: 'shop',
        settings: { 'metadata.max.age.ms': '3000' },
        sends: sendsOf(seed, { everyMs: 400, counts: [1, 3] }),
      },
    ],
    consumers: [memberOf('billing', 'ann'), memberOf('billing', 'bob')],
    switches: [anyReplicaMayLead, ignoreEpochs],
  }),
  metrics: [
    metrics.underReplicated,
    metrics.isrShrinks,
    metrics.failedRequests,
    metrics.lost,
    metrics.duplicates,
    groupLag('billing'),
  ],
  tasks: [],
}
