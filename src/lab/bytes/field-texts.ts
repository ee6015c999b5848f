/** A field in words: its short name, its value, and what it is for. */

import { apiByKey } from '../../protocol/apis.ts'
import { errorName } from '../../protocol/errors.ts'
import { BATCH_ATTRIBUTE, COMPRESSIONS } from '../../protocol/record-batch.ts'
import { decodeUtf8 } from '../../protocol/utf8.ts'
import { type Bilingual, inBoth } from '../bilingual.ts'
import { type ByteField, pathText } from './field-reader.ts'
import { hexOf } from './hex.ts'

/** By the name of a field. */
const purposes: Readonly<Record<string, Bilingual>> = {
  size: inBoth(
    'The number of bytes that follow. TCP has no message boundaries.',
    '뒤따르는 바이트 수입니다. TCP에는 메시지 경계가 없습니다.',
  ),
  apiKey: inBoth('The kind of request.', '요청의 종류입니다.'),
  apiVersion: inBoth(
    'Selects the fields of the request and of its response.',
    '요청과 응답에 어떤 필드가 있는지 정합니다.',
  ),
  correlationId: inBoth(
    'The client numbers its requests, and the response repeats the number.',
    '클라이언트가 요청에 붙인 번호이며, 응답에 그대로 담깁니다.',
  ),
  clientId: inBoth('The client’s name, for logs and quotas.', '로그와 쿼터에 쓰는 클라이언트 이름입니다.'),
  taggedFields: inBoth(
    'The number of optional fields that follow. A reader skips unknown ones.',
    '뒤따르는 선택 필드의 수입니다. 모르는 필드는 건너뜁니다.',
  ),
  acks: inBoth(
    '−1 waits for the ISR, 1 for the leader, and 0 gets no response.',
    '−1은 ISR을, 1은 리더를 기다리고, 0은 응답을 받지 않습니다.',
  ),
  topicId: inBoth(
    'Replaces the topic’s name. A Metadata response has both.',
    '토픽 이름을 대신합니다. Metadata 응답에 둘 다 있습니다.',
  ),
  errorCode: inBoth('0 means success.', '0은 성공을 뜻합니다.'),
  fetchOffset: inBoth('The first offset that the consumer wants.', '컨슈머가 읽으려는 첫 오프셋입니다.'),
  highWatermark: inBoth('Consumers can read the offsets below it.', '컨슈머는 이보다 작은 오프셋만 읽을 수 있습니다.'),
  baseOffset: inBoth(
    'The offset of the first record. The broker assigns it.',
    '첫 레코드의 오프셋이며, 브로커가 정합니다.',
  ),
  batchLength: inBoth(
    'The number of bytes between this field and the next batch.',
    '이 필드와 다음 배치 사이의 바이트 수입니다.',
  ),
  leaderEpoch: inBoth(
    'Counts the partition’s changes of leader. −1 means unknown.',
    '파티션의 리더가 바뀔 때마다 커집니다. −1은 모른다는 뜻입니다.',
  ),
  magic: inBoth('The version of the batch format.', '배치 형식의 버전입니다.'),
  crc: inBoth(
    'The CRC-32C of the rest of the batch. It does not cover baseOffset.',
    '배치 나머지 부분의 CRC-32C입니다. baseOffset은 포함하지 않습니다.',
  ),
  attributes: inBoth(
    'Bits 0–2: compression. 3: timestamp type. 4: transactional. 5: control.',
    '비트 0–2: 압축, 3: 타임스탬프 종류, 4: 트랜잭션, 5: 제어 배치.',
  ),
  lastOffsetDelta: inBoth(
    'Add it to baseOffset to get the batch’s last offset.',
    'baseOffset에 더하면 배치의 마지막 오프셋이 됩니다.',
  ),
  baseTimestamp: inBoth('The time of the first record, in ms since 1970.', '첫 레코드의 시각입니다(1970년부터의 ms).'),
  maxTimestamp: inBoth(
    'The latest time in the batch. Retention uses it.',
    '배치에서 가장 늦은 시각이며, 보존 기간의 기준입니다.',
  ),
  producerId: inBoth(
    'Identifies an idempotent producer. Otherwise it is −1.',
    '멱등 프로듀서의 ID입니다. 없으면 −1입니다.',
  ),
  producerEpoch: inBoth(
    'A newer epoch fences older producers with the same id.',
    '새 에포크는 ID가 같은 이전 프로듀서를 차단합니다.',
  ),
  baseSequence: inBoth(
    'The producer’s number for the first record. It reveals retries.',
    '프로듀서가 첫 레코드에 붙인 시퀀스 번호로, 재시도를 가려냅니다.',
  ),
  recordCount: inBoth('The number of records. The header ends here.', '레코드 수입니다. 헤더는 여기서 끝납니다.'),
  recordAttributes: inBoth('Unused, and always 0.', '쓰이지 않으며 항상 0입니다.'),
  timestampDelta: inBoth(
    'Milliseconds after baseTimestamp. One byte holds −64 to 63.',
    'baseTimestamp와의 차이(ms)입니다. 1바이트에는 −64부터 63까지 담깁니다.',
  ),
  offsetDelta: inBoth(
    'Add it to baseOffset to get the record’s offset. It is stored doubled.',
    'baseOffset에 더하면 레코드의 오프셋이 됩니다. 두 배로 저장합니다.',
  ),
  headerCount: inBoth('The number of the application’s own headers.', '애플리케이션이 붙인 헤더의 수입니다.'),
  relativeOffset: inBoth(
    'A batch’s last offset, minus the segment’s base offset.',
    '배치의 마지막 오프셋에서 세그먼트의 시작 오프셋을 뺀 값입니다.',
  ),
  position: inBoth(
    'The byte of the .log file at which that batch begins.',
    '.log 파일에서 그 배치가 시작하는 바이트입니다.',
  ),
}

/** By the type of a field. */
const encodings: Readonly<Record<string, Bilingual>> = {
  compact: inBoth(
    'The length plus 1, in groups of 7 bits, lowest first. 00 is null.',
    '길이에 1을 더해 낮은 자리부터 7비트씩 씁니다. 00은 null입니다.',
  ),
  uvarint: inBoth('Groups of 7 bits, lowest first.', '낮은 자리부터 7비트씩 씁니다.'),
  varint: inBoth(
    'Doubled (zigzag), in groups of 7 bits, lowest first. 01 is −1.',
    '두 배(지그재그)로 만들어 낮은 자리부터 7비트씩 씁니다. 01은 −1입니다.',
  ),
  string: inBoth('Text in UTF-8.', 'UTF-8 문자열입니다.'),
  bytes: inBoth('The client decides what these bytes mean.', '이 바이트의 의미는 클라이언트가 정합니다.'),
  compressed: inBoth(
    'All records, compressed together. The header is not compressed.',
    '모든 레코드를 한꺼번에 압축했습니다. 헤더는 압축하지 않습니다.',
  ),
  bool: inBoth('00 is false, and 01 is true.', '00은 거짓, 01은 참입니다.'),
  uuid: inBoth('An id of 128 bits, shown in Base64.', '128비트 ID이며, Base64로 표시합니다.'),
}

const bigEndian = inBoth('A number, highest byte first.', '높은 자리 바이트부터 쓴 숫자입니다.')

const fixedLength = inBoth(
  'A length of fixed size, as in all fields of old versions. −1 is null.',
  '고정 크기의 길이입니다. 옛 버전에서는 모든 길이가 이렇습니다. −1은 null입니다.',
)

export function noteOf({ path, type }: ByteField): Bilingual {
  if (path.at(-1) === 'length' && type.startsWith('int')) return fixedLength
  return purposes[path.at(-1)!] ?? encodings[type] ?? bigEndian
}

/** The way from a varint's bytes to its value: `c0 01 → (64 + 1 × 128) ÷ 2 = 96`. Returns undefined for other types. */
export function decodingOf({ type, start, end, value }: ByteField, bytes: Uint8Array): string | undefined {
  if (type !== 'varint' && type !== 'uvarint' && type !== 'compact') return undefined
  const own = bytes.subarray(start, end)
  const sum = Array.from(own, (byte, index) => `${byte & 0x7f}${index > 0 ? ` × ${128n ** BigInt(index)}` : ''}`).join(
    ' + ',
  )
  const halved = Number(value) < 0 ? `−(${sum} + 1) ÷ 2` : `${own.length > 1 ? `(${sum})` : sum} ÷ 2`
  const formula = { varint: halved, compact: `${sum} − 1`, uvarint: sum }[type]
  const result = String(value).replace('-', '−')
  return `${hexOf(own)} → ${formula === result ? result : `${formula} = ${result}`}`
}

/** Its name, with the name of the enclosing structure. */
export function shortNameOf({ path }: ByteField): string {
  return pathText(path).split('.').slice(-2).join('.')
}

export function shownValueOf({ path, value }: ByteField): string {
  if (value instanceof Uint8Array) {
    const text = decodeUtf8(value)
    return text === undefined || /\p{Cc}/u.test(text) ? '…' : text
  }
  const meaning = typeof value === 'number' ? meaningOf(path.at(-1)!, value) : undefined
  return meaning === undefined ? String(value) : `${value} (${meaning})`
}

function meaningOf(name: string, value: number): string | undefined {
  if (name === 'apiKey') return apiByKey(value)?.name
  if (name === 'errorCode') return errorName(value)
  if (name === 'attributes') return COMPRESSIONS[value & BATCH_ATTRIBUTE.compression]
  return name === 'length' && value < 0 ? 'null' : undefined
}
