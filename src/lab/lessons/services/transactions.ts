/** Transactions: what the two isolation levels see of an abort, the last stable offset, and fencing. */

import { inBoth } from '../../bilingual.ts'
import type { Metric } from '../../metrics/table.ts'
import { orderOf } from '../../recording/batch-content.ts'
import type { RecordedScene } from '../../recording/recorded-scene.ts'
import { lastStableOffset, transactionStates } from '../../recording/transactions.ts'
import type { SceneApp } from '../../scenes/app.ts'
import { TRANSACTION_TIMEOUT } from '../../scenes/app-settings.ts'
import { memberOf, oneBroker, sendsOf } from '../../scenes/clusters.ts'
import { partitionName, type Scene, type SceneConsumer, TOPIC } from '../../scenes/scene.ts'
import type { Act } from '../../script/act.ts'
import { changesIn, startOf } from '../../tasks/findings.ts'
import { type Challenge, missed, mistake, type Prediction, solved } from '../../tasks/task.ts'
import { type ExhibitItem, literal, type Phrase, phrase } from '../exhibit.ts'
import type { Lesson } from '../lesson.ts'
import { factsIn, isCommanded, lastOutage, logAt, processedBy, recordsAt } from './findings.ts'

const PAYMENTS = 'payments'
const BLOCKED_MIN = 3

function sceneOf(seed: number): Scene {
  const scene = oneBroker(seed, { everyMs: 1000 })
  const reader = (name: string, level: string): SceneConsumer => {
    const member = memberOf(name, name)
    return {
      ...member,
      label: inBoth(level, level),
      topics: [TOPIC, PAYMENTS],
      settings: { ...member.settings, 'isolation.level': level },
    }
  }
  const shop: SceneApp = {
    name: 'shop',
    program: 'checkout',
    role: 'producer',
    label: inBoth('transactional', '트랜잭션 사용'),
    writes: [TOPIC, PAYMENTS],
    settings: { [TRANSACTION_TIMEOUT]: '10000' },
    commands: [{ id: 'abort', name: inBoth('Abort the transaction', '트랜잭션 중단(abort)') }],
  }
  const sends = sendsOf(seed, { everyMs: 3000, keys: ['K'], untilMs: 29_000 }).map((send) => ({
    ...send,
    atMs: send.atMs + 1500,
  }))
  return {
    ...scene,
    settings: {
      ...scene.settings,
      'transaction.state.log.num.partitions': '1',
      'transaction.abort.timed.out.transaction.cleanup.interval.ms': '500',
    },
    moreTopics: [{ name: PAYMENTS, partitions: 1, settings: {} }],
    producers: [{ name: 'kiosk', settings: {}, sends }],
    consumers: [reader('billing', 'read_committed'), reader('audit', 'read_uncommitted')],
    apps: [
      shop,
      {
        ...shop,
        name: 'shop2',
        label: inBoth('same id', '같은 ID'),
        isSpare: true,
        commands: [],
      },
    ],
  }
}

/** The offsets of a topic's aborted records. */
function abortedAt(run: RecordedScene, topic: string, atUs: number): ReadonlySet<number> {
  const batches = logAt(run, topic, atUs)?.batches ?? []
  const states = transactionStates(batches)
  const aborted = batches.filter(({ baseOffset }) => states.get(baseOffset) === 'aborted')
  return new Set(aborted.flatMap(({ content }) => content!.records.map(({ offset }) => offset)))
}

function abortedReadBy(run: RecordedScene, client: string, atUs: number): number {
  return [TOPIC, PAYMENTS].flatMap((topic) => {
    const aborted = abortedAt(run, topic, atUs)
    return processedBy(run, client, topic, atUs).filter(({ offset }) => aborted.has(offset))
  }).length
}

/** The kiosk's batches that wait behind an open transaction. */
function blockedAt(run: RecordedScene, atUs: number): number {
  const log = logAt(run, TOPIC, atUs)
  const stable = log && lastStableOffset(log)
  const blocked = log?.batches.filter(
    ({ baseOffset, content }) => baseOffset > stable! && !content!.header.isTransactional,
  )
  return blocked?.length ?? 0
}

/** The keys of the last few transactions that a consumer has records of. */
function seenBy(run: RecordedScene, client: string, level: string, atUs: number): ExhibitItem {
  const ofTopic = (topic: string): Phrase[] => {
    const aborted = abortedAt(run, topic, atUs)
    const records = processedBy(run, client, topic, atUs).filter((record) => orderOf(record).from !== 'kiosk')
    if (records.length === 0) return [literal('–')]
    return records.slice(-9).map((record) => literal(record.key!, aborted.has(record.offset) ? 'undone' : 'code'))
  }
  return {
    name: inBoth(level, level),
    figure: literal(client),
    phrases: [phrase('orders', '주문'), ...ofTopic(TOPIC), phrase('· payments', '· 결제'), ...ofTopic(PAYMENTS)],
  }
}

const markers: Prediction = {
  kind: 'prediction',
  id: 'markers',
  ask: async (run) => {
    const acts: readonly Act[] = [{ kind: 'do', who: 'shop', command: 'abort', atMs: 7500 }]
    const aborted = await run(acts)
    const number = 4 + (aborted.scene.seed % 3)
    const { offset, key } = recordsAt(aborted, PAYMENTS, aborted.endUs).find(
      (record) => orderOf(record).order === number,
    )!
    const appended = changesIn(aborted.partitions.get(partitionName(0, PAYMENTS))!, 'appended')
    return {
      text: inBoth(
        `Each transaction writes one record to the empty topic payments. The second is aborted after it has written its record, and all others commit. Which offset does the record of transaction ${number} (key ${key}) get?`,
        `트랜잭션마다 payments 토픽에 레코드를 하나씩 씁니다(처음에는 비어 있습니다). 두 번째 트랜잭션은 레코드를 쓴 뒤 중단되고 나머지는 커밋됩니다. ${number}번째 트랜잭션(키 ${key})의 레코드는 몇 번 오프셋을 받을까요?`,
      ),
      answer: offset,
      why: inBoth(
        'Each earlier transaction took two offsets: its record, and a marker that says commit or abort. An abort deletes nothing.',
        '앞선 트랜잭션마다 오프셋을 두 개씩 썼습니다. 하나는 레코드, 하나는 커밋인지 중단인지 알리는 마커입니다. 중단해도 레코드는 지워지지 않습니다.',
      ),
      mistakes: [
        ...[number - 1, number - 2].map((value) =>
          mistake(
            value,
            'The end of a transaction is written to the log too, and takes an offset.',
            '트랜잭션의 끝도 로그에 기록되며 오프셋을 하나 차지합니다.',
          ),
        ),
        ...[offset - 1, offset - 2].map((value) =>
          mistake(
            value,
            'An aborted record stays in the log, and gets a marker too.',
            '중단된 레코드도 로그에 남고, 마커도 똑같이 기록됩니다.',
          ),
        ),
        mistake(offset + 1, 'Offsets start at 0.', '오프셋은 0부터 시작합니다.'),
      ],
      acts,
      shownAtUs: appended.find(({ batch }) => batch.baseOffset === offset)!.atUs,
    }
  },
}

const dirty: Challenge = {
  kind: 'challenge',
  id: 'dirty-read',
  goal: inBoth(
    'Make audit process a record that billing will never see.',
    'billing은 끝내 받지 못할 레코드를 audit이 처리하게 하세요.',
  ),
  judge: (run, { acts }) => {
    if (abortedReadBy(run, 'audit', run.endUs) > 0) {
      return solved(
        'read_uncommitted, Kafka’s default, returns every record. read_committed waits for the marker, and skips the records of an aborted transaction.',
        'Kafka의 기본값인 read_uncommitted는 모든 레코드를 돌려줍니다. read_committed는 마커를 기다렸다가 중단된 트랜잭션의 레코드를 건너뜁니다.',
      )
    }
    if (abortedAt(run, TOPIC, run.endUs).size > 0) {
      return missed(
        'A transaction was aborted, but audit has not read it.',
        '트랜잭션은 중단되었지만 audit이 그 레코드를 읽지 않았습니다.',
      )
    }
    return isCommanded(acts, 'abort')
      ? missed('The shop has not aborted anything yet.', 'shop이 아직 트랜잭션을 중단하지 않았습니다.')
      : missed(
          'Every transaction has committed or is still open, so billing may yet see it.',
          '모든 트랜잭션이 커밋되었거나 아직 열려 있으므로 billing도 받을 수 있습니다.',
        )
  },
}

const block: Challenge = {
  kind: 'challenge',
  id: 'block',
  goal: inBoth(
    `The kiosk uses no transactions. Touch only the shop, and make billing fall ${BLOCKED_MIN} of the kiosk’s orders behind.`,
    `kiosk는 트랜잭션을 쓰지 않습니다. shop만 건드려서, billing이 kiosk의 주문 ${BLOCKED_MIN}건을 받지 못하고 기다리게 하세요.`,
  ),
  judge: (run, { acts }) => {
    if (acts.some(({ who }) => who !== 'shop'))
      return missed('Leave everything but the shop alone.', 'shop 말고는 건드리지 마세요.')
    if (changesIn(run.recording, 'appended').some(({ atUs }) => blockedAt(run, atUs) >= BLOCKED_MIN)) {
      return solved(
        'read_committed stops at the first open transaction, the last stable offset. Later records wait until it ends or transaction.timeout.ms expires: 10 s here, 60 s by default.',
        'read_committed는 열려 있는 첫 트랜잭션, 즉 마지막 안정 오프셋(LSO)에서 멈춥니다. 그 뒤의 레코드는 트랜잭션이 끝나거나 transaction.timeout.ms(여기서는 10초, 기본값 60초)가 지나야 전달됩니다.',
      )
    }
    return lastOutage(acts, 'shop')?.untilMs === undefined
      ? missed(
          'No transaction has stayed open for long. Kill the shop in the middle of one.',
          '오래 열려 있는 트랜잭션이 없습니다. 트랜잭션 도중에 shop을 강제 종료하세요.',
        )
      : missed(
          'A producer that starts aborts its predecessor’s transaction. Leave the shop down.',
          '프로듀서는 시작할 때 이전 트랜잭션을 중단시킵니다. shop을 꺼진 채로 두세요.',
        )
  },
}

const fence: Challenge = {
  kind: 'challenge',
  id: 'fence',
  goal: inBoth(
    'Get the shop fenced by a second instance while it is still alive.',
    'shop은 살려 둔 채, 두 번째 인스턴스로 shop을 차단(fence)하세요.',
  ),
  judge: (run, { acts }) => {
    const started = startOf(acts, 'shop2')
    if (started === undefined)
      return missed('Only one instance has run. Start shop2.', '인스턴스가 하나뿐입니다. shop2를 시작하세요.')
    if (factsIn(run, 'fenced').some(({ client, atUs }) => client === 'shop' && atUs > started.atMs * 1000)) {
      return solved(
        'shop2 took over the transactional id with a higher epoch. The broker refuses the older instance, so a zombie cannot write beside its successor.',
        'shop2가 더 높은 에포크로 트랜잭션 ID를 넘겨받았습니다. 브로커가 이전 인스턴스를 거부하므로 좀비 인스턴스는 더 이상 쓸 수 없습니다.',
      )
    }
    return lastOutage(acts, 'shop') === undefined
      ? missed(
          'The shop learns of it only with its next request.',
          'shop은 다음 요청을 보내야 차단된 것을 알게 됩니다.',
        )
      : missed(
          'A dead process needs no fence, and a restarted one is the newer instance. Leave the shop running.',
          '죽은 프로세스는 차단할 필요가 없고, 다시 시작하면 그쪽이 더 새로운 인스턴스가 됩니다. shop을 그대로 두세요.',
        )
  },
}

const ofOrders = (name: Metric['name'], inKafka: string, offsetOf: typeof lastStableOffset): Metric => ({
  name,
  inKafka,
  at: (run, atUs) => {
    const log = logAt(run, TOPIC, atUs)
    return log === undefined ? 0 : offsetOf(log)
  },
})

export const transactions: Lesson = {
  id: 'transactions',
  part: 'advanced',
  title: inBoth('Transactions', '트랜잭션'),
  concept: inBoth(
    'A transaction writes to several partitions, all or nothing. Its records enter the logs at once, and a marker later says whether they were committed or aborted. A consumer with read_committed waits for that marker; one with read_uncommitted does not.',
    '트랜잭션은 여러 파티션에 대한 쓰기를 원자적으로, 즉 전부 반영하거나 전부 취소합니다. 레코드는 곧바로 로그에 들어가고, 커밋인지 중단인지는 나중에 마커가 알려 줍니다. read_committed 컨슈머는 마커를 기다리고, read_uncommitted 컨슈머는 기다리지 않습니다.',
  ),
  intro: inBoth(
    'The shop writes an order and its payment in one transaction. Abort one, and compare the consumers.',
    'shop이 주문과 결제를 한 트랜잭션으로 씁니다. 중단하고 두 컨슈머를 비교해 보세요.',
  ),
  sceneOf,
  exhibit: {
    layout: 'rows',
    itemsAt: (run, atUs) => [
      seenBy(run, 'billing', 'read_committed', atUs),
      seenBy(run, 'audit', 'read_uncommitted', atUs),
    ],
  },
  metrics: [
    ofOrders(
      inBoth('Held back in orders', 'orders에서 대기 중'),
      'LastStableOffsetLag',
      (log) => log.highWatermark - lastStableOffset(log),
    ),
    {
      name: inBoth('Aborted, read by audit', 'audit이 읽은 중단 레코드'),
      at: (run, atUs) => abortedReadBy(run, 'audit', atUs),
      isAlarming: (value) => value > 0,
    },
    {
      name: inBoth('Aborted, read by billing', 'billing이 읽은 중단 레코드'),
      at: (run, atUs) => abortedReadBy(run, 'billing', atUs),
    },
  ],
  tasks: [markers, dirty, block, fence],
}
