/** Where a consumer resumes, and the consequences of committing before or after processing. */

import { inBoth } from '../../bilingual.ts'
import { groupLag, metrics } from '../../metrics/table.ts'
import { skippedOffsets } from '../../recording/picture.ts'
import type { RecordedScene } from '../../recording/recorded-scene.ts'
import { oneConsumer } from '../../scenes/clusters.ts'
import { autoCommit, commitByHand, commitFirst } from '../../scenes/switches.ts'
import type { Act } from '../../script/act.ts'
import { absencesOf, lastPicture, workAfter } from '../../tasks/findings.ts'
import { type Challenge, missed, mistake, type Prediction, solved, type Verdict } from '../../tasks/task.ts'
import type { Lesson } from '../lesson.ts'

const KILLED_MS = 9300
/** More than two polls return. */
const REPEATED_MIN = 9

const wasIdle = missed(
  'It was idle when it went down. Kill it while it processes records.',
  '종료되었을 때 처리 중인 레코드가 없었습니다. 레코드를 처리하는 동안 강제 종료하세요.',
)

/** Undefined if the consumer went down and came back. */
function notRestarted(run: RecordedScene, acts: readonly Act[]): Verdict | undefined {
  const absences = absencesOf(run, acts).filter(({ kind }) => kind !== 'pause')
  if (absences.length === 0)
    return missed('The consumer has not been killed yet.', '컨슈머를 아직 강제 종료하지 않았습니다.')
  if (absences.some(({ untilMs }) => untilMs !== undefined)) return undefined
  return missed('Nobody has taken its place. Start it again.', '이어서 읽을 컨슈머가 없습니다. 다시 시작하세요.')
}

const resumes: Prediction = {
  kind: 'prediction',
  id: 'goes-on',
  ask: async (run) => {
    const acts: readonly Act[] = [{ kind: 'kill', who: 'billing', atMs: KILLED_MS, untilMs: KILLED_MS + 1000 }]
    const killed = await run(acts)
    const work = workAfter(killed, 9_000_000)
    const next = workAfter(killed, KILLED_MS * 1000)
    const range = `${work.baseOffset}–${work.endOffset - 1}`
    return {
      text: inBoth(
        `At 9.3 s the consumer is killed while it processes offsets ${range}. It restarts a second later. At which offset does it resume?`,
        `9.3초에 컨슈머가 오프셋 ${range} 처리 도중 강제 종료됩니다. 1초 뒤 다시 시작하면 어느 오프셋부터 읽을까요?`,
      ),
      answer: next.baseOffset,
      why: inBoth(
        'At the committed offset: just after the last record that it had finished.',
        '커밋된 오프셋부터입니다. 처리를 마친 마지막 레코드의 바로 다음입니다.',
      ),
      mistakes: [
        mistake(
          work.endOffset,
          'That was its position, which it had not committed.',
          '거기까지 읽기는 했지만 커밋하지는 않았습니다.',
        ),
        mistake(
          next.baseOffset - 1,
          'The committed offset is the next one to read, not the last one read.',
          '커밋하는 값은 마지막으로 읽은 오프셋이 아니라 다음에 읽을 오프셋입니다.',
        ),
        mistake(
          0,
          'Only a group without a valid offset follows auto.offset.reset, whose default is the end of the log.',
          '유효한 오프셋이 없을 때만 auto.offset.reset을 따르며, 그 기본값도 처음이 아니라 로그의 끝입니다.',
        ),
      ],
      acts,
      shownAtUs: next.atUs,
    }
  },
}

const twice: Challenge = {
  kind: 'challenge',
  id: 'twice',
  goal: inBoth('Make the consumer receive the same record twice.', '컨슈머가 같은 레코드를 두 번 받게 하세요.'),
  judge: (run, { acts, switches }) => {
    if (lastPicture(run).begun.some((times) => times > 1)) {
      return solved(
        'It had not committed those records, so it resumed before them. That is “at least once”.',
        '그 레코드를 커밋하지 않았으므로 그 앞에서 다시 시작했습니다. 이것이 “최소 한 번(at least once)”입니다.',
      )
    }
    if (switches.includes(commitFirst.id)) {
      return missed(
        'A consumer that commits first never sees a record again. Turn the switch off.',
        '먼저 커밋하는 컨슈머는 같은 레코드를 다시 받지 않습니다. 스위치를 끄세요.',
      )
    }
    return notRestarted(run, acts) ?? wasIdle
  },
}

const never: Challenge = {
  kind: 'challenge',
  id: 'never',
  goal: inBoth(
    'Make the group skip a record: committed, but never fully processed.',
    '그룹이 레코드를 건너뛰게 하세요. 커밋은 되었지만 끝까지 처리되지 않아야 합니다.',
  ),
  judge: (run, { acts, switches }) => {
    if (skippedOffsets(lastPicture(run)).length > 0) {
      return solved(
        'It committed and then went down before it finished, so the group resumes after the record. That is “at most once”.',
        '커밋한 뒤 처리를 마치기 전에 종료되어, 그룹은 그 레코드 다음부터 이어 갑니다. 이것이 “최대 한 번(at most once)”입니다.',
      )
    }
    const commitsLast = missed(
      'It commits only what it has processed, so it gets the rest again. When would it have to commit?',
      '처리한 것만 커밋하므로 나머지는 다시 받습니다. 언제 커밋해야 건너뛰게 될까요?',
    )
    return notRestarted(run, acts) ?? (switches.includes(commitFirst.id) ? wasIdle : commitsLast)
  },
}

const automatic: Challenge = {
  kind: 'challenge',
  id: 'automatic',
  goal: inBoth(
    `Turn auto-commit on, and make the consumer receive ${REPEATED_MIN} records or more a second time.`,
    `자동 커밋을 켜고, 컨슈머가 레코드 ${REPEATED_MIN}개 이상을 다시 받게 하세요.`,
  ),
  judge: (run, { acts, switches }) => {
    if (!switches.includes(autoCommit.id)) return missed('Turn auto-commit on first.', '먼저 자동 커밋을 켜세요.')
    const count = metrics.repeated.at(run, run.endUs)
    if (count >= REPEATED_MIN) {
      return solved(
        'After a crash, everything since the last commit comes again: by default up to about 5 s of records.',
        '장애가 나면 마지막 커밋 이후의 레코드를 모두 다시 받습니다. 기본 설정에서는 길면 5초쯤의 분량입니다.',
      )
    }
    return (
      notRestarted(run, acts) ??
      missed(
        `Only ${count} came again. Kill it just before a commit, not just after one.`,
        `다시 받은 레코드가 ${count}개뿐입니다. 커밋 직후가 아니라 직전에 강제 종료하세요.`,
      )
    )
  },
}

export const offsets: Lesson = {
  id: 'offsets',
  title: inBoth('Consumers and offsets', '컨슈머와 오프셋'),
  concept: inBoth(
    'A consumer reads a partition in order and commits the offset of the next record, so that it can resume there after a restart. By default it commits automatically every 5 s. This one commits after each poll, once it has processed the records.',
    '컨슈머는 파티션을 순서대로 읽고, 재시작해도 이어 읽을 수 있게 다음에 읽을 오프셋을 커밋합니다. 기본 설정은 5초마다 자동 커밋이지만, 이 컨슈머는 poll한 레코드를 다 처리한 뒤 커밋합니다.',
  ),
  intro: inBoth(
    'The consumer reads, processes and commits. Click it and kill it while it works.',
    '컨슈머가 읽고, 처리하고, 커밋합니다. 처리하는 도중에 강제 종료해 보세요.',
  ),
  sceneOf: (seed) => ({ ...oneConsumer(seed), switches: [commitFirst, commitByHand, autoCommit] }),
  metrics: [metrics.processed, metrics.repeated, metrics.skipped, groupLag('billing')],
  details: ['logs'],
  tasks: [resumes, twice, never, automatic],
}
