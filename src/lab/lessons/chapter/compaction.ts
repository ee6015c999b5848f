/** Two more ways to bound a log: retention by size drops the oldest records, and compaction keeps the last of each key. */

import { inBoth } from '../../bilingual.ts'
import { metrics } from '../../metrics/table.ts'
import { leadingReplica, recordsOf } from '../../recording/picture.ts'
import type { RecordedScene } from '../../recording/recorded-scene.ts'
import { oneBroker, sendsOf } from '../../scenes/clusters.ts'
import { TOPIC } from '../../scenes/scene.ts'
import type { Act } from '../../script/act.ts'
import { changesIn, hasDone, lastPicture, unsent } from '../../tasks/findings.ts'
import { type Challenge, missed, mistake, type Prediction, solved } from '../../tasks/task.ts'
import type { Lesson } from '../lesson.ts'

/** The customers who order once, at the start. */
const STAYS = 'E'
const LEAVES = 'F'
const RECORDS_MAX = 12
/** Under the usual traffic, `retention.bytes` keeps a record for 6 s or more. */
const SHORT_LIFE_US = 4_000_000

const lastRecords = (run: RecordedScene) => recordsOf(leadingReplica(lastPicture(run)))

const survivors: Prediction = {
  kind: 'prediction',
  id: 'survivors',
  ask: async (run) => {
    const acts: readonly Act[] = [{ kind: 'set', who: TOPIC, name: 'cleanup.policy', value: 'compact', atMs: 0 }]
    const compacted = await run(acts)
    const { endOffset, atUs } = changesIn(compacted, 'compacted').find((change) => change.endOffset >= 8)!
    const keys = compacted.deliveries.slice(0, endOffset).map(({ key }) => key)
    const left = recordsOf(leadingReplica(compacted.recording.pictureAt(atUs))).filter(
      ({ offset }) => offset < endOffset,
    )
    const unique = keys.filter((key) => keys.indexOf(key) === keys.lastIndexOf(key))
    return {
      text: inBoth(
        `The first ${endOffset} records have the keys ${keys.join(' ')}. With cleanup.policy=compact, how many remain when these are compacted?`,
        `처음 레코드 ${endOffset}개의 키는 ${keys.join(' ')}입니다. cleanup.policy=compact로 이 레코드들을 컴팩션하면 몇 개가 남을까요?`,
      ),
      answer: left.length,
      why: inBoth(
        'One for each key: the last. They keep their offsets, so the log has gaps.',
        '키마다 마지막 레코드 하나씩입니다. 오프셋은 그대로이므로 로그에 빈자리가 생깁니다.',
      ),
      mistakes: [
        mistake(
          endOffset,
          'A record is removed if a later one has the same key.',
          '뒤에 같은 키의 레코드가 있으면 앞의 것은 지워집니다.',
        ),
        mistake(
          0,
          'That is retention. Compaction does not go by age or size.',
          '그것은 보존 정책에 따른 삭제입니다. 컴팩션은 기간이나 크기를 보지 않습니다.',
        ),
        mistake(
          unique.length,
          'A key that repeats keeps its last record too.',
          '여러 번 나온 키도 마지막 레코드는 남습니다.',
        ),
        mistake(
          1,
          'It keeps the last record of each key, not of the whole log.',
          '로그 전체가 아니라 키마다 마지막 레코드를 남깁니다.',
        ),
      ],
      acts,
      shownAtUs: atUs,
    }
  },
}

const burst: Challenge = {
  kind: 'challenge',
  id: 'burst',
  goal: inBoth(
    'Without changing a setting, get a record deleted less than 4 s after it was written.',
    '설정은 바꾸지 말고, 기록된 지 4초도 안 된 레코드가 삭제되게 하세요.',
  ),
  judge: (run, { acts }) => {
    const isShortLived = changesIn(run, 'start-moved').some(({ atUs, startOffset }) =>
      run.deliveries.some(({ offset = -1, sentUs }) => offset === startOffset - 1 && atUs - sentUs < SHORT_LIFE_US),
    )
    if (isShortLived) {
      return solved(
        'A size limit protects the disk, not the consumers: the more traffic, the shorter the history.',
        '크기 제한은 디스크를 보호할 뿐, 컨슈머를 기다려 주지 않습니다. 트래픽이 몰릴수록 보존되는 기간은 짧아집니다.',
      )
    }
    return hasDone(acts, 'send')
      ? missed(
          'That was too little to fill the log. Send more at once.',
          '로그를 채우기에는 부족합니다. 한 번에 더 많이 보내세요.',
        )
      : missed(
          'This log is limited by size, so only new records push old ones out. Click the shop.',
          '이 로그는 크기로 제한되므로 새 레코드가 들어와야 오래된 레코드가 밀려납니다. shop을 클릭해 보세요.',
        )
  },
}

const everyKey: Challenge = {
  kind: 'challenge',
  id: 'every-key',
  goal: inBoth(
    `End the run with every customer’s latest order in the log, and at most ${RECORDS_MAX} records.`,
    `실행이 끝날 때 모든 고객의 최신 주문이 로그에 있고, 레코드는 ${RECORDS_MAX}개 이하가 되게 하세요.`,
  ),
  settings: ['cleanup.policy', 'retention.bytes'],
  judge: (run) => {
    const early = unsent(run)
    if (early !== undefined) return early
    const records = lastRecords(run)
    const sent = new Set(run.deliveries.flatMap(({ key }) => key ?? []))
    const gone = [...sent].filter((key) => !records.some((record) => record.key === key)).join(', ')
    if (gone !== '') {
      return missed(
        `These keys are gone: ${gone}. Retention deletes the oldest records, whatever their keys.`,
        `사라진 키가 있습니다(${gone}). 보존 정책은 키와 상관없이 오래된 레코드부터 삭제합니다.`,
      )
    }
    return records.length > RECORDS_MAX
      ? missed(
          `The log has ${records.length} records, and most are outdated. Look at cleanup.policy.`,
          `로그에 레코드가 ${records.length}개 있고 대부분은 지난 값입니다. cleanup.policy를 살펴보세요.`,
        )
      : solved(
          'A compacted log grows with its keys, not with time. Reading it from the start restores the latest state of each.',
          '컴팩션한 로그의 크기는 시간이 아니라 키의 수에 비례합니다. 처음부터 읽으면 모든 키의 최신 상태를 복원할 수 있습니다.',
        )
  },
}

const forget: Challenge = {
  kind: 'challenge',
  id: 'forget',
  goal: inBoth(
    `Customer ${LEAVES} closes the account. Remove the order of ${LEAVES} from the log, and keep that of ${STAYS}.`,
    `고객 ${LEAVES}가 탈퇴했습니다. ${STAYS}의 주문은 남기고 ${LEAVES}의 주문만 로그에서 지우세요.`,
  ),
  settings: ['cleanup.policy', 'retention.bytes'],
  judge: (run, { acts }) => {
    const orders = lastRecords(run).filter(({ isTombstone }) => !isTombstone)
    const has = (key: string): boolean => orders.some((order) => order.key === key)
    if (!acts.some((act) => act.kind === 'delete' && act.key === LEAVES)) {
      return missed(
        `Only a later record with the key ${LEAVES} replaces its order. Click the shop and send one without a value.`,
        `${LEAVES}의 주문은 같은 키의 레코드로만 대체됩니다. shop을 클릭해 값이 없는 레코드를 보내세요.`,
      )
    }
    if (!has(STAYS)) {
      return missed(
        `The order of ${STAYS} is gone too. Look at cleanup.policy.`,
        `${STAYS}의 주문도 사라졌습니다. cleanup.policy를 살펴보세요.`,
      )
    }
    return has(LEAVES) || !run.deliveries.some(({ key }) => key === LEAVES)
      ? missed(
          'The order is still there. The cleaner works only on compacted topics, and never on the newest segment.',
          '주문이 아직 남아 있습니다. 클리너는 컴팩션 토픽만 정리하며, 액티브 세그먼트는 건드리지 않습니다.',
        )
      : solved(
          'The tombstone replaced the order. It stays for delete.retention.ms, so that consumers learn of the deletion.',
          '툼스톤이 주문을 대체했습니다. 컨슈머가 삭제를 알 수 있도록 툼스톤은 delete.retention.ms 동안 남습니다.',
        )
  },
}

export const compaction: Lesson = {
  id: 'compaction',
  title: inBoth('Retention by size, and compaction', '크기 기준 보존과 로그 컴팩션'),
  concept: inBoth(
    'Retention can also go by size: the oldest segment is deleted if the rest still fills retention.bytes. Compaction keeps the latest record of each key instead, however old it is. That suits a topic of states, in which only the last value counts.',
    '보존은 크기로도 정할 수 있습니다. retention.bytes만큼은 남기고 오래된 세그먼트부터 삭제합니다. 컴팩션은 아무리 오래되어도 키마다 최신 레코드를 남기므로, 마지막 값만 중요한 데이터에 알맞습니다.',
  ),
  intro: inBoth(
    `The key is the customer. ${STAYS} and ${LEAVES} order only once: watch what happens to them.`,
    `키는 고객입니다. 한 번만 주문한 ${STAYS}와 ${LEAVES}가 어떻게 되는지 보세요.`,
  ),
  sceneOf: (seed) => {
    // Twenty records, so that the picture shows the whole log.
    const traffic = { everyMs: 1200, keys: [...'ABCD'].slice(0, 2 + (seed % 3)), untilMs: 24_000 }
    const scene = oneBroker(seed, traffic)
    const sends = sendsOf(seed, traffic).map((send, index) => ({ ...send, key: [STAYS, LEAVES][index] ?? send.key! }))
    return {
      ...scene,
      settings: { ...scene.settings, 'log.cleaner.backoff.ms': '500' },
      network: { latencyMinUs: 30_000, latencyMeanUs: 32_000 },
      topicSettings: {
        'retention.bytes': '700',
        'segment.ms': '3000',
        'min.cleanable.dirty.ratio': '0.1',
        'delete.retention.ms': '6000',
      },
      producers: [{ name: 'shop', settings: {}, sends }],
      view: { kind: 'partitions', colourBy: 'key' },
      knobs: [
        { target: TOPIC, name: 'cleanup.policy', values: ['delete', 'compact'] },
        { target: TOPIC, name: 'retention.bytes', values: ['700', '1500', '-1'] },
      ],
    }
  },
  metrics: [metrics.acknowledged, metrics.stored, metrics.storedKeys, metrics.logStart],
  details: ['metrics'],
  tasks: [survivors, burst, everyKey, forget],
}
