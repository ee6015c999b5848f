/** What each of the five applications has made of the records that it processed. */

import { inBoth } from '../../bilingual.ts'
import type { Revenue } from '../../recording/app-news.ts'
import type { RecordedScene } from '../../recording/recorded-scene.ts'
import { TOPIC } from '../../scenes/scene.ts'
import { changesIn } from '../../tasks/findings.ts'
import { type ExhibitItem, literal, phrase } from '../exhibit.ts'
import { type ProcessedRecord, processedBy, recordsAt } from './findings.ts'

export const REVENUE = 'revenue'
/** The monitor raises its alarm at this many orders within `RATE_US`. */
export const ALARM_ORDERS = 10
const RATE_US = 3_000_000

export const useNames = {
  tracker: inBoth('Activity tracking', '활동 추적'),
  mailer: inBoth('Messaging', '메시지 교환'),
  monitor: inBoth('Metrics and logs', '지표와 로그'),
  database: inBoth('Commit log', '커밋 로그'),
  totals: inBoth('Stream processing', '스트림 처리'),
}

/** Customers with their numbers of orders, the most active first. */
export function rankingAt(run: RecordedScene, atUs: number): readonly (readonly [customer: string, orders: number])[] {
  const counts = new Map<string, number>()
  for (const { key } of processedBy(run, 'tracker', TOPIC, atUs)) {
    if (key !== undefined) counts.set(key, (counts.get(key) ?? 0) + 1)
  }
  return [...counts].sort(([, one], [, other]) => other - one)
}

/** How many of the records were processed in the three seconds up to that time. */
export function rateAt(processed: readonly ProcessedRecord[], atUs: number): number {
  return processed.filter((record) => record.atUs <= atUs && record.atUs > atUs - RATE_US).length
}

/** The records that the database has applied since its process started. It keeps its table in memory. */
export function appliedAt(run: RecordedScene, atUs: number): readonly ProcessedRecord[] {
  const ends = changesIn(run, 'member').filter(({ client, state }) => client === 'database' && state === 'gone')
  const emptiedUs = ends.findLast((end) => end.atUs <= atUs)?.atUs ?? -1
  return processedBy(run, 'database', TOPIC, atUs).filter((record) => record.atUs > emptiedUs)
}

/** The closed windows in the processor's output topic. */
export function revenuesAt(run: RecordedScene, atUs: number): readonly Revenue[] {
  return recordsAt(run, REVENUE, atUs).map(({ value }) => JSON.parse(value))
}

export function resultsAt(run: RecordedScene, atUs: number): readonly ExhibitItem[] {
  const [top] = rankingAt(run, atUs)
  const mails = processedBy(run, 'mailer', TOPIC, atUs).length
  const rate = rateAt(processedBy(run, 'monitor', TOPIC, atUs), atUs)
  const applied = appliedAt(run, atUs)
  const rows = new Set(applied.flatMap(({ key }) => key ?? [])).size
  const won = revenuesAt(run, atUs).at(-1)?.won
  return [
    {
      name: useNames.tracker,
      figure: literal(top === undefined ? '–' : `${top[0]} × ${top[1]}`),
      phrases: [phrase('tracker: top customer', 'tracker: 최다 주문 고객')],
    },
    {
      name: useNames.mailer,
      figure: literal(mails),
      phrases: [phrase('mailer: receipts sent', 'mailer: 보낸 영수증')],
    },
    {
      name: useNames.monitor,
      figure: rate >= ALARM_ORDERS ? phrase(`${rate}: alarm`, `${rate}: 경보`, 'bad') : literal(rate),
      phrases: [phrase('monitor: orders in 3 s', 'monitor: 3초간 주문')],
    },
    {
      name: useNames.database,
      figure: phrase(`${applied.length} → ${rows}`, `${applied.length}건 → ${rows}행`),
      phrases: [phrase('database: log → rows', 'database: 로그 → 테이블')],
    },
    {
      name: useNames.totals,
      figure: literal(won === undefined ? '–' : `₩${String(won).replace(/\B(?=(\d{3})+$)/g, ',')}`),
      phrases: [phrase('totals: revenue in 5 s', 'totals: 5초간 매출')],
    },
  ]
}
