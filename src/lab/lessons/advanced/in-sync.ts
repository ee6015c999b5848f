/** Which replicas must have a record, and which may become leader: the ISR, min.insync.replicas and acks. */

import { inBoth } from '../../bilingual.ts'
import { lostRecords } from '../../metrics/measures.ts'
import { replicationMetrics } from '../../metrics/table.ts'
import { threeBrokers } from '../../scenes/clusters.ts'
import { TOPIC } from '../../scenes/scene.ts'
import { anyReplicaMayLead, UNCLEAN_ELECTION } from '../../scenes/switches.ts'
import { valueAfter } from '../../script/settings.ts'
import { changesIn, followersIn, kill, lastPicture, leaderChanged, leadersIn } from '../../tasks/findings.ts'
import { type Challenge, missed, mistake, type Prediction, solved } from '../../tasks/task.ts'
import type { Lesson } from '../lesson.ts'

const left: Prediction = {
  kind: 'prediction',
  id: 'left-in-sync',
  ask: async (run) => {
    const acts = followersIn((await run([])).recording.pictureAt(8_000_000)).map((node) => kill(node, 8000))
    const shownAtUs = 15_000_000
    return {
      text: inBoth(
        'Both followers are killed at 8 s. How many replicas are in sync at 15 s?',
        '8초에 두 팔로워가 모두 강제 종료됩니다. 15초에 ISR에는 레플리카가 몇 개 있을까요?',
      ),
      answer: (await run(acts)).recording.pictureAt(shownAtUs).isr.length,
      why: inBoth(
        'Only the leader. That is below min.insync.replicas, so it refuses records.',
        '리더뿐입니다. min.insync.replicas보다 적으므로 쓰기를 거부합니다.',
      ),
      mistakes: [
        mistake(
          3,
          'There are three replicas, but the controller removes two from the ISR when their sessions expire.',
          '레플리카는 셋이지만, 세션이 만료되면 컨트롤러가 둘을 ISR에서 뺍니다.',
        ),
        mistake(
          2,
          'min.insync.replicas keeps nobody in the ISR. It decides what the leader accepts.',
          'min.insync.replicas는 ISR의 크기를 유지해 주지 않습니다. 리더가 쓰기를 받을지 정할 뿐입니다.',
        ),
        mistake(0, 'The leader counts too.', '리더도 포함됩니다.'),
      ],
      acts,
      shownAtUs,
    }
  },
}

const refused: Challenge = {
  kind: 'challenge',
  id: 'refused',
  goal: inBoth(
    'Make the leader answer NOT_ENOUGH_REPLICAS, without touching it.',
    '리더는 건드리지 말고, 리더가 NOT_ENOUGH_REPLICAS로 응답하게 하세요.',
  ),
  settings: ['min.insync.replicas'],
  judge: (run) => {
    if (leadersIn(run).size > 1) return leaderChanged
    return changesIn(run, 'refused').some(({ error }) => error === 'NOT_ENOUGH_REPLICAS')
      ? solved(
          'The ISR is smaller than min.insync.replicas: the leader prefers durability to availability.',
          'ISR이 min.insync.replicas보다 작습니다. 리더는 가용성보다 내구성을 우선합니다.',
        )
      : missed(
          'Every request found at least min.insync.replicas in sync.',
          '지금까지 요청이 올 때마다 ISR의 크기가 min.insync.replicas 이상이었습니다.',
        )
  },
}

const everybodyLeads: Challenge = {
  kind: 'challenge',
  id: 'everybody-leads',
  goal: inBoth(
    'Let each broker lead once, and have all three in sync at the end.',
    '세 브로커가 한 번씩 리더가 되고, 실행이 끝날 때는 모두 ISR에 있게 하세요.',
  ),
  judge: (run) => {
    const leaders = [...leadersIn(run)]
    if (leaders.length < 3)
      return missed(
        `Only these have led: ${leaders.join(', ')}.`,
        `지금까지 리더였던 브로커는 ${leaders.join(', ')}뿐입니다.`,
      )
    return lastPicture(run).isr.length < 3
      ? missed(
          'At the end not all are in sync. Start them early enough to catch up.',
          '실행이 끝날 때 ISR에 없는 브로커가 있습니다. 따라잡을 수 있게 일찍 시작하세요.',
        )
      : solved(
          'Each broker that came back fetched what it had missed, and rejoined the ISR.',
          '돌아온 브로커는 놓친 레코드를 복제하고 ISR에 다시 들어갔습니다.',
        )
  },
}

const acksOne: Challenge = {
  kind: 'challenge',
  id: 'acks-one',
  goal: inBoth(
    'Set acks=1 and lose acknowledged records, with the switch off.',
    '스위치는 끈 채 acks=1로 바꾸고, ack를 받은 레코드를 유실시켜 보세요.',
  ),
  settings: ['acks'],
  judge: (run, { acts, switches }) => {
    if (switches.length > 0) return missed('Turn the switch off.', '스위치를 끄세요.')
    if (!acts.some((act) => act.kind === 'set' && act.value === '1')) {
      return missed(
        'Set acks=1 first. With acks=all the leader waits for its followers.',
        '먼저 acks=1로 바꾸세요. acks=all이면 리더가 팔로워를 기다립니다.',
      )
    }
    if (lostRecords(run, run.endUs) > 0) {
      return solved(
        'The leader acknowledged records that only it had. Its successor never saw them.',
        '리더가 복제되지 않은 레코드에 ack를 보냈고, 새 리더에는 그 레코드가 없습니다.',
      )
    }
    return leadersIn(run).size > 1
      ? missed(
          'The followers had copied everything. Isolate the leader shortly before you kill it.',
          '팔로워가 이미 모두 복제했습니다. 리더를 강제 종료하기 직전에 격리시키세요.',
        )
      : missed(
          'The first leader still has everything. Another broker must take over.',
          '기존 리더가 레코드를 모두 가지고 있습니다. 다른 브로커가 이어받아야 합니다.',
        )
  },
}

const lost: Challenge = {
  kind: 'challenge',
  id: 'lost',
  goal: inBoth(
    'Allow unclean leader elections, and lose records that were acknowledged with acks=all.',
    '언클린 리더 선출을 허용하고, acks=all로 ack를 받은 레코드를 유실시켜 보세요.',
  ),
  settings: [UNCLEAN_ELECTION],
  judge: (run, { acts }) => {
    if (valueAfter(run.scene, acts, TOPIC, UNCLEAN_ELECTION).toLowerCase() !== 'true') {
      return missed(
        'Turn the switch on, or set unclean.leader.election.enable. Without it, a replica that lacks committed records does not lead.',
        '스위치나 unclean.leader.election.enable 설정을 켜세요. 꺼져 있으면 커밋된 레코드가 빠진 레플리카는 리더가 되지 않습니다.',
      )
    }
    return lostRecords(run, run.endUs) > 0
      ? solved(
          'A replica that had missed records leads. The setting trades records for availability, and is off by default since Kafka 0.11 (KIP-106).',
          '레코드를 놓친 레플리카가 리더가 되었습니다. 가용성을 위해 유실을 감수하는 설정이며, Kafka 0.11부터 기본값은 false입니다(KIP-106).',
        )
      : missed(
          'Every leader had been in sync. Leave only a replica that has missed records.',
          '리더가 된 레플리카는 모두 ISR에 있었습니다. 레코드를 놓친 레플리카만 남겨 보세요.',
        )
  },
}

export const inSync: Lesson = {
  id: 'in-sync',
  part: 'advanced',
  title: inBoth('In-sync replicas and acks', '인-싱크 레플리카(ISR)와 acks'),
  concept: inBoth(
    'The ISR is the set of replicas that keep up with the leader. With acks=all the leader answers when all of them have the record, and refuses it if they are fewer than min.insync.replicas. By default only a replica with every committed record may lead.',
    'ISR은 리더를 제때 따라가는 레플리카의 집합입니다. acks=all이면 리더는 ISR 전체에 복제된 뒤 응답하고, ISR이 min.insync.replicas보다 작으면 쓰기를 거부합니다. 기본적으로 커밋된 레코드를 모두 가진 레플리카만 리더가 됩니다.',
  ),
  intro: inBoth(
    'How much can fail before the producer is refused, and before a record is lost?',
    '장애가 어디까지 번지면 쓰기가 거부되고, 레코드가 유실될까요?',
  ),
  sceneOf: (seed) => ({
    ...threeBrokers(seed),
    switches: [anyReplicaMayLead],
    knobs: [
      { target: 'shop', name: 'acks', values: ['all', '1', '0'] },
      { target: TOPIC, name: 'min.insync.replicas', values: ['1', '2', '3'] },
    ],
  }),
  metrics: replicationMetrics,
  details: ['metrics'],
  tasks: [left, refused, everybodyLeads, acksOne, lost],
}
