/** How a group shares partitions, and what a rebalance costs in each protocol. */

import { inBoth } from '../../bilingual.ts'
import { groupLag, metrics } from '../../metrics/table.ts'
import { ownedBy, ownersAt } from '../../recording/owners.ts'
import type { RecordedScene } from '../../recording/recorded-scene.ts'
import { balancedKeys, memberOf, oneBroker, roundsOf } from '../../scenes/clusters.ts'
import { cooperative, newProtocol } from '../../scenes/switches.ts'
import type { Act } from '../../script/act.ts'
import { absencesOf } from '../../tasks/findings.ts'
import { type Challenge, missed, mistake, type Prediction, solved, type Verdict } from '../../tasks/task.ts'
import type { Lesson } from '../lesson.ts'

const PARTITIONS = 4
const MEMBERS = ['ann', 'bob', 'cho']

/** Undefined if exactly one member went down and the group has rebalanced since. */
function noRebalance(run: RecordedScene, absences: readonly Act[]): Verdict | undefined {
  const [first] = absences
  if (first === undefined) return missed('No member has been killed yet.', '아직 강제 종료한 멤버가 없습니다.')
  if (absences.some(({ who }) => who !== first.who))
    return missed('Kill only one member.', '멤버를 하나만 강제 종료하세요.')
  if (ownedBy(run.ownerships, first.who, first.atMs * 1000 - 1).length === 0) {
    return missed(
      'It owned no partition yet. Kill it later.',
      '아직 파티션이 없는 멤버였습니다. 더 늦게 강제 종료하세요.',
    )
  }
  if (run.ownerships.some(({ fromUs }) => fromUs > first.atMs * 1000)) return undefined
  return missed(
    'The group has not noticed yet: the session lasts 3 s. Kill it earlier.',
    '세션 시간인 3초가 지나지 않아 그룹이 아직 모릅니다. 더 일찍 강제 종료하세요.',
  )
}

/** The partition ownerships that the other members lost after one went down. */
function revokedAfter({ ownerships }: RecordedScene, { who, atMs }: Act) {
  return ownerships.filter(({ client, untilUs }) => client !== who && untilUs > atMs * 1000 && Number.isFinite(untilUs))
}

const unread: Prediction = {
  kind: 'prediction',
  id: 'unread',
  ask: async (run) => {
    const { ownerships, scene } = await run([])
    const who = MEMBERS[scene.seed % MEMBERS.length]!
    const acts: readonly Act[] = [{ kind: 'kill', who, atMs: 9000 }]
    const shownAtUs = 10_000_000
    const owned = ownedBy(ownerships, who, 9_000_000).length
    return {
      text: inBoth(
        `${who} is killed at 9 s. How many of the four partitions have no reader one second later?`,
        `9초에 멤버 하나(${who})가 강제 종료됩니다. 1초 뒤, 네 파티션 중 아무도 읽지 않는 것은 몇 개일까요?`,
      ),
      answer: PARTITIONS - ownersAt((await run(acts)).ownerships, shownAtUs).size,
      why: inBoth(
        `Those of ${who}, which still owns them until its session expires.`,
        `${who}의 파티션입니다. 세션이 만료될 때까지는 담당이 바뀌지 않습니다.`,
      ),
      mistakes: [
        mistake(
          0,
          'The others take over only after 3 s without a heartbeat.',
          '하트비트가 3초 동안 없어야 다른 멤버가 이어받습니다.',
        ),
        mistake(
          PARTITIONS,
          'That comes later, in the rebalance. So far the others keep reading.',
          '모두 멈추는 것은 리밸런스가 시작된 뒤입니다. 지금은 다른 멤버들이 계속 읽습니다.',
        ),
        mistake(
          owned === 1 ? 2 : 1,
          'Count its partitions: four do not divide evenly among three.',
          '그 멤버의 파티션을 세어 보세요. 파티션 4개는 세 멤버에게 똑같이 나눌 수 없습니다.',
        ),
      ],
      acts,
      shownAtUs,
    }
  },
}

const everybodyStops: Challenge = {
  kind: 'challenge',
  id: 'everybody-stops',
  goal: inBoth(
    'Kill one member so that, for a moment, nobody reads anything.',
    '멤버 하나를 강제 종료해, 잠시 아무도 읽지 못하게 하세요.',
  ),
  judge: (run, { acts }) => {
    const absences = absencesOf(run, acts).filter(({ kind }) => kind !== 'pause')
    const early = noRebalance(run, absences)
    if (early !== undefined) return early
    return revokedAfter(run, absences[0]!).some(({ untilUs }) => ownersAt(run.ownerships, untilUs).size === 0)
      ? solved(
          'In an eager rebalance every member gives up all its partitions first.',
          '조급한(eager) 리밸런스에서는 모든 멤버가 먼저 파티션을 전부 반납합니다.',
        )
      : missed(
          'These members keep their partitions during a rebalance. Turn the switch off.',
          '이 멤버들은 리밸런스 중에도 파티션을 유지합니다. 스위치를 끄세요.',
        )
  },
}

const nobodyElse: Challenge = {
  kind: 'challenge',
  id: 'nobody-else',
  goal: inBoth(
    'Kill one member without making any other member give up a partition.',
    '멤버 하나를 강제 종료하되, 다른 멤버는 파티션을 반납하지 않게 하세요.',
  ),
  settings: ['group.protocol', 'partition.assignment.strategy', 'group.instance.id'],
  judge: (run, { acts }) => {
    const absences = absencesOf(run, acts).filter(({ kind }) => kind !== 'pause')
    const early = noRebalance(run, absences)
    if (early !== undefined) return early
    const names = [...new Set(revokedAfter(run, absences[0]!).map(({ client }) => client))].join(', ')
    return names === ''
      ? solved(
          'Only the partitions of the missing member moved. The others kept reading.',
          '사라진 멤버의 파티션만 옮겨졌고 나머지는 계속 읽었습니다.',
        )
      : missed(
          `These gave up partitions too: ${names}. Try a switch, and leave the member down.`,
          `다른 멤버(${names})도 파티션을 반납했습니다. 스위치를 켜고, 종료한 멤버는 그대로 두세요.`,
        )
  },
}

export const groups: Lesson = {
  id: 'groups',
  title: inBoth('Consumer groups and rebalances', '컨슈머 그룹과 리밸런스'),
  concept: inBoth(
    'The members of a consumer group share a topic: each partition is owned by exactly one of them. If a member fails, it keeps its partitions until its session expires. Then a rebalance gives them to the others.',
    '컨슈머 그룹의 멤버들은 토픽을 나눠 읽고, 파티션 하나는 멤버 하나만 담당합니다. 멤버에 장애가 나도 세션이 만료될 때까지는 담당이 그대로입니다. 그 뒤 리밸런스로 다른 멤버가 넘겨받습니다.',
  ),
  intro: inBoth(
    'Three consumers share four partitions. Kill one and watch the lines move.',
    '세 컨슈머가 네 파티션을 나눠 읽습니다. 하나를 강제 종료해 보세요.',
  ),
  sceneOf: (seed) => ({
    ...oneBroker(seed, { everyMs: 1500 }),
    // Slow enough to see the pause of an eager rebalance.
    network: { latencyMinUs: 30_000, latencyMeanUs: 40_000 },
    partitions: PARTITIONS,
    producers: [{ name: 'shop', settings: {}, sends: roundsOf(19, 1500, balancedKeys(PARTITIONS)) }],
    consumers: MEMBERS.map((name) => memberOf('billing', name)),
    view: { kind: 'owners' },
    switches: [cooperative, newProtocol],
  }),
  metrics: [metrics.unread, groupLag('billing'), metrics.processed],
  tasks: [unread, everybodyStops, nobodyElse],
}
