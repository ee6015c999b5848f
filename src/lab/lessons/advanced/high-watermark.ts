/** What is committed: the high watermark, and what it waits for. */

import { inBoth } from '../../bilingual.ts'
import { replicationMetrics } from '../../metrics/table.ts'
import { leadingReplica } from '../../recording/picture.ts'
import type { Recording } from '../../recording/recording.ts'
import { threeBrokers } from '../../scenes/clusters.ts'
import { followersIn, kill, leaderChanged, leadersIn } from '../../tasks/findings.ts'
import { type Challenge, missed, mistake, type Prediction, solved } from '../../tasks/task.ts'
import type { Lesson } from '../lesson.ts'

const STALL_US = 2_000_000

/** The longest time for which the first leader ran with records above a high watermark that did not move. */
function longestStallUs(recording: Recording): number {
  let longestUs = 0
  let sinceUs = 0
  let offset = -1
  let isWaiting = false
  for (const [index, { atUs }] of recording.steps.entries()) {
    if (isWaiting) longestUs = Math.max(longestUs, atUs - sinceUs)
    const picture = recording.pictureAfter(index + 1)
    const log = leadingReplica(picture)
    if (!isWaiting || log?.highWatermark !== offset) {
      sinceUs = atUs
      offset = log?.highWatermark ?? -1
    }
    isWaiting = log?.role === 'leader' && picture.leaderEpoch === 0 && log.endOffset > offset
  }
  return longestUs
}

const visible: Prediction = {
  kind: 'prediction',
  id: 'visible',
  ask: async (run) => {
    const { recording } = await run([])
    const [follower] = followersIn(recording.pictureAt(8_000_000))
    const acts = [kill(follower!, 8000)]
    const shownAtUs = 10_000_000
    const log = leadingReplica((await run(acts)).recording.pictureAt(shownAtUs))!
    return {
      text: inBoth(
        `Broker ${follower}, a follower, is killed at 8 s. Look at the logs at that time. What is the leader’s high watermark at 10 s?`,
        `팔로워인 ${follower}번 브로커가 8초에 강제 종료됩니다. 그때의 로그를 보세요. 10초에 리더의 하이 워터마크는 얼마일까요?`,
      ),
      answer: log.highWatermark,
      why: inBoth(
        'The follower is still in the ISR, so only what it had fetched is committed.',
        '그 팔로워가 아직 ISR에 남아 있으므로, 그 팔로워가 복제한 레코드까지만 커밋됩니다.',
      ),
      mistakes: [
        mistake(
          log.endOffset,
          'That is the leader’s log end. Two copies are not enough while a third replica is in the ISR.',
          '리더의 로그 끝입니다. 세 번째 레플리카가 ISR에 있는 동안에는 둘만으로 부족합니다.',
        ),
        mistake(
          log.highWatermark - 1,
          'That is the last committed record. The high watermark is the next offset.',
          '마지막으로 커밋된 레코드입니다. 하이 워터마크는 그다음 오프셋입니다.',
        ),
        mistake(
          0,
          'What was committed stays committed when a replica fails.',
          '레플리카에 장애가 나도 이미 커밋된 레코드는 취소되지 않습니다.',
        ),
      ],
      acts,
      shownAtUs,
    }
  },
}

const stall: Challenge = {
  kind: 'challenge',
  id: 'stall',
  goal: inBoth(
    'Stop the high watermark for two seconds while the leader’s log grows.',
    '리더의 로그가 늘어나는 동안 하이 워터마크를 2초 동안 멈추게 하세요.',
  ),
  judge: (run) => {
    if (longestStallUs(run.recording) >= STALL_US) {
      return solved(
        'While an in-sync replica is missing, nothing new is committed. That ends when it returns or leaves the ISR.',
        'ISR의 레플리카가 하나라도 응답하지 않으면 새 레코드는 커밋되지 않습니다. 그 레플리카가 돌아오거나 ISR에서 빠지면 다시 진행됩니다.',
      )
    }
    if (leadersIn(run).size > 1) return leaderChanged
    return missed(
      'It waited for less than two seconds. Keep a follower from fetching for longer.',
      '2초보다 짧게 멈췄습니다. 팔로워가 더 오래 복제하지 못하게 하세요.',
    )
  },
}

export const highWatermark: Lesson = {
  id: 'high-watermark',
  part: 'advanced',
  title: inBoth('The high watermark: what is committed', '하이 워터마크와 커밋된 레코드'),
  concept: inBoth(
    'A record is committed when all of the ISR, at least min.insync.replicas, have it. The high watermark marks that point. Consumers read only below it, so they see nothing that a failover could take back.',
    '레코드는 ISR 전체(min.insync.replicas개 이상)에 복제되어야 커밋됩니다. 그 경계가 하이 워터마크입니다. 컨슈머는 그 앞까지만 읽으므로 페일오버로 사라질 레코드는 읽지 않습니다.',
  ),
  intro: inBoth(
    'Three brokers keep the same partition. Stop a follower and watch the consumer.',
    '세 브로커가 같은 파티션을 복제합니다. 팔로워를 멈추고 컨슈머를 지켜보세요.',
  ),
  sceneOf: (seed) => threeBrokers(seed),
  metrics: replicationMetrics,
  tasks: [visible, stall],
}
