/** Compares the keywords for numbers and strings, and the limits on sizes. Each problem names what the writer does not guarantee. */

import { SchemaError } from '../json.ts'
import { type Case, limitsOf } from './cases.ts'
import type { Assertions } from './schema.ts'

/** Inclusive. */
export interface Range {
  readonly min: number
  readonly max: number
}

type Size = 'Length' | 'Items' | 'Properties'

/** The standard wording of a problem. */
export function unmet(path: string, what: string): string {
  return `${path}: the reader requires ${what}, which the writer does not guarantee`
}

/** An ECMAScript pattern, with Unicode semantics if it is valid with them. @throws {SchemaError} */
export function compilePattern(pattern: string, flags = 'u'): RegExp {
  try {
    return new RegExp(pattern, flags)
  } catch {
    if (flags !== '') return compilePattern(pattern, '')
    throw new SchemaError(`the pattern ${pattern} is not an ECMAScript regular expression`)
  }
}

export function numberProblems(writer: Case, reader: Assertions, path: string): readonly string[] {
  const { min, max, above, below } = boundsOf(writer)
  const steps = [...limitsOf(writer, 'multipleOf'), ...onlyNumber(writer), ...(writer.kind === 'integer' ? [1] : [])]
  const checks = [
    ['minimum', (limit: number) => min >= limit || above >= limit],
    ['maximum', (limit: number) => max <= limit || below <= limit],
    ['exclusiveMinimum', (limit: number) => min > limit || above >= limit],
    ['exclusiveMaximum', (limit: number) => max < limit || below <= limit],
    ['multipleOf', (limit: number) => steps.some((step) => Number.isSafeInteger(step / limit))],
  ] as const
  return checks.flatMap(([keyword, holds]) => {
    const limit = reader[keyword]
    return limit === undefined || holds(limit) ? [] : [unmet(path, `${keyword} ${limit}`)]
  })
}

export function stringProblems(writer: Case, reader: Assertions, path: string): readonly string[] {
  const { pattern } = reader
  const matches =
    pattern === undefined ||
    writer.all.some(({ assertions }) => assertions.pattern === pattern) ||
    (writer.value !== undefined && compilePattern(pattern).test(JSON.parse(writer.value)))
  return [
    ...sizeProblems(lengthOf(writer), reader, 'Length', path),
    ...(matches ? [] : [unmet(path, `the pattern ${pattern}`)]),
  ]
}

/** Whether the limits of a number or a string contradict each other. */
export function isEmptyScalar(writer: Case): boolean {
  if (writer.kind === 'string') return lengthOf(writer).min > lengthOf(writer).max
  if (writer.kind !== 'integer' && writer.kind !== 'fraction') return false
  const { min, max, above, below } = boundsOf(writer)
  return min > max || above >= Math.min(max, below) || min >= below
}

/** The sizes that a case allows, within what is `known` from its other keywords. */
export function sizeOf(writer: Case, size: Size, known: Partial<Range>): Range {
  return {
    min: Math.max(known.min ?? 0, ...limitsOf(writer, `min${size}`)),
    max: Math.min(known.max ?? Infinity, ...limitsOf(writer, `max${size}`)),
  }
}

export function sizeProblems(written: Range, reader: Assertions, size: Size, path: string): readonly string[] {
  const min = reader[`min${size}`] ?? 0
  const max = reader[`max${size}`] ?? Infinity
  return [
    ...(written.min < min ? [unmet(path, `min${size} ${min}`)] : []),
    ...(written.max > max ? [unmet(path, `max${size} ${max}`)] : []),
  ]
}

function lengthOf(writer: Case): Range {
  if (writer.value === undefined) return sizeOf(writer, 'Length', {})
  const { length } = [...(JSON.parse(writer.value) as string)]
  return sizeOf(writer, 'Length', { min: length, max: length })
}

function boundsOf(writer: Case) {
  const min = Math.max(...limitsOf(writer, 'minimum'), ...onlyNumber(writer))
  const max = Math.min(...limitsOf(writer, 'maximum'), ...onlyNumber(writer))
  const above = Math.max(...limitsOf(writer, 'exclusiveMinimum'))
  const below = Math.min(...limitsOf(writer, 'exclusiveMaximum'))
  if (writer.kind !== 'integer') return { min, max, above, below }
  return {
    min: Math.max(Math.ceil(min), Math.floor(above) + 1),
    max: Math.min(Math.floor(max), Math.ceil(below) - 1),
    above,
    below,
  }
}

function onlyNumber({ value }: Case): readonly number[] {
  return value === undefined ? [] : [Number(value)]
}
