/** How a group shares partitions, and what a rebalance costs in each protocol. */

import { inBoth } from '../../bilingual.ts'
import { groupLag, metrics } from '../../metrics/table.ts'
import { ownedBy, ownersAt } from '../../recording/owners.ts'
import type { RecordedScene } from '../../recording/recorded-scene.ts'
import { memberOf, oneBroker } from '../../scenes/clusters.ts'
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
  if (first === undefined) return missed('No member has been killed yet.', '아직 종료한 멤버가 없습니다.')
  if (absences.some(({ who }) => who !== first.who)) return missed('Kill only one member.', '멤버를 하나만 종료하세요.')
  if (ownedBy(run.ownerships, first.who, first.atMs * 1000 - 1).length === 0) {
    return missed('It owned no partition yet. Kill it later.', '아직 파티션이 없는 멤버였습니다. 더 늦게 종료하세요.')
  }
  if (run.ownerships.some(({ fromUs }) => fromUs > first.atMs * 1000)) return undefined
  return missed(
    'The group has not noticed yet: the session lasts 3 s. Kill it earlier.',
    '그룹이 아직 모릅니다. 세션은 3초입니다. 더 일찍 종료하세요.',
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
        `Those that ${who} owned. The group waits until its session expires.`,
        `${who}의 파티션입니다. 그룹은 세션이 만료될 때까지 기다립니다.`,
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
          '그것은 나중에 리밸런스할 때입니다. 아직 다른 멤버들은 계속 읽습니다.',
        ),
        mistake(
          owned === 1 ? 2 : 1,
          'Count its partitions: four do not divide evenly among three.',
          '그 멤버의 파티션을 세어 보세요. 넷은 셋에게 고르게 나뉘지 않습니다.',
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
    '멤버 하나를 종료해, 잠시 아무도 읽지 못하게 하세요.',
  ),
  judge: (run, { acts }) => {
    const absences = absencesOf(run, acts).filter(({ kind }) => kind !== 'pause')
    const early = noRebalance(run, absences)
    if (early !== undefined) return early
    return revokedAfter(run, absences[0]!).some(({ untilUs }) => ownersAt(run.ownerships, untilUs).size === 0)
      ? solved(
          'In an eager rebalance every member gives up all its partitions first.',
          '즉시(eager) 리밸런스에서는 모든 멤버가 먼저 파티션을 전부 내놓습니다.',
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
    '다른 멤버가 파티션을 내놓는 일 없이 멤버 하나를 종료하세요.',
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
          `파티션을 함께 내놓은 멤버: ${names}. 스위치를 켜고, 종료한 멤버는 그대로 두세요.`,
        )
  },
}

export const groups: Lesson = {
  id: 'groups',
  title: inBoth('Groups: who reads what', '그룹: 누가 무엇을 읽는가'),
  intro: inBoth(
    'Three consumers share four partitions. Kill one and watch the others.',
    '세 컨슈머가 네 파티션을 나눕니다. 하나를 종료하고 나머지를 지켜보세요.',
  ),
  sceneOf: (seed) => ({
    ...oneBroker(seed, { everyMs: 400, counts: [1, 3] }),
    // Slow enough to see the pause of an eager rebalance.
    network: { latencyMinUs: 30_000, latencyMeanUs: 40_000 },
    partitions: PARTITIONS,
    consumers: MEMBERS.map((name) => memberOf('billing', name)),
    view: { kind: 'owners' },
    switches: [cooperative, newProtocol],
  }),
  metrics: [metrics.unread, groupLag('billing'), metrics.processed],
  tasks: [unread, everybodyStops, nobodyElse],
}
