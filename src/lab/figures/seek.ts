/** One fetch as arrows to its byte: from the offset to a segment's files, an entry of its index, and a scan of its batches. */

import { offsetFileName } from '../../broker/log/files.ts'
import { inBoth } from '../bilingual.ts'
import type { BatchPlace, IndexEntry } from '../bytes/lookup.ts'
import { type Figure, type Link, rangeText, type Tile, type Words } from './figure.ts'

export interface Seek {
  readonly offset: number
  /** The base offsets of all segments, and of the one that is read. */
  readonly segments: readonly number[]
  readonly segment: number
  /** With absolute offsets. */
  readonly entries: readonly IndexEntry[]
  /** The segment's batches. Empty if they are unknown. */
  readonly batches: readonly BatchPlace[]
  /** The byte at which the scan starts: 0 or the position of an entry. */
  readonly scanStart: number
  /** What is wrong with the choice of the entry. */
  readonly mistake?: Words | undefined
}

const byteAt = (position: number) => inBoth(`byte ${position}`, `바이트 ${position}`)

export function seekFigure(seek: Seek): Figure {
  const links = [segmentsLink(seek), indexLink(seek), ...(seek.batches.length > 0 ? [batchesLink(seek)] : [])]
  return [{ kind: 'chain', links }]
}

function tilesOf(all: readonly (readonly Words[])[], chosen: number, colour: number, isWrong = false): Tile[] {
  return all.map((lines, index) =>
    index === chosen ? { lines, colour, tone: isWrong ? 'bad' : 'accent' } : { lines, colour, look: 'pale' },
  )
}

/** A file's name, without most of its leading zeros. */
const shortName = (segment: number, kind: 'log' | 'index'): string =>
  offsetFileName(segment, kind).replace(/^0+(?=\d{3})/, '…')

function segmentsLink({ offset, segments, segment }: Seek): Link {
  const chosen = segments.indexOf(segment)
  const files = segments.map((base) => [shortName(base, 'log'), shortName(base, 'index')])
  return {
    name: inBoth(`Fetch offset ${offset}`, `오프셋 ${offset} 읽기`),
    status: inBoth('segment files', '세그먼트 파일'),
    tiles: tilesOf(files, chosen, 0),
    chosen,
  }
}

function indexLink({ offset, segment, entries, scanStart, mistake }: Seek): Link {
  const chosen = entries.findIndex(({ position }) => position === scanStart) + 1
  const offsetOf = (entry: IndexEntry): Words =>
    segment === 0
      ? inBoth(`offset ${entry.offset}`, `오프셋 ${entry.offset}`)
      : `${segment} + ${entry.offset - segment}`
  const all = [
    [inBoth('no entry', '항목 없음'), byteAt(0)],
    ...entries.map((each) => [offsetOf(each), byteAt(each.position)]),
  ]
  const wanted = segment === 0 ? `${offset}` : `${offset} = ${segment} + ${offset - segment}`
  return {
    name: shortName(segment, 'index'),
    status: inBoth(entries.length === 1 ? '1 entry' : `${entries.length} entries`, `항목 ${entries.length}개`),
    tiles: tilesOf(all, chosen, 1, mistake !== undefined),
    chosen,
    arrow: mistake ?? inBoth(`look up ${wanted}`, `${wanted} 찾기`),
    arrowTone: mistake === undefined ? undefined : 'bad',
  }
}

function batchesLink({ offset, segment, batches, scanStart }: Seek): Link {
  const chosen = Math.max(
    0,
    batches.findLastIndex(({ position }) => position <= scanStart),
  )
  const found = batches.findIndex(({ lastOffset }) => lastOffset >= offset)
  const to = found < 0 ? batches.length - 1 : found
  const { position } = batches[to]!
  const scanned = position - scanStart
  const all = batches.map((each) => [rangeText(each.baseOffset, each.lastOffset + 1), byteAt(each.position)])
  const onward: Link['onward'] =
    to < chosen
      ? {
          to,
          tone: 'bad',
          words: inBoth(
            `offset ${offset} is before the start of the scan`,
            `탐색이 오프셋 ${offset}보다 뒤에서 시작합니다`,
          ),
        }
      : {
          to,
          tone: 'accent',
          words: inBoth(
            `${scanned} bytes scanned: offset ${offset} is in the batch at byte ${position}`,
            `${scanned}바이트 탐색: 오프셋 ${offset}의 배치는 바이트 ${position}에 있습니다`,
          ),
        }
  return {
    name: shortName(segment, 'log'),
    status: inBoth('offsets of batches', '배치별 오프셋'),
    tiles: tilesOf(all, to, 2),
    chosen,
    arrow: inBoth(`scan from byte ${scanStart}`, `바이트 ${scanStart}부터 탐색`),
    onward,
  }
}
