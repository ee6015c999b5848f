/** The quorum: the controllers elect a leader, and only a majority can commit a change. */

import { inBoth } from '../../bilingual.ts'
import { electionAt } from '../../figures/election.ts'
import { metrics } from '../../metrics/table.ts'
import type { RecordedScene } from '../../recording/recorded-scene.ts'
import { threeBrokers } from '../../scenes/clusters.ts'
import { changesIn, followersIn, kill, leaderChanged, leadersIn } from '../../tasks/findings.ts'
import { type Challenge, missed, mistake, type Prediction, solved } from '../../tasks/task.ts'
import type { Lesson } from '../lesson.ts'

const CONTROLLERS: readonly number[] = [4, 5, 6]
/** Longer than a controller election plus a broker's session timeout. */
const ORPHANED_US = 10_000_000

/** Whether the leader was down for that long without a successor, although both followers were up. */
function wasOrphaned(run: RecordedScene): boolean {
  return changesIn(run, 'node').some(({ atUs, node, state }) => {
    if (state !== 'down' || atUs + ORPHANED_US > run.endUs) return false
    const then = run.recording.pictureAt(atUs)
    const later = run.recording.pictureAt(atUs + ORPHANED_US)
    const isUp = (each: number): boolean => later.nodes.get(each) === 'ready'
    return (
      then.leader === node && later.leaderEpoch === then.leaderEpoch && !isUp(node) && followersIn(later).every(isUp)
    )
  })
}

const whoLeads: Prediction = {
  kind: 'prediction',
  id: 'who-leads',
  ask: async (run) => {
    const { leader, controller } = (await run([])).recording.pictureAt(8_000_000)
    const acts = [controller, CONTROLLERS.find((node) => node !== controller)!, leader].map((node) => kill(node, 8000))
    const shownAtUs = 20_000_000
    const { replicas } = (await run(acts)).recording.pictureAt(shownAtUs)
    return {
      text: inBoth(
        'At 8 s two controllers and the partition’s leader are killed. How many brokers accept records for it at 20 s?',
        '8초에 컨트롤러 둘과 파티션 리더가 강제 종료됩니다. 20초에 이 파티션의 레코드를 받는 브로커는 몇 개일까요?',
      ),
      answer: [...replicas.values()].filter(({ role }) => role === 'leader').length,
      why: inBoth(
        'One controller of three cannot commit anything, so no broker becomes leader.',
        '컨트롤러가 셋 중 하나만 남으면 메타데이터를 커밋할 수 없어 새 리더를 정하지 못합니다.',
      ),
      mistakes: [
        mistake(
          1,
          'Brokers do not elect a leader. That takes a majority of the controllers.',
          '리더는 브로커끼리 선출하는 것이 아닙니다. 컨트롤러의 과반수가 필요합니다.',
        ),
        mistake(
          2,
          'Two brokers are up, but followers never accept records from producers.',
          '브로커 둘이 살아 있지만, 팔로워는 프로듀서의 레코드를 받지 않습니다.',
        ),
        mistake(
          3,
          'Three brokers store the partition, but only its leader accepts records.',
          '세 브로커가 파티션을 보관하지만, 레코드를 받는 것은 리더뿐입니다.',
        ),
      ],
      acts,
      shownAtUs,
    }
  },
}

const noSuccessor: Challenge = {
  kind: 'challenge',
  id: 'no-successor',
  goal: inBoth(
    'Kill the leader so that nobody replaces it for ten seconds, although both followers are up.',
    '리더를 강제 종료하되, 두 팔로워가 살아 있는데도 10초 동안 새 리더가 나오지 않게 하세요.',
  ),
  judge: (run, { acts }) => {
    if (wasOrphaned(run)) {
      return solved(
        'A new leader is a record in the metadata log, and only a majority of controllers can commit it.',
        '리더 변경은 메타데이터 로그에 기록되며, 컨트롤러의 과반수가 있어야 커밋됩니다.',
      )
    }
    if (leadersIn(run).size < 2) {
      return missed(
        'The leader was not down for ten seconds with both followers up.',
        '두 팔로워가 살아 있는 채로 리더가 10초 동안 다운된 적이 없습니다.',
      )
    }
    return acts.some(({ who }) => CONTROLLERS.includes(Number(who)))
      ? missed(
          'Two of three controllers are a majority: they chose a leader.',
          '컨트롤러 셋 중 둘은 과반수이므로 리더를 정했습니다.',
        )
      : missed(
          'The controller chose another leader when the session expired. What could stop it?',
          '세션이 만료되자 컨트롤러가 새 리더를 정했습니다. 어떻게 막을 수 있을까요?',
        )
  },
}

const threeInTurn: Challenge = {
  kind: 'challenge',
  id: 'three-in-turn',
  goal: inBoth(
    'Make each controller active once, while the partition keeps its leader.',
    '파티션 리더는 그대로 둔 채, 세 컨트롤러가 한 번씩 액티브 컨트롤러가 되게 하세요.',
  ),
  judge: (run) => {
    if (leadersIn(run).size > 1) return leaderChanged
    const active = [...new Set(changesIn(run, 'controller').flatMap(({ isActive, node }) => (isActive ? node : [])))]
    return active.length < 3
      ? missed(
          `Only these were active: ${active.join(', ')}. An election needs two controllers.`,
          `지금까지 액티브였던 컨트롤러는 ${active.join(', ')}뿐입니다. 선출에는 컨트롤러 둘이 필요합니다.`,
        )
      : solved(
          'Records do not pass through the controllers, so the brokers kept working.',
          '레코드는 컨트롤러를 거치지 않으므로 브로커는 계속 동작했습니다.',
        )
  },
}

export const quorum: Lesson = {
  id: 'quorum',
  part: 'advanced',
  title: inBoth('Controllers: who picks the leader', '컨트롤러 쿼럼과 메타데이터 로그'),
  concept: inBoth(
    'The controllers keep the metadata log, which says who leads each partition. They elect one active controller, and a change counts only when a majority of the quorum has stored it. Records of topics never pass through them.',
    '컨트롤러들은 각 파티션의 리더가 누구인지를 메타데이터 로그에 기록합니다. 그중 하나가 액티브 컨트롤러로 선출되고, 변경은 쿼럼의 과반수가 저장해야 확정됩니다. 토픽의 레코드는 컨트롤러를 거치지 않습니다.',
  ),
  intro: inBoth(
    'Kill controllers one by one. What still works without a majority?',
    '컨트롤러를 하나씩 강제 종료해 보세요. 과반수가 무너져도 계속되는 것은 무엇일까요?',
  ),
  sceneOf: (seed) => threeBrokers(seed, CONTROLLERS),
  figureAt: (run, atUs) => [electionAt(run, atUs)],
  metrics: [
    metrics.activeControllers,
    metrics.underReplicated,
    metrics.failedRequests,
    metrics.acknowledged,
    metrics.lag,
  ],
  tasks: [whoLeads, noSuccessor, threeInTurn],
}
