/**
 * Shows a batch as the broker wrote it to its segment file: the header, with the field names of `kafka-dump-log`, and
 * the records.
 */

import type { Batch } from '../../recording/change.ts'
import { button, element } from '../elements.ts'
import type { Lab } from '../lab.ts'
import { openDialog, table } from './dialog.ts'

export function openBatch(lab: Lab, batches: readonly Batch[], index: number): void {
  const { t } = lab
  const { header, records } = batches[index]!.content!
  const broker = t('set by the leader', '리더가 부여')
  const producer = t('set by the producer', '프로듀서가 부여')
  const fields = table([
    ['baseOffset', header.baseOffset, broker],
    ['partitionLeaderEpoch', header.leaderEpoch, broker],
    ['size', header.sizeBytes, t('bytes, 61 of them header', '바이트(헤더 61바이트 포함)')],
    ['crc', header.crc >>> 0, t('covers everything below', '아래 모든 필드의 체크섬')],
    ['compresscodec', header.compression ?? '?', t('of all records together', '모든 레코드를 함께 압축')],
    ['producerId', header.producerId, t('-1 without idempotence', '멱등성을 끄면 -1')],
    ['baseSequence', header.baseSequence, producer],
    ['count', header.recordCount, t('records: offset, key, value', '레코드 수(아래는 오프셋, 키, 값)')],
  ])
  const lines = records.map(({ offset, key = 'null', value }) => `${offset} ${key} ${value}`)
  const turn = (text: string, to: number) =>
    button(text, () => openBatch(lab, batches, to), { disabled: batches[to] === undefined })
  const turns = element(
    'p',
    {},
    turn(t('Previous batch', '이전 배치'), index - 1),
    ' ',
    turn(t('Next batch', '다음 배치'), index + 1),
  )
  openDialog(
    lab,
    `${t('Batch', '배치')} ${header.baseOffset}–${header.lastOffset}`,
    fields,
    element('pre', {}, lines.join('\n')),
    turns,
  )
}
