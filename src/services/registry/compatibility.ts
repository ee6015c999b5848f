/**
 * Compatibility levels. A level says which earlier versions a new schema is compared with, and which must read the
 * other's data.
 */

import type { ReadableSchema, SchemaFormat } from './formats/format.ts'
import type { RegistryRules } from './rules.ts'

interface Level {
  /** The new schema reads what was written with earlier ones. */
  readonly isBackward: boolean
  /** Earlier schemas read what will be written with the new one. */
  readonly isForward: boolean
  /** The new schema is compared with all versions, not only the latest. */
  readonly isTransitive: boolean
}

export const levels = {
  NONE: { isBackward: false, isForward: false, isTransitive: false },
  BACKWARD: { isBackward: true, isForward: false, isTransitive: false },
  BACKWARD_TRANSITIVE: { isBackward: true, isForward: false, isTransitive: true },
  FORWARD: { isBackward: false, isForward: true, isTransitive: false },
  FORWARD_TRANSITIVE: { isBackward: false, isForward: true, isTransitive: true },
  FULL: { isBackward: true, isForward: true, isTransitive: false },
  FULL_TRANSITIVE: { isBackward: true, isForward: true, isTransitive: true },
} as const satisfies Readonly<Record<string, Level>>

export type LevelName = keyof typeof levels

export function isLevelName(name: unknown): name is LevelName {
  return typeof name === 'string' && Object.hasOwn(levels, name)
}

interface NewVersion {
  readonly type: string
  readonly format: SchemaFormat
  readonly schema: ReadableSchema
}

/** A version to compare with. */
export interface EarlierVersion {
  readonly version: number
  readonly type: string
  /** Whether it differs from the new schema at most in its metadata and rules. */
  readonly isIdentical: boolean
  /** Parsed when it is needed. */
  read(): ReadableSchema
}

/** The most problems that are reported. */
const PROBLEMS_MAX = 50
const PROBLEM_LENGTH_MAX = 2000

/** Returns the reasons why the new schema is incompatible with the earlier versions, which must be in ascending order. */
export function evolutionProblems(
  name: LevelName,
  { type, format, schema }: NewVersion,
  earlier: readonly EarlierVersion[],
  rules: RegistryRules,
): readonly string[] {
  const { isBackward, isForward, isTransitive } = levels[name]
  const problems: string[] = []
  if (!isBackward && !isForward) return problems
  for (const each of rules.comparedVersions(earlier, isTransitive)) {
    if (problems.length >= PROBLEMS_MAX) break
    if (each.isIdentical) continue
    if (each.type !== type) {
      problems.push(`version ${each.version} has the schema type ${each.type}, but the new schema has ${type}`)
      continue
    }
    const old = each.read()
    if (schema.problemsReading === undefined || old.problemsReading === undefined) {
      return [`${format.whyIncomparable}; check the change yourself and set the level of the subject to NONE`]
    }
    const backward = isBackward ? schema.problemsReading(old) : []
    const forward = isForward ? old.problemsReading(schema) : []
    problems.push(
      ...backward.map((problem) => `the new schema cannot read data of version ${each.version}: ${problem}`),
      ...forward.map((problem) => `version ${each.version} cannot read data of the new schema: ${problem}`),
    )
  }
  return problems
    .slice(0, PROBLEMS_MAX)
    .map((problem) => (problem.length > PROBLEM_LENGTH_MAX ? `${problem.slice(0, PROBLEM_LENGTH_MAX)}…` : problem))
}
