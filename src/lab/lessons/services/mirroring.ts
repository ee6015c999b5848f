/** Two clusters and a mirror: a copy has its own offsets, and a failover can lose or repeat records. */

import { inBoth } from '../../bilingual.ts'
import type { Metric } from '../../metrics/table.ts'
import type { RecordedScene } from '../../recording/recorded-scene.ts'
import { SYNC_OFFSETS } from '../../scenes/app-settings.ts'
import { memberOf } from '../../scenes/clusters.ts'
import { partitionName, type Scene, TOPIC } from '../../scenes/scene.ts'
import type { Act } from '../../script/act.ts'
import { changesIn, startOf } from '../../tasks/findings.ts'
import { type Challenge, missed, mistake, type Prediction, solved, type Verdict } from '../../tasks/task.ts'
import type { Lesson } from '../lesson.ts'
import { lastOutage, processedBy, recordsAt } from './findings.ts'
import { shopWithCustomers } from './shop.ts'

const COPY = `seoul.${TOPIC}`
const GROUP = 'billing'
const LOST_MIN = 3

function sceneOf(seed: number): Scene {
  const scene = shopWithCustomers(seed, { everyMs: 1200 }, 'EABCD')
  const roles = ['broker', 'controller'] as const
  return {
    ...scene,
    nodes: [
      { id: 1, roles, cluster: 'seoul' },
      { id: 2, roles, cluster: 'busan' },
    ],
    firstOffset: 40 + (seed % 30),
    moreTopics: [{ name: COPY, partitions: 1, settings: {}, cluster: 'busan' }],
    producers: scene.producers.map((producer) => ({ ...producer, cluster: 'seoul' })),
    consumers: [
      { ...memberOf(GROUP, 'billing'), cluster: 'seoul' },
      { ...memberOf(GROUP, 'standby'), cluster: 'busan', topics: [COPY], isSpare: true },
    ],
    apps: [
      {
        name: 'mirror',
        program: 'mirror',
        role: 'mirror',
        label: inBoth('Seoul → Busan', '서울 → 부산'),
        writes: [COPY],
        cluster: 'busan',
        settings: { [SYNC_OFFSETS]: 'true' },
        commands: [],
      },
    ],
    knobs: [{ target: 'mirror', name: SYNC_OFFSETS, values: ['true', 'false'] }],
  }
}

/** Acknowledged orders that Busan does not have. */
function uncopied(run: RecordedScene, atUs: number): number {
  const copied = new Set(recordsAt(run, COPY, atUs).map(({ value }) => value))
  return run.deliveries.filter(({ acknowledgedUs, value }) => acknowledgedUs <= atUs && !copied.has(value)).length
}

/** Orders that were processed in both clusters. */
function repeated(run: RecordedScene, atUs: number): number {
  const inSeoul = new Set(processedBy(run, 'billing', TOPIC, atUs).map(({ value }) => value))
  return processedBy(run, 'standby', COPY, atUs).filter(({ value }) => inSeoul.has(value)).length
}

function committedOffset(topic: string): Metric['at'] {
  return (run, atUs) => run.partitions.get(partitionName(0, topic))?.pictureAt(atUs).positions.get(GROUP) ?? 0
}

const isSeoulLost = (run: RecordedScene): boolean => run.recording.pictureAt(run.endUs).nodes.get(1) === 'down'

const seoulIsUp = missed(
  'Seoul is running. Kill broker 1, and leave it down.',
  '서울 클러스터가 살아 있습니다. 브로커 1을 강제 종료하고 그대로 두세요.',
)

/** Undefined if the standby has been assigned the copy. */
function standbyMissing(run: RecordedScene, acts: readonly Act[]): Verdict | undefined {
  if (changesIn(run, 'member').some(({ client, state }) => client === 'standby' && state === 'reading'))
    return undefined
  return startOf(acts, 'standby')
    ? missed('standby has not joined its group in Busan yet.', 'standby가 아직 부산에서 그룹에 참여하지 못했습니다.')
    : missed('Nobody reads in Busan. Start standby.', '부산에서 읽는 컨슈머가 없습니다. standby를 시작하세요.')
}

const copyOffset: Prediction = {
  kind: 'prediction',
  id: 'copy-offset',
  ask: async (run) => {
    const plain = await run([])
    const first = plain.scene.firstOffset!
    const { offset, value } = recordsAt(plain, TOPIC, plain.endUs)[5 + (plain.scene.seed % 4)]!
    const answer = recordsAt(plain, COPY, plain.endUs).find((copy) => copy.value === value)!.offset
    const appended = changesIn(plain.partitions.get(partitionName(0, COPY))!, 'appended')
    return {
      text: inBoth(
        `Seoul’s log starts at offset ${first}, because older orders were deleted before the mirror began. Which offset does Seoul’s order at offset ${offset} get in Busan?`,
        `미러링을 시작하기 전에 오래된 주문이 삭제되어 서울의 로그는 오프셋 ${first}부터 시작합니다. 서울에서 오프셋이 ${offset}인 주문은 부산에서 몇 번 오프셋을 받을까요?`,
      ),
      answer,
      why: inBoth(
        'The mirror is an ordinary producer, and Busan numbers its log from 0. That is why a group’s offsets must be translated.',
        '미러는 평범한 프로듀서이고, 부산은 자기 로그에 0부터 번호를 매깁니다. 그래서 그룹의 오프셋도 변환해야 합니다.',
      ),
      mistakes: [
        mistake(
          offset,
          'Replicas within a cluster have the same offsets. A mirror writes new records to another log.',
          '오프셋이 같은 것은 한 클러스터 안의 레플리카입니다. 미러는 다른 로그에 레코드를 새로 씁니다.',
        ),
        mistake(answer + 1, 'The first copy gets offset 0, not 1.', '첫 복사본의 오프셋은 1이 아니라 0입니다.'),
        mistake(
          0,
          `Offset 0 holds the copy of Seoul’s offset ${first}.`,
          `오프셋 0에는 서울의 ${first}번 레코드가 복사됩니다.`,
        ),
      ],
      acts: [],
      shownAtUs: appended.find(({ batch }) => batch.endOffset > answer)!.atUs,
    }
  },
}

const failOver: Challenge = {
  kind: 'challenge',
  id: 'fail-over',
  goal: inBoth(
    'Fail over: lose Seoul, and let standby take over in Busan.',
    '페일오버해 보세요. 서울 클러스터에 장애를 낸 뒤 부산의 standby가 이어받게 하세요.',
  ),
  judge: (run, { acts }) => {
    if (!isSeoulLost(run)) return seoulIsUp
    const count = repeated(run, run.endUs)
    return (
      standbyMissing(run, acts) ??
      solved(
        `standby resumes at the last offset that the mirror had translated, if any, and repeats what billing processed after it (orders so far: ${count}).`,
        `standby는 미러가 마지막으로 변환해 둔 오프셋부터(없으면 처음부터) 읽으므로, 그 뒤에 billing이 처리한 주문을 다시 처리합니다(지금까지 ${count}건).`,
      )
    )
  },
}

const lose: Challenge = {
  kind: 'challenge',
  id: 'lose',
  goal: inBoth(
    `Lose Seoul together with at least ${LOST_MIN} acknowledged orders that never reach Busan.`,
    `ack까지 받은 주문 ${LOST_MIN}건 이상이 부산에 복사되기 전에 서울 클러스터에 장애를 내세요.`,
  ),
  judge: (run, { acts }) => {
    if (!isSeoulLost(run)) return seoulIsUp
    if (uncopied(run, run.endUs) >= LOST_MIN) {
      return solved(
        'Seoul acknowledges without waiting for the mirror, even with acks=all. A disaster loses whatever the mirror has not copied yet.',
        'acks=all이어도 서울은 미러를 기다리지 않고 ack를 보냅니다. 재해가 나면 미러가 아직 복사하지 못한 만큼 유실됩니다.',
      )
    }
    return acts.some((act) => act.who === 'mirror' || ('to' in act && act.to === 'mirror'))
      ? missed(
          'The mirror was not far enough behind when Seoul went down.',
          '서울이 멈췄을 때 미러가 충분히 뒤처져 있지 않았습니다.',
        )
      : missed(
          'The mirror had kept up. Make it fall behind first.',
          '미러가 거의 다 복사해 두었습니다. 먼저 미러를 뒤처지게 하세요.',
        )
  },
}

const planned: Challenge = {
  kind: 'challenge',
  id: 'planned',
  goal: inBoth(
    'Move the group to Busan while the shop keeps selling, so that no order is processed twice.',
    'shop은 계속 주문을 받게 두고, 어떤 주문도 두 번 처리되지 않게 그룹을 부산으로 옮기세요.',
  ),
  judge: (run, { acts }) => {
    const missing = standbyMissing(run, acts)
    if (missing !== undefined) return missing
    const outage = lastOutage(acts, 'billing')
    if (outage === undefined || outage.untilMs !== undefined) {
      return missed(
        'The two clusters do not share a group, so both consumers read everything. Stop billing first.',
        '두 클러스터는 그룹을 공유하지 않으므로 두 컨슈머가 모든 주문을 각각 읽습니다. 먼저 billing을 종료하세요.',
      )
    }
    if (repeated(run, run.endUs) > 0) {
      return missed(
        'standby started from an old offset. Wait until the mirror has translated billing’s last commit.',
        'standby가 예전 오프셋에서 시작했습니다. 미러가 billing의 마지막 커밋을 변환할 때까지 기다리세요.',
      )
    }
    if (
      processedBy(run, 'billing', TOPIC, run.endUs).length === 0 ||
      processedBy(run, 'standby', COPY, run.endUs).length === 0
    ) {
      return missed('Each of the two consumers must process some orders.', '두 컨슈머 모두 주문을 처리해야 합니다.')
    }
    return solved(
      'billing stopped, the mirror translated its last offset, and standby resumed there. MirrorMaker 2 may repeat records even then.',
      'billing이 멈추고, 미러가 마지막 오프셋을 변환하고, standby가 그 자리에서 이어 읽었습니다. MirrorMaker 2에서는 이때도 중복이 생길 수 있습니다.',
    )
  },
}

export const mirroring: Lesson = {
  id: 'mirroring',
  title: inBoth('Multiple clusters: mirroring and failover', '다중 클러스터: 미러링과 페일오버'),
  concept: inBoth(
    'Replication works only within one cluster. Mirroring, as MirrorMaker does it, consumes from one cluster and produces to another. The copy is always a little behind and has its own offsets, so a failover can lose some records and repeat others.',
    '복제는 한 클러스터 안에서만 동작합니다. 클러스터 사이에서는 MirrorMaker 같은 도구가 한쪽에서 읽어 다른 쪽에 쓰는데, 이를 미러링이라고 합니다. 복사본은 늘 조금 늦고 오프셋도 달라서, 페일오버할 때 레코드가 유실되거나 중복될 수 있습니다.',
  ),
  intro: inBoth(
    'The mirror copies Seoul’s orders to Busan over a slow link. Kill broker 1, then start standby.',
    '미러가 서울의 주문을 부산으로 복사합니다. 브로커 1을 강제 종료하고 standby를 시작해 보세요.',
  ),
  details: ['metrics'],
  sceneOf,
  metrics: [
    { name: inBoth('Not yet in Busan', '부산에 없는 주문'), at: uncopied, isAlarming: (value) => value >= LOST_MIN },
    { name: inBoth('Commit in Seoul', '서울 커밋 위치'), at: committedOffset(TOPIC) },
    { name: inBoth('Commit in Busan', '부산 커밋 위치'), at: committedOffset(COPY) },
    { name: inBoth('Processed twice', '중복 처리'), at: repeated, isAlarming: (value) => value > 0 },
  ],
  tasks: [copyOffset, failOver, lose, planned],
}
