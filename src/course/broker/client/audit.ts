/** Compares a broker's log with what the producer knows, by the judge of `samsa verify`. */

import { type Bilingual, inBoth } from '../../../lab/bilingual.ts'
import { type Damage, judgeLedger } from '../../../verify/load/judge-ledger.ts'
import { Ledger } from '../../../verify/load/ledger.ts'
import { lines, Mistake, type Reply } from '../mistake.ts'
import type { Batch } from './batch.ts'
import type { Connection } from './connection.ts'
import type { Partition, Stored } from './partition.ts'
import { CONSUMER } from './requests.ts'

export interface AuditOptions {
  readonly replicaId?: number
  /** The rule that a failure probably violates. */
  readonly why?: Bilingual
}

const SHOWN_BATCHES_MAX = 14

/** Reads the log, which must have each acknowledged batch at its offset, no refused one, and none twice. @throws {Mistake} */
export async function audit(
  partition: Partition,
  connection: Connection,
  { replicaId = CONSUMER, why }: AuditOptions = {},
): Promise<readonly Stored[]> {
  expectDistinctOffsets(partition)
  const { log, exchange } = await partition.read(connection, replicaId, why)
  const [damage] = judgeLedger(ledgerOf(partition, log), { acks: 'all', isReadToTheEnd: true, logStartOffset: 0 })
  if (damage === undefined) return log
  const stored = log.find(({ offset, batch }) => offset <= damage.offset && damage.offset < offset + batch.count)
  const { what, cause } = explain(damage, partition, stored)
  const contents = inBoth(
    `${partition.name} on broker ${connection.broker}: ${logText(log)}`,
    `브로커 ${connection.broker}의 ${partition.name}: ${logText(log)}`,
  )
  throw new Mistake(lines(what, contents, why), [...(cause ? [cause.exchange] : []), stored?.exchange ?? exchange])
}

/** Such as `[0: order-0, 1: order-1…3]`. Of a long log it shows the end. */
export function logText(log: readonly Stored[], showsEpochs = false): string {
  return `[${log.length > SHOWN_BATCHES_MAX ? '…, ' : ''}${log
    .slice(-SHOWN_BATCHES_MAX)
    .map(({ offset, batch, epoch }) => `${offset}: ${batch.name}${showsEpochs ? ` (epoch ${epoch})` : ''}`)
    .join(', ')}]`
}

function expectDistinctOffsets({ fates }: Partition): void {
  const taken = new Map<number, Reply>()
  for (const fate of fates.values()) {
    if (typeof fate === 'string') continue
    const other = taken.get(fate.baseOffset)
    taken.set(fate.baseOffset, fate)
    if (other === undefined) continue
    const what = inBoth(
      `Two batches were acknowledged at offset ${fate.baseOffset}, so one of them is lost or somewhere else.`,
      `배치 두 개가 같은 오프셋 ${fate.baseOffset}에서 ack를 받았습니다. 하나는 사라졌거나 다른 곳에 있습니다.`,
    )
    throw new Mistake(what, [other.exchange, fate.exchange], 'baseOffset')
  }
}

function ledgerOf({ fates }: Partition, log: readonly Stored[]): Ledger {
  const ledger = new Ledger()
  const add = (runs: Ledger['stored'], { first, count }: Batch, offset = first): void => {
    for (let index = 0; index < count; index++) runs.add(first + index, offset + index)
  }
  const acknowledged = [...fates].flatMap(([batch, fate]) =>
    typeof fate === 'string' ? [] : { batch, offset: fate.baseOffset },
  )
  // The stages do not send batches in the order of their numbers.
  for (const { batch, offset } of acknowledged.sort((a, b) => a.offset - b.offset))
    add(ledger.acknowledged, batch, offset)
  for (const [batch, fate] of fates)
    if (typeof fate === 'string') add(fate === 'unknown' ? ledger.unknown : ledger.failed, batch)
  for (const { batch, offset } of log) add(ledger.stored, batch, offset)
  return ledger
}

function explain(
  { kind, offset }: Damage,
  { fates }: Partition,
  stored: Stored | undefined,
): { readonly what: Bilingual; readonly cause?: Reply } {
  const name = stored?.batch.name
  if (kind === 'duplicated') return { what: inBoth(`${name} is stored twice.`, `${name} 배치가 두 번 저장되었습니다.`) }
  if (kind === 'G1a')
    return {
      what: inBoth(
        `${name} is in the log, although it was never accepted.`,
        `받아들인 적이 없는 ${name} 배치가 로그에 있습니다.`,
      ),
    }
  for (const [batch, fate] of fates) {
    if (
      typeof fate === 'string' ||
      batch === stored?.batch ||
      offset < fate.baseOffset ||
      offset >= fate.baseOffset + batch.count
    )
      continue
    const what = inBoth(
      `${batch.name} was acknowledged at offset ${fate.baseOffset}, and now it is not there.`,
      `${batch.name} 배치는 오프셋 ${fate.baseOffset}에서 ack를 받았는데 지금은 그 자리에 없습니다.`,
    )
    return { what, cause: fate }
  }
  return {
    what: inBoth(
      `The log differs from the acknowledgements at offset ${offset} (${kind}).`,
      `로그가 오프셋 ${offset}에서 ack의 내용과 다릅니다(${kind}).`,
    ),
  }
}
