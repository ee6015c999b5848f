/** Scaling out without downtime: more brokers take partitions, and more consumers take work. */

import { inBoth } from '../../bilingual.ts'
import { lagOf, partitionsLedBy } from '../../metrics/measures.ts'
import { groupLag, leaderCount } from '../../metrics/table.ts'
import { balancedKeys, memberOf, oneBroker, roundsOf } from '../../scenes/clusters.ts'
import type { SceneConsumer } from '../../scenes/scene.ts'
import type { Act } from '../../script/act.ts'
import { hasDone, startOf, unsent } from '../../tasks/findings.ts'
import { type Challenge, missed, mistake, type Prediction, solved } from '../../tasks/task.ts'
import type { Lesson } from '../lesson.ts'

const BROKERS = [1, 2, 3]
const SPARE = 3
const PARTITIONS = 6
const LAG_MAX = 3

/** It manages 1.3 records a second, and the shop sends 3. */
function slowMember(name: string, isSpare: boolean): SceneConsumer {
  const member = memberOf('billing', name)
  return { ...member, settings: { ...member.settings, 'max.poll.records': '1' }, workMs: 700, isSpare }
}

const newBroker: Prediction = {
  kind: 'prediction',
  id: 'new-broker',
  ask: async (run) => {
    const acts: readonly Act[] = [{ kind: 'start', who: String(SPARE), atMs: 5000 }]
    const shownAtUs = 12_000_000
    return {
      text: inBoth(
        'Two brokers hold three partitions each. A third broker joins at 5 s. How many partitions does it hold at 12 s?',
        '브로커 둘이 파티션을 세 개씩 가지고 있습니다. 5초에 세 번째 브로커가 합류합니다. 12초에 이 브로커에는 파티션이 몇 개 있을까요?',
      ),
      answer: partitionsLedBy(await run(acts), shownAtUs, SPARE),
      why: inBoth(
        'Kafka does not move partitions by itself. A new broker gets only new partitions, and those that an operator reassigns.',
        'Kafka는 파티션을 스스로 옮기지 않습니다. 새 브로커는 새로 만든 파티션과 운영자가 재할당한 파티션만 받습니다.',
      ),
      mistakes: [
        mistake(
          2,
          'That would be even. But moving a partition copies its data, and somebody must ask for that.',
          '그러면 균등하겠지만, 파티션을 옮기려면 데이터를 복사해야 하므로 누군가 요청해야 합니다.',
        ),
        mistake(
          3,
          'A new broker does not add partitions to the topic.',
          '브로커를 추가해도 토픽의 파티션 수는 늘지 않습니다.',
        ),
        mistake(
          PARTITIONS,
          'A broker holds only the partitions that are assigned to it.',
          '브로커는 자신에게 할당된 파티션만 저장합니다.',
        ),
      ],
      acts,
      shownAtUs,
    }
  },
}

const spread: Challenge = {
  kind: 'challenge',
  id: 'spread',
  goal: inBoth(
    'Start broker 3 and move partitions until each broker leads two. Click broker 3 for both.',
    '브로커 3을 시작하고, 브로커마다 파티션이 두 개씩 되도록 옮기세요. 둘 다 브로커 3을 클릭해서 합니다.',
  ),
  judge: (run, { acts }) => {
    const counts = BROKERS.map((broker) => partitionsLedBy(run, run.endUs, broker))
    if (counts.every((count) => count === PARTITIONS / BROKERS.length)) {
      return solved(
        'Broker 3 copied the partitions and took them over while the shop kept sending. Each broker now has a third of the load.',
        'shop이 계속 보내는 동안 브로커 3이 파티션을 복제해 넘겨받았습니다. 이제 브로커마다 부하의 3분의 1을 맡습니다.',
      )
    }
    if (!startOf(acts, String(SPARE)))
      return missed('Broker 3 has not been started yet.', '아직 브로커 3을 시작하지 않았습니다.')
    return hasDone(acts, 'move')
      ? missed(
          `The brokers lead ${counts.join(', ')} partitions. Take one from each old broker.`,
          `브로커별 파티션 수는 ${counts.join(', ')}개입니다. 기존 브로커에서 하나씩 옮기세요.`,
        )
      : missed(
          'Broker 3 is empty: partitions do not move by themselves.',
          '브로커 3이 비어 있습니다. 파티션은 저절로 옮겨지지 않습니다.',
        )
  },
}

const keepUp: Challenge = {
  kind: 'challenge',
  id: 'keep-up',
  goal: inBoth(
    `ann cannot keep up alone. End the run with a lag of at most ${LAG_MAX} records.`,
    `ann 혼자서는 따라가지 못합니다. 실행이 끝날 때 랙이 ${LAG_MAX} 이하가 되게 하세요.`,
  ),
  judge: (run, { acts }) => {
    const early = unsent(run)
    if (early !== undefined) return early
    const lag = lagOf(run, run.endUs, 'billing')
    if (lag <= LAG_MAX) {
      return solved(
        'The group shared out the partitions by itself. It could grow to six members, one for each partition.',
        '그룹이 알아서 파티션을 나눴습니다. 멤버는 파티션 수와 같은 여섯까지 늘릴 수 있습니다.',
      )
    }
    return startOf(acts, 'bob') && startOf(acts, 'cho')
      ? missed(`The lag is still ${lag}. Start them earlier.`, `아직 랙이 ${lag}입니다. 더 일찍 시작하세요.`)
      : missed(
          `The lag is ${lag}. More brokers do not make a consumer faster: start more members.`,
          `랙이 ${lag}입니다. 브로커를 늘려도 컨슈머는 빨라지지 않습니다. 멤버를 더 시작하세요.`,
        )
  },
}

export const scaling: Lesson = {
  id: 'scaling',
  title: inBoth('Scaling out', '확장성: 브로커와 컨슈머 늘리기'),
  concept: inBoth(
    'Partitions let Kafka grow. Each can be on a different broker, so more brokers store and serve more. Each can go to a different member of a consumer group, so more consumers process more. Both can be added while the cluster runs.',
    'Kafka는 파티션 단위로 확장합니다. 파티션을 여러 브로커에 나누면 더 많이 저장하고, 컨슈머 그룹의 여러 멤버에게 나누면 더 많이 처리합니다. 둘 다 클러스터를 멈추지 않고 늘릴 수 있습니다.',
  ),
  intro: inBoth(
    'The lag grows. Broker 3, bob and cho are still off: click them to start them.',
    '랙이 쌓이고 있습니다. 꺼져 있는 브로커 3, bob, cho를 클릭해 시작하세요.',
  ),
  sceneOf: (seed) => ({
    ...oneBroker(seed, { everyMs: 1000 }),
    nodes: [
      ...BROKERS.map((id) => ({ id, roles: ['broker'] as const, isSpare: id === SPARE })),
      { id: 4, roles: ['controller'] },
    ],
    network: { latencyMinUs: 20_000, latencyMeanUs: 22_000 },
    partitions: PARTITIONS,
    producers: [
      {
        name: 'shop',
        settings: {},
        sends: roundsOf(14, 2000, balancedKeys(PARTITIONS)),
      },
    ],
    consumers: [slowMember('ann', false), slowMember('bob', true), slowMember('cho', true)],
    view: { kind: 'partitions', colourBy: 'key' },
  }),
  metrics: [...BROKERS.map(leaderCount), groupLag('billing')],
  details: ['metrics'],
  tasks: [newBroker, spread, keepUp],
}
