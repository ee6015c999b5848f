/** A whole cluster without tasks: three controllers, three brokers, two partitions and a group. */

import { inBoth } from '../bilingual.ts'
import { groupLag, metrics } from '../metrics/table.ts'
import { balancedKeys, memberOf, sendsOf, threeBrokers } from '../scenes/clusters.ts'
import { anyReplicaMayLead, ignoreEpochs } from '../scenes/switches.ts'
import type { Lesson } from './lesson.ts'

export const freePlay: Lesson = {
  id: 'free-play',
  title: inBoth('Free play', '자유 실험'),
  concept: inBoth(
    'A whole cluster, and no task: three controllers, three brokers, two partitions and a consumer group. Break anything and change any setting. Then rewind, try something else, and compare.',
    '과제 없이 클러스터 전체를 다룹니다. 컨트롤러 셋, 브로커 셋, 파티션 둘, 컨슈머 그룹 하나가 있습니다. 장애를 내고 설정을 바꿔 본 뒤, 되감아서 다르게 해 보고 비교하세요.',
  ),
  intro: inBoth('Click any machine to see what you can do to it.', '머신을 클릭하면 일으킬 수 있는 장애가 나옵니다.'),
  sceneOf: (seed) => ({
    ...threeBrokers(seed, [4, 5, 6]),
    partitions: 2,
    producers: [
      {
        name: 'shop',
        settings: { 'metadata.max.age.ms': '3000' },
        sends: sendsOf(seed, { everyMs: 800, counts: [1, 2], keys: balancedKeys(2, 2) }),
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
