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
  let [longestUs, sinceUs, offset, isWaiting] = [0, 0, -1, false]
  for (const [index, { atUs }] of recording.steps.entries()) {
    if (isWaiting) longestUs = Math.max(longestUs, atUs - sinceUs)
    const picture = recording.pictureAfter(index + 1)
    const log = leadingReplica(picture)
    if (!isWaiting || log?.highWatermark !== offset) [sinceUs, offset] = [atUs, log?.highWatermark ?? -1]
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
        '그 팔로워는 아직 ISR에 있으므로, 그때까지 가져간 것만 커밋됩니다.',
      ),
      mistakes: [
        mistake(
          log.endOffset,
          'That is the leader’s log end. Two copies are not enough while a third replica is in the ISR.',
          '리더의 로그 끝입니다. 셋째 복제본이 ISR에 있는 동안에는 둘만으로 부족합니다.',
        ),
        mistake(
          log.highWatermark - 1,
          'That is the last committed record. The high watermark is the next offset.',
          '마지막으로 커밋된 레코드입니다. 하이 워터마크는 그다음 오프셋입니다.',
        ),
        mistake(
          0,
          'What was committed stays committed when a replica fails.',
          '복제본이 죽어도 커밋된 것은 커밋된 채로 남습니다.',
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
        '동기화된 복제본이 하나라도 없으면 새로 커밋되는 것이 없습니다. 그 복제본이 돌아오거나 ISR에서 빠지면 다시 진행됩니다.',
      )
    }
    if (leadersIn(run).size > 1) return leaderChanged
    return missed(
      'It waited for less than two seconds. Keep a follower from fetching for longer.',
      '2초보다 짧게 멈췄습니다. 팔로워가 더 오래 페치하지 못하게 하세요.',
    )
  },
}

export const highWatermark: Lesson = {
  id: 'high-watermark',
  title: inBoth('The high watermark: what is committed', '하이 워터마크: 무엇이 커밋되었는가'),
  intro: inBoth(
    'Three brokers keep the same partition. A record is committed when every in-sync replica has it.',
    '세 브로커가 같은 파티션을 보관합니다. 동기화된 모든 복제본이 가진 레코드만 커밋됩니다.',
  ),
  sceneOf: (seed) => threeBrokers(seed),
  metrics: replicationMetrics,
  tasks: [visible, stall],
}
