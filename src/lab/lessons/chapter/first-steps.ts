/** The first lesson: records travel from a producer to a consumer group, and each step introduces one term. */

import { inBoth } from '../../bilingual.ts'
import { memberOf, oneBroker } from '../../scenes/clusters.ts'
import type { Lesson } from '../lesson.ts'

export const firstSteps: Lesson = {
  id: 'start',
  title: inBoth('Kafka in four words', '네 단어로 보는 Kafka'),
  concept: inBoth(
    'Kafka carries data from the applications that publish it to the applications that subscribe to it.',
    'Kafka는 데이터를 발행하는 애플리케이션과 구독하는 애플리케이션을 이어 줍니다.',
  ),
  intro: inBoth('Send an order and follow it.', '주문을 보내고 어디로 가는지 따라가 보세요.'),
  sceneOf: (seed) => ({
    ...oneBroker(seed, { everyMs: 1000 }),
    partitions: 3,
    producers: [{ name: 'shop', settings: {}, sends: [] }],
    consumers: [memberOf('billing', 'ann'), memberOf('billing', 'bob')],
    view: { kind: 'partitions', colourBy: 'key' },
  }),
  metrics: [],
  tasks: [],
  guide: {
    // These keys go to partitions 0, 1 and 2.
    keys: ['D', 'A', 'F'],
    steps: [
      {
        term: inBoth('Producer', '프로듀서'),
        caption: inBoth(
          'An application that sends records to Kafka. Each dot is an order of customer D, A or F.',
          'Kafka에 레코드(메시지)를 보내는 애플리케이션입니다. 점 하나가 고객 D, A, F의 주문 한 건입니다.',
        ),
        adds: ['producers', 'brokers'],
      },
      {
        term: inBoth('Topic', '토픽'),
        caption: inBoth(
          'A named stream of records that Kafka stores. The producer need not know who reads it.',
          '레코드를 종류별로 모아 저장하는 곳입니다. 프로듀서는 누가 읽는지 모른 채 orders에 씁니다.',
        ),
        adds: ['topics'],
      },
      {
        term: inBoth('Partition', '파티션'),
        caption: inBoth(
          'A part of a topic, oldest first. Records with the same key (the customer) go to the same one.',
          '토픽을 나눈 조각으로, 레코드를 순서대로 쌓습니다. 키(고객)가 같은 레코드는 같은 파티션으로 갑니다.',
        ),
        adds: ['partitions'],
      },
      {
        term: inBoth('Consumer group', '컨슈머 그룹'),
        caption: inBoth(
          'Programs that share the work: one reads each partition. They get copies; the records stay.',
          '토픽을 나눠 읽는 컨슈머들입니다. 파티션 하나는 컨슈머 하나가 맡고, 읽어도 레코드는 남습니다.',
        ),
        adds: ['groups', 'consumers'],
      },
    ],
  },
}
