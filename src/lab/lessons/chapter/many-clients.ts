/** Many producers and many consumers: producers share a log, each group reads all of it, and members share the partitions. */

import { inBoth } from '../../bilingual.ts'
import { lagOf, processedRecords } from '../../metrics/measures.ts'
import { groupLag, metrics } from '../../metrics/table.ts'
import { ownedBy, ownersAt } from '../../recording/owners.ts'
import { memberOf, oneBroker, sendsOf } from '../../scenes/clusters.ts'
import { changesIn, lastPicture } from '../../tasks/findings.ts'
import { type Challenge, missed, mistake, type Prediction, solved } from '../../tasks/task.ts'
import type { Lesson } from '../lesson.ts'

const PARTITIONS = 2
/** The producers stop early, so that the consumers finish. */
const SENDING_MS = 26_000
const LAG_MIN = 20

const howOften: Prediction = {
  kind: 'prediction',
  id: 'how-often',
  ask: async (run) => {
    const plain = await run([])
    const [web, app] = plain.scene.producers.map(({ sends }) => sends.reduce((sum, { count }) => sum + count, 0)) as [
      number,
      number,
    ]
    const all = web + app
    return {
      text: inBoth(
        `web sends ${web} records and app ${app}. ann and bob are in the group billing, cho is in audit. How many records do the three process in total?`,
        `web은 레코드 ${web}개, app은 ${app}개를 보냅니다. ann과 bob은 billing 그룹, cho는 audit 그룹입니다. 셋이 처리하는 레코드는 모두 몇 개일까요?`,
      ),
      answer: processedRecords(plain, plain.endUs),
      why: inBoth(
        'Each group gets every record once. Its members share the partitions.',
        '각 그룹은 모든 레코드를 한 번씩 받고, 멤버들은 파티션을 나눠 읽습니다.',
      ),
      mistakes: [
        mistake(
          all,
          'A queue would do that. Reading removes nothing from a log.',
          '큐라면 그렇습니다. 로그의 레코드는 읽어도 사라지지 않습니다.',
        ),
        mistake(
          3 * all,
          'ann and bob are one group: each record goes to only one of them.',
          'ann과 bob은 한 그룹이므로 레코드는 둘 중 하나에게만 갑니다.',
        ),
        mistake(
          4 * all,
          'Partitions are not copies: each record is in only one.',
          '파티션은 복제본이 아닙니다. 레코드는 한 파티션에만 있습니다.',
        ),
      ],
      acts: [],
      shownAtUs: plain.endUs,
    }
  },
}

const idle: Challenge = {
  kind: 'challenge',
  id: 'idle',
  goal: inBoth(
    'End the run with all three consumers up, and one of them without a partition.',
    '세 컨슈머가 모두 살아 있고 그중 하나는 파티션이 없는 상태로 실행을 끝내세요.',
  ),
  settings: ['group.id'],
  judge: (run) => {
    const members = [...lastPicture(run).members.values()]
    if (members.some(({ state }) => state === 'gone'))
      return missed('A consumer is down. Start it again.', '꺼져 있는 컨슈머가 있습니다. 다시 시작하세요.')
    if (new Set(members.map(({ group }) => group)).size > 1) {
      return missed(
        'Each group gets both partitions, and no group has more than two members.',
        '그룹마다 두 파티션을 모두 받고, 멤버가 둘보다 많은 그룹이 없습니다.',
      )
    }
    const { ownerships, endUs } = run
    const joinedUs = changesIn(run, 'member').findLast(({ state }) => state === 'joining')!.atUs
    const isSettled =
      ownersAt(
        ownerships.filter(({ fromUs }) => fromUs > joinedUs),
        endUs,
      ).size === PARTITIONS
    return isSettled && members.some(({ client }) => ownedBy(ownerships, client, endUs).length === 0)
      ? solved(
          'A partition has one owner per group, so the partition count limits how many members can work.',
          '파티션은 그룹마다 멤버 하나만 담당하므로, 파티션 수보다 많은 멤버는 놀게 됩니다.',
        )
      : missed(
          'The group has not finished sharing out two partitions. Change it earlier.',
          '그룹이 리밸런스를 끝내지 못했습니다. 더 일찍 바꾸세요.',
        )
  },
}

const independent: Challenge = {
  kind: 'challenge',
  id: 'independent',
  goal: inBoth(
    `Let audit fall ${LAG_MIN} records behind billing, and then catch up.`,
    `audit이 billing보다 레코드 ${LAG_MIN}개만큼 뒤처졌다가 다시 따라잡게 하세요.`,
  ),
  judge: (run) => {
    const gapAt = (atUs: number): number => lagOf(run, atUs, 'audit') - lagOf(run, atUs, 'billing')
    const gaps = changesIn(run, 'position').map(({ atUs }) => gapAt(atUs))
    const widest = Math.max(0, ...gaps)
    if (widest >= LAG_MIN) {
      return gapAt(run.endUs) > LAG_MIN / 4
        ? missed(
            'audit is still behind at the end. Bring cho back.',
            '끝날 때까지 audit이 뒤처져 있습니다. cho를 다시 시작하세요.',
          )
        : solved(
            'Each group has its own offsets. A slow reader holds up neither producers nor other groups.',
            '그룹마다 오프셋이 따로 있습니다. 느린 그룹은 프로듀서도 다른 그룹도 막지 않습니다.',
          )
    }
    return -Math.min(0, ...gaps) > widest
      ? missed('It was billing that fell behind. Who is in audit?', '뒤처진 쪽은 billing입니다. audit에는 누가 있나요?')
      : missed(
          `audit was at most ${widest} records behind. Keep cho away for longer.`,
          `audit은 최대 ${widest}개 뒤처졌습니다. cho를 더 오래 멈추세요.`,
        )
  },
}

export const manyClients: Lesson = {
  id: 'many-clients',
  title: inBoth('Many producers, many consumers', '다중 프로듀서, 다중 컨슈머'),
  concept: inBoth(
    'Any number of producers can write to one topic, so their records become a single stream. Any number of consumer groups can read it without disturbing each other, because each group has its own offsets.',
    '여러 프로듀서가 한 토픽에 쓰면 레코드가 하나의 스트림으로 모입니다. 컨슈머 그룹마다 오프셋이 따로 있으므로, 여러 그룹이 서로 방해하지 않고 같은 스트림을 읽을 수 있습니다.',
  ),
  intro: inBoth(
    'A record has the colour of its producer. Two groups read all of them, each at its own pace.',
    '레코드의 색은 프로듀서를 나타냅니다. 두 그룹이 각자의 속도로 전부 읽습니다.',
  ),
  sceneOf: (seed) => {
    const producer = (name: string, everyMs: number) => ({
      name,
      // Records without a key change partition after batch.size bytes (KIP-794). The default would hardly ever do so here.
      settings: { 'batch.size': '512' },
      sends: sendsOf(seed, { everyMs, counts: [1, 2], untilMs: SENDING_MS }),
    })
    return {
      ...oneBroker(seed, { everyMs: SENDING_MS }),
      partitions: PARTITIONS,
      producers: [producer('web', 700), producer('app', 900)],
      consumers: [memberOf('billing', 'ann'), memberOf('billing', 'bob'), memberOf('audit', 'cho')],
      view: { kind: 'partitions', colourBy: 'producer' },
      knobs: ['bob', 'cho'].map((target) => ({ target, name: 'group.id', values: ['billing', 'audit', 'search'] })),
    }
  },
  metrics: [metrics.acknowledged, metrics.processed, groupLag('billing'), groupLag('audit')],
  details: ['metrics'],
  tasks: [howOften, idle, independent],
}
