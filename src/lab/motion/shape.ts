/** SVG elements as data, and the little geometry that the picture needs. */

export interface Shape {
  /** Unique among its siblings. A shape keeps its key and its attributes' names from frame to frame. */
  readonly key: string
  readonly tag: 'rect' | 'line' | 'text' | 'path' | 'circle'
  readonly attributes: Readonly<Record<string, string | number>>
  readonly text?: string
}

export interface Point {
  readonly x: number
  readonly y: number
}

export interface Box extends Point {
  readonly width: number
  readonly height: number
}

/** The size of ordinary text, in the picture's units. */
const FONT_SIZE = 14

export const rounded = (value: number): number => Math.round(value * 10) / 10

export const clamp = (value: number, min: number, max: number): number => Math.max(min, Math.min(max, value))

/** Starts and ends slowly. Values outside [0, 1] are clamped. */
export function eased(share: number): number {
  const within = clamp(share, 0, 1)
  return within * within * (3 - 2 * within)
}

export const centreOf = ({ x, y, width, height }: Box): Point => ({ x: x + width / 2, y: y + height / 2 })

export function rect(key: string, look: string, box: Box, radius: number): Shape {
  const { x, y, width, height } = box
  const attributes = {
    class: look,
    x: rounded(x),
    y: rounded(y),
    width: rounded(Math.max(0, width)),
    height: rounded(height),
    rx: rounded(radius),
  }
  return { key, tag: 'rect', attributes }
}

export function circle(key: string, look: string, { x, y }: Point, radius: number): Shape {
  return { key, tag: 'circle', attributes: { class: look, cx: rounded(x), cy: rounded(y), r: rounded(radius) } }
}

/** `y` is the middle of the line. */
export function text(key: string, look: string, { x, y }: Point, words: string): Shape {
  return { key, tag: 'text', attributes: { class: look, x: rounded(x), y: rounded(y + 5) }, text: words }
}

/** A small drawing whose path is relative to the point. */
export function glyph(key: string, look: string, { x, y }: Point, path: string): Shape {
  return { key, tag: 'path', attributes: { class: look, d: path, transform: `translate(${rounded(x)} ${rounded(y)})` } }
}

export function line(key: string, look: string, points: readonly Point[]): Shape {
  return {
    key,
    tag: 'path',
    attributes: { class: look, d: `M${points.map(({ x, y }) => `${rounded(x)} ${rounded(y)}`).join(' ')}` },
  }
}

/** Adds a class to each shape. */
export function withLook(shapes: readonly Shape[], look: string): readonly Shape[] {
  return shapes.map((shape) => ({
    ...shape,
    attributes: { ...shape.attributes, class: `${shape.attributes['class']} ${look}` },
  }))
}

export function faded(shapes: readonly Shape[], opacity: number): readonly Shape[] {
  return shapes.map((shape) => ({
    ...shape,
    attributes: { ...shape.attributes, opacity: Math.round(clamp(opacity, 0, 1) * 100) / 100 },
  }))
}

/** An estimate that holds for wide fonts, so that frames do not depend on a document. */
export function widthOf(words: string, isBold = false): number {
  let ems = 0
  for (const letter of words) {
    if (letter > '\u2e7f') ems += 1
    else ems += (/[ fijlrt.,:·-]/.test(letter) ? 0.36 : /[mwMW…–]/.test(letter) ? 0.95 : 0.64) * (isBold ? 1.13 : 1)
  }
  return ems * FONT_SIZE
}

/** The first of the texts that fits, or else the last one, shortened. */
export function fitting(texts: readonly string[], width: number, isBold = false): string {
  const whole = texts.find((each) => widthOf(each, isBold) <= width)
  if (whole !== undefined) return whole
  let room = width - widthOf('…', isBold)
  let start = ''
  for (const letter of texts.at(-1) ?? '') {
    room -= widthOf(letter, isBold)
    if (room < 0) break
    start += letter
  }
  return start === '' ? '' : `${start}…`
}
