/** Publish/subscribe against a queue: every group gets every record, and reading removes nothing. */

import { inBoth } from '../../bilingual.ts'
import { receivedBy } from '../../metrics/measures.ts'
import { metrics, received } from '../../metrics/table.ts'
import type { Delivery } from '../../recording/recorded-scene.ts'
import { balancedKeys, memberOf, oneBroker, steadySends } from '../../scenes/clusters.ts'
import { startOf, unsent } from '../../tasks/findings.ts'
import { type Challenge, missed, mistake, type Prediction, solved } from '../../tasks/task.ts'
import type { Lesson } from '../lesson.ts'

const LATE_MS = 10_000
/** The goal of sharing looks only at these last orders, so that the group may be formed during the run. */
const LAST_ORDERS = 6

const placeOf = ({ partition, offset }: Delivery): string => `${partition}:${offset}`

const howMany: Prediction = {
  kind: 'prediction',
  id: 'how-many',
  ask: async (run) => {
    const plain = await run([])
    const count = plain.deliveries.length
    return {
      text: inBoth(
        `The shop publishes ${count} orders. ann subscribes for billing, and bob for shipping. How many orders does bob receive?`,
        `shop이 주문 ${count}건을 발행합니다. ann은 결제(billing)를 위해, bob은 배송(shipping)을 위해 구독합니다. bob은 주문을 몇 건 받을까요?`,
      ),
      answer: receivedBy(plain, plain.endUs, 'bob').size,
      why: inBoth(
        'Each group reads the whole topic. What ann reads stays in the log for bob.',
        '그룹마다 토픽 전체를 읽습니다. ann이 읽은 레코드도 로그에 남아 있으므로 bob도 받습니다.',
      ),
      mistakes: [
        mistake(
          count / 2,
          'A queue would share the orders. But ann and bob are in different groups.',
          '큐라면 주문을 나눠 받습니다. 하지만 ann과 bob은 그룹이 다릅니다.',
        ),
        mistake(
          0,
          'ann takes nothing away: reading does not remove a record.',
          'ann이 읽어도 레코드는 사라지지 않습니다.',
        ),
        mistake(2 * count, 'That is what the two receive together.', '둘이 받는 주문을 합한 수입니다.'),
      ],
      acts: [],
      shownAtUs: plain.deliveries.at(-1)!.acknowledgedUs + 500_000,
    }
  },
}

const likeAQueue: Challenge = {
  kind: 'challenge',
  id: 'like-a-queue',
  goal: inBoth(
    'Make ann and bob share the work as in a queue: each order goes to only one of them.',
    'ann과 bob이 큐처럼 일을 나누게 하세요. 주문 하나는 둘 중 한쪽만 받아야 합니다.',
  ),
  settings: ['group.id'],
  judge: (run) => {
    const early = unsent(run)
    if (early !== undefined) return early
    const last = run.deliveries.slice(-LAST_ORDERS).map(placeOf)
    const [ofAnn = [], ofBob = []] = ['ann', 'bob'].map((client) => {
      const places = receivedBy(run, run.endUs, client)
      return last.filter((place) => places.has(place))
    })
    if (ofAnn.some((place) => ofBob.includes(place))) {
      return missed(
        'Both receive the same orders, because they are in different groups. Look at group.id.',
        '그룹이 달라서 둘 다 같은 주문을 받습니다. group.id를 살펴보세요.',
      )
    }
    return ofAnn.length > 0 && ofBob.length > 0 && ofAnn.length + ofBob.length === last.length
      ? solved(
          'Members of one group share the partitions, as workers share a queue. Different groups are subscribers: each gets everything.',
          '한 그룹의 멤버는 큐의 워커처럼 파티션을 나눠 읽습니다. 그룹이 다르면 각각 구독자가 되어 전부 받습니다.',
        )
      : missed(
          'Both must work, and together they must get every order.',
          '둘 다 주문을 처리해야 하고, 둘이 합쳐 모든 주문을 받아야 합니다.',
        )
  },
}

const lateSubscriber: Challenge = {
  kind: 'challenge',
  id: 'late-subscriber',
  goal: inBoth(
    'Click cho and start it after 10 s. It must receive every order, even those that the others have read already.',
    '10초가 지난 뒤 cho를 클릭해 시작하세요. 다른 컨슈머가 이미 읽은 것까지 모든 주문을 받아야 합니다.',
  ),
  settings: ['auto.offset.reset'],
  judge: (run, { acts }) => {
    const start = startOf(acts, 'cho')
    if (start === undefined) return missed('cho has not been started yet.', '아직 cho를 시작하지 않았습니다.')
    if (start.atMs < LATE_MS)
      return missed(
        'cho started before 10 s. Start it later.',
        '10초가 되기 전에 cho를 시작했습니다. 더 늦게 시작하세요.',
      )
    const places = receivedBy(run, run.endUs, 'cho')
    const earlier = run.deliveries.filter(({ sentUs }) => sentUs < start.atMs * 1000)
    if (earlier.length === 0 || earlier.some((order) => !places.has(placeOf(order)))) {
      return missed(
        'cho lacks the earlier orders. By default a new group starts at the end of the log: look at auto.offset.reset.',
        'cho가 이전 주문을 받지 못했습니다. 새 그룹은 기본적으로 로그의 끝에서 시작합니다. auto.offset.reset을 살펴보세요.',
      )
    }
    return solved(
      'A queue would have deleted those orders. Kafka keeps them, so a new subscriber can read the past, and the shop does not change.',
      '큐였다면 이미 지워졌을 주문입니다. Kafka는 레코드를 보존하므로 shop을 고치지 않고도 새 구독자가 과거부터 읽을 수 있습니다.',
    )
  },
}

export const pubSub: Lesson = {
  id: 'pub-sub',
  title: inBoth('Publish/subscribe, and how it differs from a queue', '메시지 발행과 구독: 큐와의 차이'),
  concept: inBoth(
    'A producer does not address its records to anybody. It publishes them to a topic, and whoever needs them subscribes. A queue gives each record to one reader and then deletes it. Kafka keeps it, and every consumer group reads it.',
    '프로듀서는 받을 상대를 정하지 않고 토픽에 레코드를 발행하며, 필요한 쪽이 구독합니다. 큐는 레코드를 한 곳에 전달한 뒤 지웁니다. Kafka는 레코드를 남겨 두므로 모든 컨슈머 그룹이 읽을 수 있습니다.',
  ),
  intro: inBoth(
    'Press Play and follow one order. Who gets it, and what stays in the log?',
    '재생하고 주문 하나를 따라가 보세요. 누가 받고, 로그에는 무엇이 남나요?',
  ),
  sceneOf: (seed) => ({
    ...oneBroker(seed, { everyMs: 1000 }),
    endMs: 24_000,
    network: { latencyMinUs: 30_000, latencyMeanUs: 32_000 },
    partitions: 2,
    producers: [{ name: 'shop', settings: {}, sends: steadySends(12 + 2 * (seed % 4), 1200, balancedKeys(2)) }],
    consumers: [
      memberOf('billing', 'ann'),
      memberOf('shipping', 'bob'),
      { ...memberOf('search', 'cho'), settings: { 'group.id': 'search' }, isSpare: true },
    ],
    view: { kind: 'partitions', colourBy: 'key' },
    knobs: [
      { target: 'bob', name: 'group.id', values: ['shipping', 'billing'] },
      { target: 'cho', name: 'auto.offset.reset', values: ['latest', 'earliest'] },
    ],
  }),
  metrics: [metrics.stored, ...['ann', 'bob', 'cho'].map(received)],
  details: ['metrics'],
  tasks: [howMany, likeAQueue, lateSubscriber],
}
