/**
 * Brings the output that a page shows up to date, for `npm run docs:update`.
 *
 * The page's author has chosen what to leave out, so each `…` stays. Each run of lines between two of them is replaced by the real lines
 * that resemble it most. The text around a block is left to the author.
 */

import { mismatchOf } from './shown-output.ts'

/** A hash, or a number with its unit of time, such as `57 549` or `1 min 35 s`. */
const FIGURE = /\b[0-9a-f]{16}\b|\d+(?:[ .]\d+)*(?: (?:h|min|m?s)\b(?: \d+ (?:min|s)\b)?)?/g
/** The resemblance of two lines that differ only in their figures. Equal lines have 1. */
const OTHER_FIGURES = 0.9
/** A run that resembles the real lines less than this, on average, is no longer printed. */
const RESEMBLANCE_MIN = 0.25
/** A run grows or shrinks by a line only if that gains more resemblance than this. */
const RESIZING_COST = 0.1

interface Printed {
  /** The lines that are not blank, each with the blank ones before it. */
  readonly lines: readonly string[]
  readonly varying: readonly RegExp[]
}

/** The lines `[start, end)`. */
interface Window {
  readonly start: number
  readonly end: number
}

/** Returns `shown` with what `actual` has in its place, or undefined if some of it has no counterpart there. */
export function updatedOutput(shown: string, actual: string, varying: readonly RegExp[]): string | undefined {
  const printed = { lines: linesOf(actual), varying }
  const parts = shown.split(/(^\s*…\n)/m)
  let from = 0
  const updated = parts.map((part, index) => {
    const run = linesOf(part)
    if (index % 2 === 1 || run.length === 0) return part
    const fits = ({ start, end }: Window) =>
      (index > 0 || start === 0) && (index < parts.length - 1 || end === printed.lines.length)
    const window = closestWindow(run, printed, from, fits)
    if (window === undefined) return part
    from = window.end
    const lines = printed.lines.slice(window.start, window.end).map((line) => asShown(line, run, varying))
    return `${lines.join('\n').replace(/^\n+/, '')}\n`
  })
  const text = updated.join('')
  return mismatchOf(text, actual, varying) === undefined ? text : undefined
}

function linesOf(text: string): readonly string[] {
  return text.replace(/[ \t\r]+$/gm, '').match(/^\n*.+/gm) ?? []
}

/** Of equally close windows, the first is taken, which leaves the most lines to the later runs. */
function closestWindow(
  run: readonly string[],
  { lines, varying }: Printed,
  from: number,
  fits: (window: Window) => boolean,
): Window | undefined {
  const table = run.map((shown) => lines.map((line) => resemblance(shown, line, varying)))
  let closest: Window | undefined
  let best = RESEMBLANCE_MIN * run.length
  for (let start = from; start < lines.length; start++) {
    for (let end = start + 1; end <= Math.min(lines.length, start + 2 * run.length + 1); end++) {
      const sum = table.reduce((total, row) => total + Math.max(...row.slice(start, end)), 0)
      const score = sum - RESIZING_COST * Math.abs(end - start - run.length)
      if (score <= best || !fits({ start, end })) continue
      closest = { start, end }
      best = score
    }
  }
  return closest
}

/** From 0 to 1. The share of common words is squared, so that a few of them count for little. */
function resemblance(shown: string, line: string, varying: readonly RegExp[]): number {
  if (mismatchOf(shown, line, varying) === undefined) return 1
  if (withFiguresOf(line, shown) !== undefined) return OTHER_FIGURES
  const words = wordsOf(shown)
  const others = wordsOf(line)
  const common = words.filter((word) => others.includes(word)).length
  return OTHER_FIGURES * (common / Math.max(words.length, others.length)) ** 2
}

function wordsOf(line: string): readonly string[] {
  return line.trim().replace(FIGURE, '0').split(/\s+/)
}

/** A real line, without what the page leaves out of it or lets vary. */
function asShown(line: string, run: readonly string[], varying: readonly RegExp[]): string {
  const same = run.find((shown) => mismatchOf(shown, line, varying) === undefined)
  const shortened = run.filter((shown) => shown.includes('…')).flatMap((shown) => withFiguresOf(line, shown) ?? [])
  const text = same ?? shortened[0]
  return text === undefined ? line : /^\n*/.exec(line)![0] + text.replace(/^\n+/, '')
}

/** Returns `shown` with the figures of `line`, or undefined if they differ in more than figures. */
function withFiguresOf(line: string, shown: string): string | undefined {
  const texts = shown.trim().split(FIGURE)
  const patterns = texts.map((text) =>
    text
      .replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')
      .replace(/\s+/g, '\\s+')
      .replaceAll('…', '.*'),
  )
  const figures = new RegExp(`^${patterns.join(`(${FIGURE.source})`)}$`).exec(line.trim())?.slice(1)
  return figures && shown.replace(FIGURE, () => figures.shift()!)
}
