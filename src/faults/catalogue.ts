/** All faults by name, their types, and the modes in which they work. */

import type { Checks } from '../world/checks.ts'
import { applicationEntries } from './entries/application.ts'
import { diskEntries } from './entries/disk.ts'
import { leaderEntries } from './entries/leader.ts'
import { messageEntries } from './entries/message.ts'
import { networkEntries } from './entries/network.ts'
import { operatorEntries } from './entries/operator.ts'
import { processEntries } from './entries/process.ts'
import { type Entry, type Mode, modeNames } from './entry.ts'
import { checkOf, type Fields, type Ranges, type ValuesOf } from './field.ts'

const entries = {
  ...processEntries,
  ...leaderEntries,
  ...networkEntries,
  ...messageEntries,
  ...diskEntries,
  ...operatorEntries,
  ...applicationEntries,
}

type Catalogue = typeof entries

export type Kind = keyof Catalogue

export const catalogue: Readonly<Record<Kind, Entry>> = entries

/** The faults that work in one of these modes. */
export type KindIn<M extends Mode> = { [K in Kind]: M extends keyof Catalogue[K]['modes'] ? K : never }[Kind]

/** The faults that can hit one of these targets. */
export type KindAt<Target> = { [K in Kind]: Target extends Catalogue[K]['targets'][number] ? K : never }[Kind]

/** A fault as an injector gets it, with its defaults. */
export type FaultIn<M extends Mode, K extends Kind = Kind> = Shaped<M, K, { isOptional: true }>

/** A fault as a user writes it. */
export type WrittenIn<M extends Mode, K = Kind> = Shaped<M, K, { isOptional: true } | { default: unknown }>

type Shaped<M, K, Omissible> = K extends Kind
  ? M extends keyof Catalogue[K]['modes']
    ? Flat<{ readonly kind: K } & ValuesOf<Catalogue[K]['fields'] & Catalogue[K]['modes'][M], Omissible>>
    : never
  : never

type Flat<T> = { [Name in keyof T]: T[Name] } & {}

export function isKind(name: unknown): name is Kind {
  return typeof name === 'string' && Object.hasOwn(catalogue, name)
}

export function kindsIn<M extends Mode>(...modes: readonly M[]): readonly KindIn<M>[] {
  const all = Object.keys(catalogue) as Kind[]
  return all.filter((kind) => modes.some((mode) => mode in catalogue[kind].modes)) as KindIn<M>[]
}

/** A fault's own fields, after those that place it in this mode. */
export function fieldsIn(mode: Mode, kind: Kind): Fields {
  return { ...catalogue[kind].modes[mode], ...catalogue[kind].fields }
}

/** The checks of those fields. */
export function checksIn(mode: Mode, kind: Kind, ranges: Ranges): Checks {
  return Object.fromEntries(Object.entries(fieldsIn(mode, kind)).map(([name, field]) => [name, checkOf(field, ranges)]))
}

/** Says where a fault works instead. Returns undefined if it works in this mode. */
export function refusalIn(mode: Mode, kind: Kind): string | undefined {
  const modes = Object.keys(catalogue[kind].modes) as Mode[]
  if (modes.includes(mode)) return undefined
  const others = modes.map((other) => `in ${modeNames[other]}`).join(' and ')
  return `the fault ${kind} does not work in ${modeNames[mode]}; it works ${others}`
}

export function withDefaults<F extends { readonly kind: Kind }>(fault: F): F {
  const missing = Object.entries(catalogue[fault.kind].fields).filter(
    ([name, field]) => field.default !== undefined && fault[name as keyof F] === undefined,
  )
  return { ...fault, ...Object.fromEntries(missing.map(([name, field]) => [name, field.default])) }
}
