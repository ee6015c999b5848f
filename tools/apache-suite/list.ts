/** The list of the methods that do not pass, `not-passing.json`. */

import { readFileSync } from 'node:fs'

const REASONS = ['jvm', 'missing', 'deliberate', 'apache'] as const

/** A method needs the JVM's objects, needs a missing feature, meets a deliberate difference, or fails on Apache too. */
export type Reason = (typeof REASONS)[number]

export interface Entry {
  readonly reason: Reason
  /** The objects, the feature, the difference, or what happens on Apache. */
  readonly what: string
  /** Where a deliberate difference is explained, relative to `docs`. */
  readonly page?: string
  /** The methods only sometimes fail on Apache, so they may pass. */
  readonly isUnsteady?: boolean
  /** Every failed case must contain one of these texts, so that the entry excuses no other failure. */
  readonly failsWith: readonly string[]
  /** The names of the methods, by `VERSION:CLASS`. There are no patterns. */
  readonly methods: Readonly<Record<string, readonly string[]>>
}

/** The entry of each listed method. */
export type List = ReadonlyMap<string, Entry>

/** A shorter text says too little about a failure. */
const TEXT_LENGTH_MIN = 12

export function readList(): List {
  return listOf(JSON.parse(readFileSync(new URL('not-passing.json', import.meta.url), 'utf8')))
}

/** @throws if an entry is invalid, or a method is listed twice. */
export function listOf(entries: readonly Entry[]): List {
  const list = new Map<string, Entry>()
  for (const entry of entries) {
    const problem = problemOf(entry)
    if (problem !== undefined) throw new Error(`not-passing.json, "${entry.what}": ${problem}`)
    const methods = Object.entries(entry.methods).flatMap(([type, names]) => names.map((name) => `${type}#${name}`))
    for (const method of methods) {
      if (list.has(method)) throw new Error(`not-passing.json lists ${method} twice`)
      list.set(method, entry)
    }
  }
  return list
}

function problemOf({ reason, what, page, isUnsteady, failsWith }: Entry): string | undefined {
  if (!REASONS.includes(reason)) return `the reason must be one of ${REASONS.join(', ')}`
  if (!what) return '"what" must name the cause'
  if (reason === 'deliberate' && !page) return 'a deliberate difference needs the page that explains it'
  if (isUnsteady && reason !== 'apache') return 'only a method that fails on Apache can be unsteady'
  const isSpecific = failsWith.length > 0 && failsWith.every((text) => text.trim().length >= TEXT_LENGTH_MIN)
  return isSpecific ? undefined : `"failsWith" needs texts of at least ${TEXT_LENGTH_MIN} characters`
}
