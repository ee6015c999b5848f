/** The bytes of a record batch in its segment file: one header, then records that store only differences from it. */

import { offsetFileName } from '../../../broker/log/files.ts'
import { BATCH_FIELD, BATCH_HEADER_BYTES, readBatchHeader } from '../../../protocol/record-batch.ts'
import { decompressBatch } from '../../../protocol/record-batch-compression.ts'
import { simCodecs } from '../../../sim/devices/sim-codecs.ts'
import { inBoth } from '../../bilingual.ts'
import { batchFields } from '../../bytes/log-fields.ts'
import { foundBatch } from '../../bytes/lookup.ts'
import { batchMap } from '../../figures/batch.ts'
import { type Figure, note } from '../../figures/figure.ts'
import { metrics } from '../../metrics/table.ts'
import type { StoredBatch } from '../../recording/byte-recorder.ts'
import { type Challenge, missed, mistake, type Prediction, solved } from '../../tasks/task.ts'
import type { ByteView } from '../inspector.ts'
import type { Lesson } from '../lesson.ts'
import { inspectedScene } from './inspected-scene.ts'

const RECORD_BYTES_MAX = 50
const ASKED_AFTER_US = 8_000_000

const headerOf = (stored: StoredBatch) => readBatchHeader(foundBatch(stored), 0)

/** The uncompressed records, without the header. */
function recordsOf(stored: StoredBatch): Pick<ByteView, 'bytes' | 'fields'> {
  const plain = decompressBatch(foundBatch(stored), 0, simCodecs)
  if (plain instanceof Error) throw plain
  const fields = batchFields(plain)
    .map((field) => ({ ...field, start: field.start - BATCH_HEADER_BYTES, end: field.end - BATCH_HEADER_BYTES }))
    .filter(({ start }) => start >= 0)
  return { bytes: plain.subarray(BATCH_HEADER_BYTES), fields }
}

function figureOf(stored: StoredBatch): Figure {
  const map = batchMap(foundBatch(stored))
  if (headerOf(stored).compression !== 'none') return [map]
  const legend = inBoth(
    'A record’s numbers are varints, stored doubled: 02 is 1, and c0 01 is (64 + 1 × 128) ÷ 2 = 96.',
    '레코드의 숫자는 두 배로 저장하는 varint입니다. 02는 1이고, c0 01은 (64 + 1 × 128) ÷ 2 = 96입니다.',
  )
  // There is room for three records, and a late one has the largest deltas.
  const records = map.records.filter(({ part }) => part <= 2 || part === map.records.length)
  return [{ ...map, records }, note(legend, 'quiet')]
}

function viewsOf(stored: StoredBatch): readonly ByteView[] {
  const bytes = foundBatch(stored)
  const { baseOffset, lastOffset, compression } = headerOf(stored)
  const file = offsetFileName(stored.segment, 'log')
  const onDisk = {
    name: inBoth('On disk', '디스크'),
    caption: inBoth(
      `Offsets ${baseOffset} to ${lastOffset} take ${bytes.length} bytes of ${file}.`,
      `오프셋 ${baseOffset}부터 ${lastOffset}까지가 ${file}에서 ${bytes.length}바이트를 차지합니다.`,
    ),
    bytes,
    fields: batchFields(bytes),
    origin: stored.batchStart,
  }
  if (compression === 'none') return [onDisk]
  const records = recordsOf(stored)
  const before = records.bytes.length
  const after = bytes.length - BATCH_HEADER_BYTES
  const caption = inBoth(
    `With ${compression}, these ${before} bytes of records take ${after} on disk.`,
    `${compression} 압축으로 레코드 ${before}바이트가 디스크에서는 ${after}바이트가 됩니다.`,
  )
  return [onDisk, { ...records, name: inBoth('Decompressed', '압축 해제'), caption }]
}

const length: Prediction = {
  kind: 'prediction',
  id: 'length',
  ask: async (run) => {
    const stored = (await run([])).bytes.batches.find(({ atUs }) => atUs > ASKED_AFTER_US)!
    const { sizeBytes, recordCount } = headerOf(stored)
    const recordBytes = sizeBytes - BATCH_HEADER_BYTES
    return {
      text: inBoth(
        `The ${recordCount} records of the batch at 8 s take ${recordBytes} bytes together. Look at an earlier batch. What will batchLength be?`,
        `8초 시점의 배치에 담길 레코드 ${recordCount}개는 모두 ${recordBytes}바이트입니다. 앞의 배치를 살펴보세요. batchLength는 얼마일까요?`,
      ),
      answer: Number(batchFields(foundBatch(stored)).find(({ start }) => start === BATCH_FIELD.batchLength)!.value),
      why: inBoth(
        'It counts what follows it: the other 49 bytes of the header, and the records.',
        '자기 뒤에 오는 헤더의 나머지 49바이트와 레코드를 셉니다.',
      ),
      mistakes: [
        mistake(
          sizeBytes,
          'That is the whole batch. The field counts only what follows it.',
          '배치 전체의 크기입니다. 이 필드는 자기 뒤의 바이트만 셉니다.',
        ),
        mistake(recordBytes, 'Most of the header follows the field too.', '헤더의 대부분도 이 필드 뒤에 있습니다.'),
        mistake(sizeBytes - 8, 'The field does not count its own 4 bytes.', '필드 자신의 4바이트는 세지 않습니다.'),
        mistake(
          sizeBytes - 4,
          'The 8 bytes of baseOffset come before it.',
          'baseOffset의 8바이트는 이 필드 앞에 있습니다.',
        ),
      ],
      acts: [],
      shownAtUs: stored.atUs,
    }
  },
}

const wideDelta: Challenge = {
  kind: 'challenge',
  id: 'wide-delta',
  goal: inBoth(
    'Store a record whose timestampDelta needs more than one byte.',
    'timestampDelta가 1바이트를 넘는 레코드를 저장하세요.',
  ),
  settings: ['linger.ms', 'compression.type'],
  judge: ({ bytes }) => {
    for (const stored of bytes.batches) {
      const wide = recordsOf(stored).fields.find(
        ({ path, start, end }) => path.at(-1) === 'timestampDelta' && end - start > 1,
      )
      if (wide !== undefined)
        return solved(
          `A delta of ${wide.value} ms takes ${wide.end - wide.start} bytes. A whole timestamp would take 8.`,
          `${wide.value} ms의 차이는 ${wide.end - wide.start}바이트입니다. 타임스탬프 전체라면 8바이트가 듭니다.`,
        )
    }
    return missed(
      'One byte holds up to 63 ms. A batch must stay open until later records arrive.',
      '1바이트에는 63 ms까지 담깁니다. 다음 레코드가 올 때까지 배치가 열려 있어야 합니다.',
    )
  },
}

const small: Challenge = {
  kind: 'challenge',
  id: 'small',
  goal: inBoth(
    `Store a batch that takes at most ${RECORD_BYTES_MAX} bytes per record, including its header.`,
    `헤더를 포함해 레코드당 ${RECORD_BYTES_MAX}바이트 이하인 배치를 저장하세요.`,
  ),
  settings: ['linger.ms', 'batch.size', 'compression.type'],
  judge: ({ bytes }) => {
    const compressed = bytes.batches.map(headerOf).filter(({ compression }) => compression !== 'none')
    if (compressed.length === 0)
      return missed(
        'Without compression, one order alone is larger than that.',
        '압축하지 않으면 주문 한 건만으로도 그보다 큽니다.',
      )
    const least = Math.ceil(Math.min(...compressed.map(({ sizeBytes, recordCount }) => sizeBytes / recordCount)))
    return least <= RECORD_BYTES_MAX
      ? solved(
          `${least} bytes per record: the records share one header and are compressed together.`,
          `레코드당 ${least}바이트입니다. 레코드들이 헤더 하나를 공유하고 한꺼번에 압축됩니다.`,
        )
      : missed(
          `The best batch takes ${least} bytes per record. Put more records into a batch.`,
          `가장 작은 경우도 레코드당 ${least}바이트입니다. 배치에 레코드를 더 많이 담으세요.`,
        )
  },
}

export const recordBatch: Lesson = {
  id: 'record-batch',
  part: 'advanced',
  title: inBoth('The bytes of a record batch', '레코드 배치의 바이트'),
  concept: inBoth(
    'A batch has the same format on the wire and on disk: a header of 61 bytes, then the records. Each record stores its offset and time as differences from the header, in as few bytes as they need.',
    '배치의 형식은 네트워크와 디스크에서 같습니다. 61바이트의 헤더 뒤에 레코드가 옵니다. 각 레코드는 오프셋과 시각을 헤더와의 차이로, 필요한 만큼의 바이트에 저장합니다.',
  ),
  intro: inBoth(
    'This is the newest batch in the broker’s file. Bytes explains each field.',
    '브로커의 파일에 있는 최신 배치입니다. ‘바이트’를 열면 필드마다 설명이 나옵니다.',
  ),
  sceneOf: (seed) =>
    inspectedScene(seed, { everyMs: 1000, counts: [2, 4], keys: ['A', 'B', 'C'] }, [
      { target: 'shop', name: 'linger.ms', values: ['5', '500', '1500', '4500'] },
      { target: 'shop', name: 'compression.type', values: ['none', 'gzip', 'lz4'] },
    ]),
  figureAt: ({ bytes }, atUs) => {
    const stored = bytes.batches.findLast((each) => each.atUs <= atUs)
    return stored === undefined
      ? [note(inBoth('No batch is stored yet. Press Play.', '아직 저장된 배치가 없습니다. 재생하세요.'), 'quiet')]
      : figureOf(stored)
  },
  inspector: {
    kind: 'batch',
    samplesOf: ({ bytes }) =>
      bytes.batches.map((stored) => ({ atUs: stored.atUs, kind: 'batch', views: () => viewsOf(stored) })),
    answer: { view: 0, focus: 'batchLength' },
  },
  metrics: [metrics.stored, metrics.recordsPerRequest, metrics.bytesPerRecord],
  tasks: [length, wideDelta, small],
}
