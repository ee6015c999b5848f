/** Brokers and clusters: partitions are spread and replicated, and the controller replaces the leaders of a failed broker. */

import { inBoth } from '../../bilingual.ts'
import { lostRecords, partitionsLedBy } from '../../metrics/measures.ts'
import { leaderCount, metrics } from '../../metrics/table.ts'
import { picturesAt } from '../../recording/recorded-scene.ts'
import { balancedKeys, memberOf, steadySends, threeBrokers } from '../../scenes/clusters.ts'
import { partitionName } from '../../scenes/scene.ts'
import type { Act } from '../../script/act.ts'
import { changesIn, followersIn, kill } from '../../tasks/findings.ts'
import { type Challenge, missed, mistake, type Prediction, solved } from '../../tasks/task.ts'
import type { Lesson } from '../lesson.ts'

const BROKERS = [1, 2, 3]
const CONTROLLER = 4
const PARTITIONS = 3

const controllerIsDown = missed(
  'Only the controller picks leaders. Leave it running.',
  '리더는 컨트롤러만 정할 수 있습니다. 컨트롤러는 그대로 두세요.',
)

const touchesController = (acts: readonly Act[]): boolean => acts.some(({ who }) => who === String(CONTROLLER))

const successor: Prediction = {
  kind: 'prediction',
  id: 'successor',
  ask: async (run) => {
    const plain = await run([])
    const partition = plain.scene.seed % PARTITIONS
    const before = picturesAt(plain, 8_000_000).get(partitionName(partition))!
    const acts = [kill(before.leader, 8000)]
    const shownAtUs = 12_000_000
    const bystander = BROKERS.find((broker) => broker !== before.leader && !followersIn(before).includes(broker))!
    return {
      text: inBoth(
        `Broker ${before.leader} leads partition ${partition} and is killed at 8 s. Which broker leads that partition at 12 s?`,
        `파티션 ${partition}의 리더인 ${before.leader}번 브로커가 8초에 강제 종료됩니다. 12초에는 몇 번 브로커가 이 파티션의 리더일까요?`,
      ),
      answer: picturesAt(await run(acts), shownAtUs).get(partitionName(partition))!.leader,
      why: inBoth(
        'The follower has a copy of the records, so the controller makes it the leader when the session expires.',
        '팔로워에 레코드가 복제되어 있으므로, 세션이 만료되면 컨트롤러가 그 팔로워를 리더로 정합니다.',
      ),
      mistakes: [
        mistake(
          before.leader,
          'It is down, and its session has expired after 3 s.',
          '그 브로커는 다운되었고, 3초 뒤에 세션도 만료되었습니다.',
        ),
        mistake(
          bystander,
          'That broker has no replica of this partition.',
          '그 브로커에는 이 파티션의 레플리카가 없습니다.',
        ),
        mistake(
          CONTROLLER,
          'The controller picks the leader. It stores no partition of a topic.',
          '컨트롤러는 리더를 정할 뿐, 토픽의 파티션을 저장하지 않습니다.',
        ),
      ],
      acts,
      shownAtUs,
    }
  },
}

const failover: Challenge = {
  kind: 'challenge',
  id: 'failover',
  goal: inBoth(
    'Make one broker lead two partitions, while every partition has a leader and nothing is lost.',
    '브로커 하나가 두 파티션의 리더가 되게 하세요. 모든 파티션에 리더가 있고 유실은 없어야 합니다.',
  ),
  judge: (run, { acts }) => {
    const hasMoved = changesIn(run, 'committed').some(({ atUs }) => {
      const counts = BROKERS.map((broker) => partitionsLedBy(run, atUs, broker))
      const areServed = [...picturesAt(run, atUs).values()].every(({ leader, nodes }) => nodes.get(leader) === 'ready')
      return counts.includes(2) && areServed
    })
    if (hasMoved && lostRecords(run, run.endUs) === 0) {
      return solved(
        'A follower took over, and the clients found the new leader by themselves. Kafka’s default session is 9 s; here it is 3 s.',
        '팔로워가 리더를 이어받았고, 클라이언트는 새 리더를 스스로 찾아갔습니다. 세션은 여기서 3초이고 Kafka의 기본값은 9초입니다.',
      )
    }
    if (touchesController(acts)) return controllerIsDown
    return changesIn(run, 'fenced').length === 0
      ? missed(
          'No broker has been away for the 3 s of its session. Click one and kill it.',
          '세션 시간인 3초 넘게 응답하지 않은 브로커가 없습니다. 브로커를 클릭해 강제 종료하세요.',
        )
      : missed(
          'Two replicas survive one failure, but not two.',
          '레플리카가 둘이면 장애 하나는 견디지만 둘은 견디지 못합니다.',
        )
  },
}

const offline: Challenge = {
  kind: 'challenge',
  id: 'offline',
  goal: inBoth(
    'Leave one partition without a leader, while another partition still has one.',
    '파티션 하나는 리더가 없고 다른 파티션은 리더가 있는 상태를 만드세요.',
  ),
  judge: (run, { acts }) => {
    const isPartlyDown = changesIn(run, 'committed').some(({ atUs }) => {
      const pictures = [...picturesAt(run, atUs).values()]
      return (
        pictures.some(({ leader }) => leader < 0) && pictures.some(({ leader, nodes }) => nodes.get(leader) === 'ready')
      )
    })
    if (isPartlyDown) {
      return solved(
        'Both replicas of that partition are down, and the last broker has no copy of it. That is why three replicas are usual.',
        '그 파티션의 레플리카 둘이 모두 꺼졌고 남은 브로커에는 복제본이 없습니다. 그래서 보통 레플리카를 셋 둡니다.',
      )
    }
    if (touchesController(acts)) return controllerIsDown
    const { nodes } = run.recording.pictureAt(run.endUs)
    const running = BROKERS.filter((broker) => nodes.get(broker) === 'ready').length
    if (running === 1) {
      return missed(
        'Two brokers are down, but the controller needs 3 s to notice. Kill them earlier.',
        '브로커 두 대가 꺼졌지만 컨트롤러가 알아차리는 데 3초가 걸립니다. 더 일찍 강제 종료하세요.',
      )
    }
    return running > 0
      ? missed(
          'Every partition still has a replica that can lead. How many does each have?',
          '모든 파티션에 리더가 될 레플리카가 남아 있습니다. 파티션마다 레플리카가 몇 개인가요?',
        )
      : missed('All brokers are down. One must keep running.', '브로커가 모두 꺼졌습니다. 하나는 살아 있어야 합니다.')
  },
}

export const brokers: Lesson = {
  id: 'brokers',
  title: inBoth('Brokers and clusters', '브로커와 클러스터'),
  concept: inBoth(
    'A cluster spreads the partitions over its brokers, and usually keeps several replicas of each. One replica is the leader and takes the writes, and the followers copy it. If a broker fails, the controller makes a follower the leader.',
    '클러스터는 파티션을 여러 브로커에 나누고, 보통 파티션마다 레플리카를 여럿 둡니다. 레플리카 중 리더가 쓰기를 받고 팔로워는 이를 복제합니다. 브로커에 장애가 나면 컨트롤러가 팔로워를 리더로 정합니다.',
  ),
  intro: inBoth(
    'Each record goes to its leader and is copied. Click a broker and kill it.',
    '레코드는 리더로 간 뒤 복제됩니다. 브로커를 클릭해 강제 종료해 보세요.',
  ),
  sceneOf: (seed) => {
    const scene = threeBrokers(seed, [CONTROLLER])
    return {
      ...scene,
      settings: { ...scene.settings, 'default.replication.factor': '2', 'min.insync.replicas': '1' },
      partitions: PARTITIONS,
      producers: [{ name: 'shop', settings: {}, sends: steadySends(24, 1200, balancedKeys(PARTITIONS)) }],
      consumers: [memberOf('billing', 'ann')],
      view: { kind: 'partitions', colourBy: 'key' },
    }
  },
  metrics: [...BROKERS.map(leaderCount), metrics.leaderless, metrics.lost],
  tasks: [successor, failover, offline],
}
