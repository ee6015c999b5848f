/** A record as a dot: its colour and letter come from its key, and a mark shows what is special about it. */

import type { Film } from '../film/film.ts'
import { type Located, recordAt } from '../film/partition-history.ts'
import { isInternal } from '../film/subject.ts'
import { circle, glyph, type Point, type Shape, text } from '../shape.ts'

export type Mark =
  /** Above the high watermark. */
  | 'uncommitted'
  /** Sent and not acknowledged yet, or part of an open transaction. */
  | 'open'
  | 'aborted'
  | 'tombstone'
  | 'duplicate'
  | 'lost'
  /** Removed by retention or compaction. */
  | 'removed'
  /** The markers that end a transaction. */
  | 'commit'
  | 'abort'

export interface Dot {
  readonly colour: string
  readonly letter: string
  readonly mark?: Mark | undefined
}

export const CHECK = 'M-4.5 0l3 3.5 6-7'
export const CROSS = 'M-4-4l8 8m0-8l-8 8'
const SLASH = 'M-8 8l16-16'
export const KEY_COLOURS = 6
/** As in the table of logs on a failure page. */
const EPOCH_COLOURS = 4

/** A record without a key has the colour of its producer, unless other records have keys. */
export function dotOfRecord(
  { keys, letters, machines }: Film,
  key: string | undefined,
  author: string | undefined,
): Dot {
  if (keys.length > 0) {
    if (key === undefined) return { colour: 'key-none', letter: '' }
    return { colour: `key-${keys.indexOf(key) % KEY_COLOURS}`, letter: letters.get(key) ?? '' }
  }
  const index = machines.filter(({ role }) => role === 'producer').findIndex(({ name }) => name === author)
  return { colour: index < 0 ? 'key-none' : `key-${index % KEY_COLOURS}`, letter: '' }
}

/** If the content was not recorded, the colour is that of the leader epoch. `isNumbered` shows the offset of a keyless record. */
export function dotAt(film: Film, located: Located, isNumbered = true): Dot {
  const { batch, offset } = located
  const number = isNumbered && offset < 100 ? String(offset) : ''
  if (batch === undefined) return { colour: 'key-none', letter: '', mark: 'removed' }
  if (batch.summary?.marker !== undefined) return { colour: 'key-none', letter: '', mark: batch.summary.marker }
  if (batch.content === undefined && film.hasContent) return { colour: 'key-none', letter: number }
  if (batch.content === undefined) return { colour: `key-${Math.max(0, batch.epoch) % EPOCH_COLOURS}`, letter: number }
  const record = recordAt(located)
  if (record === undefined) return { colour: 'key-none', letter: '', mark: batch.content.marker ?? 'removed' }
  if (isInternal(located.partition)) return { colour: 'key-none', letter: '' }
  const { colour, letter } = dotOfRecord(film, record.key, film.authors.get(record.value))
  return { colour, letter: letter || number, mark: record.isTombstone ? 'tombstone' : undefined }
}

/** `look` is added to the class of every shape. */
export function dotShapes(
  key: string,
  { colour, letter, mark }: Dot,
  at: Point & { radius: number },
  look = '',
): readonly Shape[] {
  const { x, y, radius } = at
  const marked = `${mark ?? ''} ${look}`.trim()
  const shapes = [circle(key, `dot ${colour} ${marked}`.trim(), at, mark === 'removed' ? 3 : radius)]
  if (mark === 'commit' || mark === 'abort')
    shapes.push(glyph(`${key} sign`, 'sign', at, mark === 'commit' ? CHECK : CROSS))
  if (letter !== '') shapes.push(text(`${key} letter`, `letter ${marked}`.trim(), at, letter))
  if (mark === 'aborted' || mark === 'tombstone') shapes.push(glyph(`${key} slash`, 'slash', at, SLASH))
  if (mark === 'duplicate')
    shapes.unshift(circle(`${key} twin`, `dot ${colour} duplicate`, { x: x + 3, y: y - 4 }, radius))
  return shapes
}
