/** Why every batch carries its leader's epoch: a follower uses it to find where its log has diverged. */

import { inBoth } from '../../bilingual.ts'
import { firstDifference } from '../../explanations/failure.ts'
import { epochsFigure } from '../../figures/epochs.ts'
import { replicationMetrics } from '../../metrics/table.ts'
import { leadingReplica } from '../../recording/picture.ts'
import type { RecordedScene } from '../../recording/recorded-scene.ts'
import { sendsOf, threeBrokers } from '../../scenes/clusters.ts'
import { ignoreEpochs, truncateToWatermark } from '../../scenes/switches.ts'
import { type Act, lasts } from '../../script/act.ts'
import { changesIn, kill, lastPicture, leadersIn } from '../../tasks/findings.ts'
import { type Challenge, missed, mistake, type Prediction, solved, type Verdict } from '../../tasks/task.ts'
import type { Lesson } from '../lesson.ts'

function whyNotDiverged(run: RecordedScene, acts: readonly Act[]): Verdict {
  if (leadersIn(run).size < 2)
    return missed(
      'The same broker leads all the time. Another one must take over.',
      '리더가 바뀌지 않았습니다. 다른 브로커가 이어받아야 합니다.',
    )
  return acts.some((act) => lasts(act) && act.untilMs === undefined)
    ? missed(
        'The old leader is not back. Start it and reconnect it.',
        '이전 리더가 돌아오지 않았습니다. 다시 시작하고 연결하세요.',
      )
    : missed(
        'The old leader had nothing that the others lacked. Isolate it first, and let it take records.',
        '이전 리더만 가진 레코드가 없었습니다. 먼저 격리시키고 레코드를 받게 하세요.',
      )
}

const begins: Prediction = {
  kind: 'prediction',
  id: 'begins',
  ask: async (run) => {
    const { leader } = (await run([])).recording.pictureAt(8_000_000)
    const acts: readonly Act[] = [{ kind: 'isolate', who: String(leader), atMs: 8000 }, kill(leader, 9400)]
    const shownAtUs = 15_000_000
    const { recording, endUs } = await run(acts)
    const picture = recording.pictureAt(endUs)
    const answer = leadingReplica(picture)!.batches.find(({ epoch }) => epoch > 0)!.baseOffset
    const oldEnd = picture.replicas.get(leader)!.endOffset
    return {
      text: inBoth(
        `The leader is isolated at 8 s and killed at 9.4 s, when its log ends at ${oldEnd}. Look at the logs at 8 s. At which offset does the next epoch start?`,
        `리더가 8초에 격리되고, 로그 끝이 ${oldEnd}인 9.4초에 강제 종료됩니다. 8초 시점의 로그를 보세요. 다음 에포크는 어느 오프셋에서 시작할까요?`,
      ),
      answer,
      why: inBoth(
        'The new leader continues where its own log ends.',
        '새 리더는 자기 로그가 끝나는 곳에서 이어 씁니다.',
      ),
      mistakes: [
        mistake(
          0,
          'Offsets continue: an epoch numbers leaderships, not records.',
          '오프셋은 이어집니다. 에포크는 오프셋과 별개로, 리더가 바뀔 때마다 올라가는 번호입니다.',
        ),
        mistake(answer - 1, 'That is the last record of the old epoch.', '이전 에포크의 마지막 레코드입니다.'),
        mistake(
          oldEnd,
          'Only the old leader got that far. The new one reuses those offsets.',
          '그 레코드는 이전 리더에만 있습니다. 새 리더는 같은 오프셋을 다시 사용합니다.',
        ),
      ],
      acts,
      shownAtUs,
    }
  },
}

const cut: Challenge = {
  kind: 'challenge',
  id: 'cut',
  goal: inBoth(
    'Make a follower truncate records from the end of its log.',
    '팔로워가 로그 끝의 레코드를 잘라 내게 하세요.',
  ),
  judge: (run, { acts, switches }) => {
    if (switches.length > 0) return missed('Turn the switch off.', '스위치를 끄세요.')
    const hasTruncated = run.recording.steps.some(({ change }, index) => {
      if (change.kind !== 'truncated') return false
      const log = run.recording.pictureAfter(index).replicas.get(change.node)
      return log?.role === 'follower' && change.endOffset < log.endOffset
    })
    if (!hasTruncated) return whyNotDiverged(run, acts)
    return solved(
      'The new leader told it where the old epoch ended. What lay beyond was never committed.',
      '새 리더가 이전 에포크가 끝난 곳을 알려 주었습니다. 그 뒤의 레코드는 커밋된 적이 없습니다.',
    )
  },
}

const tooMuch: Challenge = {
  kind: 'challenge',
  id: 'too-much',
  goal: inBoth(
    'Use the rule from before KIP-101, and make a follower truncate records that were committed.',
    'KIP-101 이전의 규칙을 켜고, 팔로워가 이미 커밋된 레코드까지 잘라 내게 하세요.',
  ),
  judge: (run, { acts, switches }) => {
    if (!switches.includes(truncateToWatermark.id) || switches.includes(ignoreEpochs.id)) {
      return missed(
        'With epochs a follower removes only what has diverged. Turn on the old rule, and only that.',
        '에포크가 있으면 갈라진 부분만 잘라 냅니다. 이전 규칙의 스위치만 켜세요.',
      )
    }
    const hasCutCommitted = run.recording.steps.some(({ change }, index) => {
      if (change.kind !== 'truncated') return false
      const log = run.recording.pictureAfter(index).replicas.get(change.node)
      // A restart resets a replica's high watermark to its last checkpoint, so this takes the highest that it ever had.
      const committedEnd = Math.max(
        0,
        ...changesIn({ steps: run.recording.steps.slice(0, index) }, 'watermark').flatMap(({ node, offset }) =>
          node === change.node ? offset : [],
        ),
      )
      return log?.role === 'follower' && change.endOffset < Math.min(log.endOffset, committedEnd)
    })
    if (!hasCutCommitted) {
      const hasCut = run.recording.steps.some(
        ({ change }, index) =>
          change.kind === 'truncated' &&
          run.recording.pictureAfter(index).replicas.get(change.node)?.role === 'follower',
      )
      if (!hasCut) return whyNotDiverged(run, acts)
      return missed(
        'It truncated, but the high watermark that it had saved was up to date. Kill it sooner after you isolate it.',
        '잘라 내기는 했지만 저장해 둔 하이 워터마크가 최신 값이었습니다. 격리한 뒤 더 빨리 강제 종료하세요.',
      )
    }
    return solved(
      'Its own high watermark was out of date. It copies those records again, but had it become leader first, they would be lost. Epochs fixed that in Kafka 0.11.',
      '팔로워의 하이 워터마크가 오래된 값이었습니다. 곧 다시 복제하지만, 그 전에 리더가 되었다면 유실되었을 것입니다. Kafka 0.11의 리더 에포크가 이 문제를 해결했습니다.',
    )
  },
}

const twoRecords: Challenge = {
  kind: 'challenge',
  id: 'two-records',
  goal: inBoth(
    'Let followers never truncate, and make two in-sync replicas disagree at one offset.',
    '팔로워가 로그를 잘라 내지 않게 하고, ISR의 두 레플리카가 같은 오프셋에 서로 다른 레코드를 갖게 하세요.',
  ),
  judge: (run, { acts, switches }) => {
    if (!switches.includes(ignoreEpochs.id)) {
      return missed(
        'With epochs a follower truncates before it copies anything. Turn on the planted bug.',
        '에포크가 있으면 팔로워는 복제하기 전에 먼저 잘라 냅니다. 일부러 넣은 버그의 스위치를 켜세요.',
      )
    }
    const { isr, replicas } = lastPicture(run)
    const offset = firstDifference(isr.flatMap((node) => replicas.get(node) ?? []))
    if (offset === undefined) return whyNotDiverged(run, acts)
    return solved(
      `At offset ${offset} the old leader kept its own record and still counts as in sync. Turn the switch off and compare.`,
      `이전 리더가 오프셋 ${offset}에 자기 레코드를 그대로 둔 채 ISR에 들어갔습니다. 스위치를 끄고 비교해 보세요.`,
    )
  },
}

export const leaderEpochs: Lesson = {
  id: 'leader-epochs',
  part: 'advanced',
  title: inBoth('Leader epochs: whose log is right', '리더 에포크와 로그 잘라 내기'),
  concept: inBoth(
    'A leader that fails may hold records that nobody copied, and its successor gives the same offsets to other records. Each batch therefore carries its leader epoch. A replica that returns uses it to find where the logs diverge, and truncates the rest.',
    '장애가 난 리더에는 복제되지 않은 레코드가 남을 수 있고, 새 리더는 같은 오프셋에 다른 레코드를 씁니다. 그래서 배치마다 리더 에포크를 기록합니다. 돌아온 레플리카는 이를 보고 로그가 갈라진 지점부터 잘라 냅니다.',
  ),
  intro: inBoth(
    'The producer uses acks=1. Isolate the leader, so that it writes what nobody copies.',
    '프로듀서는 acks=1입니다. 리더를 격리시켜 복제되지 않는 레코드를 만들어 보세요.',
  ),
  sceneOf: (seed) => ({
    ...threeBrokers(seed),
    // With acks=all the producer would retry the same records at the same offsets, and the logs would differ only in epochs.
    // With one record per batch, a follower that never truncates never fetches from the middle of a batch.
    producers: [
      {
        name: 'shop',
        settings: { acks: '1', 'batch.size': '1' },
        sends: sendsOf(seed, { everyMs: 500, counts: [1, 2] }),
      },
    ],
    switches: [truncateToWatermark, ignoreEpochs],
  }),
  figureAt: ({ recording }, atUs, isNarrow) => epochsFigure(recording, atUs, isNarrow),
  metrics: replicationMetrics,
  tasks: [begins, cut, twoRecords, tooMuch],
}
