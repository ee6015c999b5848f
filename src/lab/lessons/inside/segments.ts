/** How a broker finds an offset: by a segment's name, then in its sparse index, then by a short scan. */

import { offsetFileName } from '../../../broker/log/files.ts'
import { inBoth } from '../../bilingual.ts'
import { frameFields } from '../../bytes/frame-fields.ts'
import { batchFields, indexFields } from '../../bytes/log-fields.ts'
import { asObject } from '../../explanations/particles.ts'
import { type Note, note } from '../../figures/figure.ts'
import { seekFigure } from '../../figures/seek.ts'
import { groupLag, metrics } from '../../metrics/table.ts'
import type { ServedFetch } from '../../recording/byte-recorder.ts'
import { TOPIC } from '../../scenes/scene.ts'
import { type Challenge, missed, mistake, type Prediction, solved } from '../../tasks/task.ts'
import type { ByteView } from '../inspector.ts'
import type { Lesson } from '../lesson.ts'
import { inspectedScene } from './inspected-scene.ts'

const PASSED_MIN = 6
const NAMED_SEGMENTS_MAX = 6

function requestView({ offset, segments, segment, request }: ServedFetch): ByteView {
  const at = segments.indexOf(segment)
  const near = segments.length > NAMED_SEGMENTS_MAX ? segments.slice(Math.max(0, at - 2), at + 3) : segments
  const names = `${near[0] === segments[0] ? '' : '… '}${near.join(', ')}${near.at(-1) === segments.at(-1) ? '' : ' …'}`
  return {
    name: inBoth('1 Request', '1 요청'),
    caption: inBoth(
      `The consumer wants offset ${offset}. The segments begin at ${names}, so the broker reads segment ${segment}.`,
      `컨슈머가 오프셋 ${asObject(offset)} 요청했습니다. 세그먼트는 ${names}에서 시작하므로 세그먼트 ${asObject(segment)} 읽습니다.`,
    ),
    bytes: request.bytes,
    fields: frameFields(request),
    focus: 'fetchOffset',
  }
}

function indexView({ offset, segment, index, entry, scanStart }: ServedFetch): ByteView {
  const file = offsetFileName(segment, 'index')
  const relative = `${offset} − ${segment} = ${offset - segment}`
  return {
    name: inBoth('2 Index', '2 인덱스'),
    caption:
      entry < 0
        ? inBoth(
            `${file} has no entry at or below ${relative}, so the scan starts at byte 0.`,
            `${file}에 ${relative} 이하인 항목이 없으므로 바이트 0부터 탐색합니다.`,
          )
        : inBoth(
            `In ${file}, the last entry at or below ${relative} points to byte ${scanStart}.`,
            `${file}에서 ${relative} 이하인 마지막 항목은 바이트 ${asObject(scanStart)} 가리킵니다.`,
          ),
    bytes: index,
    fields: indexFields(index),
    focus: `entry[${entry}].position`,
  }
}

function logView({ offset, segment, scanStart, batchStart, passedBatches, scanned }: ServedFetch): ByteView {
  const file = offsetFileName(segment, 'log')
  return {
    name: inBoth('3 Log', '3 로그'),
    caption: inBoth(
      `The scan of ${file} starts at byte ${scanStart} and finds the batch for offset ${offset} at byte ${batchStart}. Batches scanned before it: ${passedBatches}.`,
      `${file}의 바이트 ${scanStart}부터 배치 ${passedBatches}개를 탐색한 뒤, 바이트 ${batchStart}에서 오프셋 ${offset}의 배치를 찾았습니다.`,
    ),
    bytes: scanned,
    fields: batchFields(scanned),
    origin: scanStart,
    focus: `batch[${passedBatches}].baseOffset`,
  }
}

function responseView({ batchStart, response }: ServedFetch): ByteView {
  return {
    name: inBoth('4 Response', '4 응답'),
    caption: inBoth(
      `The response carries the file’s bytes from ${batchStart} on, unchanged.`,
      `응답에는 파일의 바이트 ${batchStart}부터가 그대로 담깁니다.`,
    ),
    bytes: response.bytes,
    fields: frameFields(response),
    focus: 'baseOffset',
  }
}

function latestFetchNote({ atUs }: ServedFetch): Note {
  const seconds = (atUs / 1e6).toFixed(1)
  return note(
    inBoth(`The latest fetch with records, at ${seconds} s`, `레코드를 읽은 마지막 요청(${seconds}초)`),
    'quiet',
  )
}

function entriesOf({ entries, segment }: ServedFetch): readonly (readonly number[])[] {
  return entries.map(({ offset, position }) => [offset - segment, position])
}

const scanStart: Prediction = {
  kind: 'prediction',
  id: 'scan-start',
  ask: async (run) => {
    const isBetweenEntries = (each: ServedFetch): boolean => each.entry >= 0 && each.entry + 1 < entriesOf(each).length
    const served = (await run([])).bytes.fetches.find((each) => each.segment > 0 && isBetweenEntries(each))!
    const { offset, segment, entry } = served
    const entries = entriesOf(served)
    const listed = entries.map((pair) => pair.join('\u00a0→\u00a0')).join(', ')
    const notAByte = [
      'That is an offset. The index turns it into a byte.',
      '그 값은 오프셋입니다. 인덱스로 바이트 위치를 찾으세요.',
    ] as const
    return {
      text: inBoth(
        `A fetch wants offset ${offset}. Its segment begins at ${segment} and has the index ${listed}. At which byte does the scan start?`,
        `오프셋 ${asObject(offset)} 읽습니다. 세그먼트는 ${segment}에서 시작하고 인덱스는 ${listed}입니다. 몇 번 바이트부터 탐색할까요?`,
      ),
      answer: served.scanStart,
      why: inBoth(
        `The relative offset is ${offset - segment}. The broker takes the last entry at or below it.`,
        `상대 오프셋은 ${offset - segment}입니다. 브로커는 그 이하인 마지막 항목을 고릅니다.`,
      ),
      mistakes: [
        mistake(
          entries[entry + 1]![1]!,
          `That entry is above ${offset} − ${segment}, so a scan from there could miss the record.`,
          `그 항목은 ${offset} − ${segment}보다 크므로, 거기서 시작하면 레코드를 놓칠 수 있습니다.`,
        ),
        mistake(0, 'The index has an entry that is closer.', '인덱스에 더 가까운 항목이 있습니다.'),
        mistake(offset, ...notAByte),
        mistake(offset - segment, ...notAByte),
      ],
      acts: [],
      shownAtUs: served.atUs,
    }
  },
}

const longScan: Challenge = {
  kind: 'challenge',
  id: 'long-scan',
  goal: inBoth(
    'Make the broker scan past six batches to find one offset.',
    '브로커가 오프셋 하나를 찾으려고 배치 6개를 거쳐 탐색하게 하세요.',
  ),
  settings: ['index.interval.bytes'],
  judge: ({ bytes }) => {
    const most = Math.max(0, ...bytes.fetches.map(({ passedBatches }) => passedBatches))
    if (most >= PASSED_MIN)
      return solved(
        `A scan went through ${most} batches. A sparser index is smaller, but its scans are longer.`,
        `배치 ${most}개를 거쳐 탐색했습니다. 항목이 드물수록 인덱스는 작아지고 탐색은 길어집니다.`,
      )
    return missed(
      `The longest scan went through ${most}. The consumer must read a new segment with fewer index entries.`,
      `최대 ${most}개를 거쳐 탐색했습니다. 컨슈머가 인덱스 항목이 더 적은 새 세그먼트를 읽어야 합니다.`,
    )
  },
}

const oldSegment: Challenge = {
  kind: 'challenge',
  id: 'old-segment',
  goal: inBoth(
    'Make a fetch read from a segment that has two newer ones after it.',
    '뒤에 새 세그먼트가 두 개 더 있는 세그먼트를 컨슈머가 읽게 하세요.',
  ),
  judge: ({ bytes }) => {
    const newer = bytes.fetches.map(({ segments, segment }) => segments.filter((base) => base > segment).length)
    if (newer.some((count) => count >= 2))
      return solved(
        'An old offset takes the same three steps as a new one, however long the log is.',
        '로그가 아무리 길어도 오래된 오프셋을 새 오프셋과 똑같은 세 단계로 찾습니다.',
      )
    return newer.includes(1)
      ? missed(
          'The consumer was only one segment behind. Keep it away for longer.',
          '세그먼트 하나만큼만 뒤처졌습니다. 컨슈머를 더 오래 멈추세요.',
        )
      : missed(
          'Every fetch read the newest segment. Stop the consumer, and start it again later.',
          '항상 최신 세그먼트만 읽었습니다. 컨슈머를 멈췄다가 나중에 다시 시작하세요.',
        )
  },
}

export const segments: Lesson = {
  id: 'segments',
  part: 'advanced',
  title: inBoth('Segments and indexes', '세그먼트와 인덱스'),
  concept: inBoth(
    'Each segment is a file, named after its first offset. Its index maps a few offsets, counted from that one, to bytes of the file. A broker picks the segment, looks in the index, and scans forward to the batch.',
    '세그먼트는 첫 오프셋을 이름으로 쓰는 파일입니다. 인덱스는 일부 상대 오프셋과 그 바이트 위치를 담습니다. 브로커는 세그먼트를 고르고, 인덱스를 본 뒤, 배치가 나올 때까지 탐색합니다.',
  ),
  intro: inBoth(
    'Follow the arrows of one fetch. Bytes shows each step. Here a segment has 4 KiB.',
    '화살표를 따라가 보세요. ‘바이트’에서 각 단계를 볼 수 있습니다. 여기서 세그먼트는 4 KiB입니다.',
  ),
  sceneOf: (seed) =>
    inspectedScene(seed, { everyMs: 500, counts: [2, 4] }, [
      { target: TOPIC, name: 'index.interval.bytes', values: ['0', '800', '4096'] },
    ]),
  figureAt: ({ bytes }, atUs) => {
    const served = bytes.fetches.findLast((each) => each.atUs <= atUs)
    return served === undefined
      ? [
          note(
            inBoth('No fetch has returned records yet. Press Play.', '아직 레코드를 읽은 요청이 없습니다. 재생하세요.'),
            'quiet',
          ),
        ]
      : [latestFetchNote(served), ...seekFigure(served)]
  },
  inspector: {
    kind: 'Fetch',
    samplesOf: ({ bytes }) =>
      bytes.fetches.map((served) => ({
        atUs: served.atUs,
        kind: 'Fetch',
        views: () => [requestView(served), indexView(served), logView(served), responseView(served)],
      })),
    answer: { view: 1 },
  },
  metrics: [metrics.stored, groupLag('billing')],
  tasks: [scanStart, longScan, oldSegment],
}
