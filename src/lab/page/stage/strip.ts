/**
 * One drawing of a strip: boxes and markers along an axis, with a line of labels above and one below. A label that would
 * overlap an earlier one or leave the strip is left out. One unit is 1/14 of the small text size, so strips grow with the page's text.
 */

import type { Shape } from '../../motion/shape.ts'
import { drawShapes } from '../svg.ts'

const FONT = 14
const LABEL = 18
const MARGIN = 4
/** Room for an offset of three digits. */
const STEP = 31
/** To keep a lagging or diverged log in view, the axis zooms out by at most this factor. */
const ZOOM_MAX = 4

/** A strip's size in its own units, and its font. */
export interface StripRoom {
  readonly width: number
  readonly height: number
  readonly font: string
}

/** Forces a layout of the page. */
export function roomOf(svg: SVGSVGElement): StripRoom {
  const style = getComputedStyle(svg)
  const scale = FONT / Number.parseFloat(style.fontSize)
  const { width, height } = svg.getBoundingClientRect()
  return { width: width * scale, height: height * scale, font: `${FONT}px ${style.fontFamily}` }
}

export class Strip {
  readonly #svg: SVGSVGElement
  readonly #ruler: CanvasRenderingContext2D
  readonly #width: number
  readonly #top: number
  readonly #bar: number
  readonly #hasLabels: boolean
  readonly #shapes: Shape[] = []
  readonly #labels: { side: string; from: number; to: number }[] = []
  #first = 0
  #end = 1

  /** `ruler` measures text. */
  constructor(
    svg: SVGSVGElement,
    ruler: CanvasRenderingContext2D,
    { width, height, font }: StripRoom,
    wantsLabels: boolean,
  ) {
    this.#svg = svg
    this.#ruler = Object.assign(ruler, { font })
    this.#width = width
    this.#hasLabels = wantsLabels && height >= 3 * LABEL
    this.#bar = Math.min(40, height - (this.#hasLabels ? 2 * LABEL + 2 : 8))
    this.#top = (height - this.#bar) / 2
    const viewBox = `0 0 ${width} ${height}`
    if (svg.getAttribute('viewBox') !== viewBox) svg.setAttribute('viewBox', viewBox)
  }

  /** Shows `[first, end)`. */
  showRange(first: number, end: number): void {
    this.#first = first
    this.#end = end
  }

  /** Shows the offsets up to the highest of these, and down to the lowest if they fit. */
  showOffsets(offsets: readonly number[], count = Math.floor(this.#width / STEP)): void {
    const end = Math.max(count, ...offsets.map((offset) => offset + 1))
    this.showRange(Math.max(0, end - ZOOM_MAX * count, Math.min(end - count, Math.min(...offsets) - 3)), end)
  }

  /** `offset` names the batch that a click on the box opens. */
  box([from, to]: readonly [number, number], look: string, text = '', offset?: number): void {
    if (to <= this.#first || from >= this.#end) return
    const x = this.#x(from) + 1
    const width = Math.max(1, this.#x(to) - this.#x(from) - 2)
    this.#add('rect', { x, y: this.#top, width, height: this.#bar, rx: 4, class: look, 'data-offset': offset ?? '' })
    if (text === '' || this.#ruler.measureText(text).width > width - 1) return
    this.#add('text', { x: x + width / 2, y: this.#top + this.#bar / 2 + 5, class: 'count' }, text)
  }

  /** A thin box at the lower edge, for the branch that is compared. */
  shadow(from: number, to: number, look: string): void {
    if (to <= this.#first || from >= this.#end) return
    const width = Math.max(1, this.#x(to) - this.#x(from) - 2)
    this.#add('rect', {
      x: this.#x(from) + 1,
      y: this.#top + this.#bar - 4,
      width,
      height: 7,
      rx: 2,
      class: `shadow ${look}`,
      'data-offset': '',
    })
  }

  marker(at: number, look: string, text: string, side: 'above' | 'below'): void {
    const x = this.#x(at)
    const name = at < this.#first ? `◀ ${text}` : text
    const width = this.#ruler.measureText(name).width
    const isBeside = [x - 5 - width, x + 5].some((from) => this.#place(from, name, `${look}-name`, side))
    // A name that does not fit beside its marker goes next to the label in its way. Its colour still identifies it.
    const starts = this.#labels.filter((other) => other.side === side).map(({ from }) => from)
    if (!isBeside) this.#place(Math.min(x, ...starts) - 14 - width, name, `${look}-name`, side)
    const reach = (toward: string): number => (side === toward && isBeside ? 14 : 2)
    this.#add('line', {
      x1: x,
      x2: x,
      y1: this.#top - reach('above'),
      y2: this.#top + this.#bar + reach('below'),
      class: look,
    })
  }

  /** A label of an axis that is a strip of its own. */
  tick(at: number, text: string): void {
    const x = this.#x(at)
    const width = this.#ruler.measureText(text).width
    if (at < this.#first || x - width - 4 < 0) return
    this.#add('line', { x1: x, x2: x, y1: 0, y2: this.#top + this.#bar, class: 'end' })
    this.#add('text', { x: x - width - 4, y: this.#top + this.#bar / 2 + 5, class: 'axis-name' }, text)
  }

  /** Notches between the records of a batch. */
  notches(from: number, to: number): void {
    const inside = Array.from({ length: to - from - 1 }, (_, index) => from + index + 1).filter(
      (at) => at > this.#first,
    )
    const d = inside.map((at) => `M${this.#x(at)} ${this.#top + this.#bar}v${-this.#bar / 6}`).join('')
    if (d !== '') this.#add('path', { d, class: 'notches' })
  }

  /** Labels the part of `[from, to)` that is in view. */
  label(from: number, to: number, text: string, side: 'above' | 'below'): void {
    if (to > this.#first) this.#place(this.#x(from) + 3, text, 'axis-name', side)
  }

  /** `description` is what screen readers get. */
  finish(description: string): void {
    this.#svg.ariaLabel = description
    drawShapes(this.#svg, this.#bar > 0 ? this.#shapes : [])
  }

  #place(from: number, text: string, look: string, side: string): boolean {
    const to = from + this.#ruler.measureText(text).width
    const isTaken = this.#labels.some((other) => other.side === side && from < other.to + 9 && other.from < to + 9)
    if (!this.#hasLabels || isTaken || from < 0 || to > this.#width) return false
    this.#labels.push({ side, from, to })
    this.#add('text', { x: from, y: side === 'above' ? this.#top - 5 : this.#top + this.#bar + 15, class: look }, text)
    return true
  }

  #x(at: number): number {
    const share = Math.min(1, Math.max(0, (at - this.#first) / (this.#end - this.#first)))
    return MARGIN + share * (this.#width - 2 * MARGIN)
  }

  #add(tag: Shape['tag'], attributes: Shape['attributes'], text = ''): void {
    this.#shapes.push({ key: `${tag} ${this.#shapes.length}`, tag, attributes, text })
  }
}
