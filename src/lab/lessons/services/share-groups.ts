/** A consumer group and a share group on one partition, each with a slow member, and a poison record. */

import { type Bilingual, inBoth } from '../../bilingual.ts'
import { sharePartitionFigure } from '../../figures/share-partition.ts'
import type { RecordedScene } from '../../recording/recorded-scene.ts'
import { POISON_KEY, type SceneApp } from '../../scenes/app.ts'
import { memberOf, oneBroker, steadySends } from '../../scenes/clusters.ts'
import { CLUSTER, type Scene, type Switch, TOPIC } from '../../scenes/scene.ts'
import { endsProcess } from '../../script/act.ts'
import { type Challenge, missed, mistake, type Prediction, solved } from '../../tasks/task.ts'
import { type ExhibitItem, literal, phrase } from '../exhibit.ts'
import type { Lesson } from '../lesson.ts'
import { type ProcessedRecord, processedBy, recordsAt } from './findings.ts'

const ORDERS = 20
const ORDER_MS = 1000
const SLOW_MS = 2000
const FAST_MS = 400
const LOCK = 'group.share.record.lock.duration.ms'
const LIMIT = 'group.share.delivery.count.limit'
/** The first member of each group is slow. */
const MEMBERS = { billing: ['ann', 'bob'], shipping: ['cho', 'dan'] } as const
/** How many of a group's last attempts the exhibit lists. */
const LISTED_MAX = 18

type Group = keyof typeof MEMBERS

const poisonOffsetOf = (seed: number): number => 3 + (seed % 4)

const giveUp: Switch = {
  id: 'give-up',
  name: inBoth('Skip or reject a failed order', '실패한 주문은 건너뛰거나 거부'),
  change: (scene) => ({
    ...scene,
    apps: scene.apps!.map((app) => ({ ...app, work: { ...app.work!, givesUp: true } })),
  }),
}

function workersOf(group: Group): readonly SceneApp[] {
  return MEMBERS[group].map((name, index) => ({
    name,
    program: group === 'billing' ? 'worker' : 'share-worker',
    role: 'consumer',
    label: index === 0 ? inBoth('slow', '느림') : inBoth('fast', '빠름'),
    writes: [],
    group,
    work: { ms: index === 0 ? SLOW_MS : FAST_MS, givesUp: false },
    settings:
      group === 'billing'
        ? { ...memberOf(group, name).settings, 'max.poll.records': '1', 'max.poll.interval.ms': '300000' }
        : {},
    commands: [],
  }))
}

function sceneOf(seed: number): Scene {
  const scene = oneBroker(seed, { everyMs: ORDER_MS })
  const sends = steadySends(ORDERS, ORDER_MS, [...'ABC']).map((send, offset) =>
    offset === poisonOffsetOf(seed) ? { ...send, key: POISON_KEY } : send,
  )
  return {
    ...scene,
    settings: {
      ...scene.settings,
      'share.coordinator.state.topic.num.partitions': '1',
      'share.coordinator.state.topic.replication.factor': '1',
      'share.coordinator.state.topic.min.isr': '1',
      'group.share.min.heartbeat.interval.ms': '500',
      'group.share.heartbeat.interval.ms': '500',
      'group.share.min.record.lock.duration.ms': '1000',
      [LOCK]: '4000',
    },
    producers: [{ name: 'shop', settings: {}, sends }],
    apps: [...workersOf('billing'), ...workersOf('shipping')],
    switches: [giveUp],
    knobs: [
      { target: CLUSTER, name: LOCK, values: ['1000', '4000', '30000'] },
      { target: CLUSTER, name: LIMIT, values: ['2', '5', '10'] },
    ],
  }
}

const isPoison = ({ key }: Pick<ProcessedRecord, 'key'>): boolean => key === POISON_KEY

/** In the order in which they ended, with those that failed. */
function attemptsOf(run: RecordedScene, group: Group, atUs: number): readonly ProcessedRecord[] {
  return MEMBERS[group].flatMap((name) => processedBy(run, name, TOPIC, atUs)).sort((a, b) => a.atUs - b.atUs)
}

/** Counts of the orders that are not poison records. */
function progressOf(run: RecordedScene, group: Group, atUs = run.endUs) {
  const offsets = attemptsOf(run, group, atUs).flatMap((each) => (isPoison(each) ? [] : each.offset))
  const done = new Set(offsets).size
  const stored = recordsAt(run, TOPIC, atUs).filter((each) => !isPoison(each)).length
  return { done, waiting: stored - done, repeated: offsets.length - done }
}

function itemOf(run: RecordedScene, group: Group, name: Bilingual, atUs: number): ExhibitItem {
  const { done } = progressOf(run, group, atUs)
  const attempts = attemptsOf(run, group, atUs).map((each) => (isPoison(each) ? POISON_KEY : each.offset))
  return {
    name,
    figure: phrase(`${done} done`, `${done}건 완료`),
    phrases: [literal(`${attempts.length > LISTED_MAX ? '… ' : ''}${attempts.slice(-LISTED_MAX).join(' ')}`, 'code')],
  }
}

const blocked: Prediction = {
  kind: 'prediction',
  id: 'blocked',
  ask: async (run) => {
    const plain = await run([])
    const offset = poisonOffsetOf(plain.scene.seed)
    return {
      text: inBoth(
        `The shop sends ${ORDERS} orders. X, at offset ${offset}, fails every time, and both groups retry it. The share group completes ${progressOf(plain, 'shipping').done} orders. How many does the consumer group complete?`,
        `shop이 주문 ${ORDERS}건을 보냅니다. 오프셋 ${offset}의 X는 매번 실패하고, 두 그룹 모두 재시도합니다. 공유 그룹은 ${progressOf(plain, 'shipping').done}건을 완료합니다. 컨슈머 그룹은 몇 건을 완료할까요?`,
      ),
      answer: progressOf(plain, 'billing').done,
      why: inBoth(
        'Only the orders before X. A consumer group has one offset for the partition, so it cannot leave X open and commit later orders.',
        'X 앞의 주문만 완료합니다. 컨슈머 그룹은 파티션마다 오프셋이 하나뿐이어서 X를 남겨 둔 채 뒤의 주문을 커밋할 수 없습니다.',
      ),
      mistakes: [
        mistake(
          ORDERS - 1,
          'A consumer group has no delivery limit, and bob cannot read the partition that ann owns.',
          '컨슈머 그룹에는 전달 한도가 없고, ann이 담당한 파티션을 bob이 읽을 수도 없습니다.',
        ),
        mistake(ORDERS, 'No retry makes X succeed.', 'X는 아무리 재시도해도 성공하지 않습니다.'),
        mistake(offset + 1, 'X itself is never completed.', 'X 자체는 완료되지 않습니다.'),
        mistake(offset - 1, 'Offsets start at 0.', '오프셋은 0부터 시작합니다.'),
      ],
      acts: [],
      shownAtUs: attemptsOf(plain, 'billing', plain.endUs).filter(isPoison)[1]!.atUs,
    }
  },
}

const catchUp: Challenge = {
  kind: 'challenge',
  id: 'catch-up',
  goal: inBoth(
    `Make the consumer group complete all ${ORDERS - 1} good orders too.`,
    `컨슈머 그룹도 정상 주문 ${ORDERS - 1}건을 모두 완료하게 하세요.`,
  ),
  isSolvedBySwitch: true,
  judge: (run, { switches }) => {
    if (!switches.includes(giveUp.id))
      return missed(
        'Whoever owns the partition gets stuck on X. The application must skip it.',
        '누가 파티션을 담당하든 X에서 막힙니다. 애플리케이션이 X를 건너뛰어야 합니다.',
      )
    const { done, waiting } = progressOf(run, 'billing')
    if (done >= ORDERS - 1)
      return solved(
        'The application had to skip X, and the slow member had to hand over the whole partition. In return, the group kept the sequence.',
        '애플리케이션이 X를 건너뛰고, 느린 멤버가 파티션을 통째로 넘겨야 했습니다. 그 대신 이 그룹은 순서를 지켰습니다.',
      )
    return done + waiting < ORDERS - 1
      ? missed('Not all orders have been sent.', '아직 모든 주문이 전송되지 않았습니다.')
      : missed(
          'ann is too slow, and bob is idle while ann owns the partition. Let bob take over early.',
          'ann은 너무 느리고, ann이 파티션을 담당하는 동안 bob은 쉽니다. bob이 일찍 이어받게 하세요.',
        )
  },
}

const twice: Challenge = {
  kind: 'challenge',
  id: 'twice',
  goal: inBoth(
    'Make the share group complete an order twice, without killing or stopping anything.',
    '아무것도 종료하지 않고, 공유 그룹이 같은 주문을 두 번 완료하게 하세요.',
  ),
  settings: [LOCK],
  judge: (run, { acts }) => {
    if (acts.some(endsProcess)) return missed('Keep every process alive.', '어떤 프로세스도 종료하지 마세요.')
    if (progressOf(run, 'shipping').repeated > 0)
      return solved(
        'The lock ended before the member had accepted the order, so the broker delivered it again. A share group delivers at least once.',
        '멤버가 주문을 수락하기 전에 잠금이 풀려 브로커가 다시 전달했습니다. 공유 그룹은 최소 한 번 전달합니다.',
      )
    return acts.some(({ who }) => MEMBERS.billing.some((name) => name === who))
      ? missed(
          'ann and bob are in the consumer group. Try cho or dan.',
          'ann과 bob은 컨슈머 그룹의 멤버입니다. cho나 dan에게 해 보세요.',
        )
      : missed(
          'A member must need longer for an order than its lock lasts.',
          '멤버가 주문을 처리하는 시간이 잠금 시간보다 길어야 합니다.',
        )
  },
}

export const shareGroups: Lesson = {
  id: 'share-groups',
  title: inBoth('Share groups: a topic as a queue', '공유 그룹: 토픽을 큐처럼 읽기'),
  part: 'advanced',
  concept: inBoth(
    'In a consumer group one member reads a partition in order, so a slow member or a poison record holds up everything behind it. In a share group the broker locks single records for any free member, and retries a failed one up to the delivery limit. In exchange, records are not processed in sequence.',
    '컨슈머 그룹에서는 한 멤버가 파티션을 순서대로 읽으므로, 느린 멤버나 포이즌 레코드가 그 뒤를 모두 막습니다. 공유 그룹에서는 브로커가 레코드를 하나씩 잠근 뒤 유휴 멤버에게 주고, 실패하면 전달 한도까지 다시 전달합니다. 그 대신 순서는 보장되지 않습니다.',
  ),
  intro: inBoth(
    'Both groups read the same orders, and X always fails. Compare the offsets that each completes.',
    '두 그룹이 같은 주문을 읽고, X는 항상 실패합니다. 각 그룹이 완료한 오프셋을 비교해 보세요.',
  ),
  sceneOf,
  figureAt: (run, atUs, isNarrow) => sharePartitionFigure(run, atUs, { group: 'shipping', other: 'billing', isNarrow }),
  exhibit: {
    layout: 'rows',
    itemsAt: (run, atUs) => [
      itemOf(run, 'billing', inBoth('Consumer group', '컨슈머 그룹'), atUs),
      itemOf(run, 'shipping', inBoth('Share group', '공유 그룹'), atUs),
    ],
  },
  metrics: [
    {
      name: inBoth('Consumer group lag', '컨슈머 그룹 랙'),
      at: (run, atUs) => progressOf(run, 'billing', atUs).waiting,
    },
    {
      name: inBoth('Share group lag', '공유 그룹 랙'),
      at: (run, atUs) => progressOf(run, 'shipping', atUs).waiting,
    },
    {
      name: inBoth('Share group repeats', '공유 그룹 중복'),
      at: (run, atUs) => progressOf(run, 'shipping', atUs).repeated,
      isAlarming: (value) => value > 0,
    },
  ],
  tasks: [blocked, catchUp, twice],
}
