/**
 * Whether a reader's JSON Schema accepts every value that a writer's allows.
 *
 * The check is sound and incomplete: it reports no problem only if it has a proof. The writer is split into cases
 * (`cases.ts`), and each must meet every keyword of the reader or be empty. Recursive schemas are proved by induction over the
 * depth of the value: a comparison that is in progress is assumed to hold for properties and items further down.
 */

import { SchemaError } from '../json.ts'
import { arrayProblems } from './arrays.ts'
import { type Case, type Compare, casesOf, narrow, type Spend, without } from './cases.ts'
import { Identities } from './identities.ts'
import { isAbsent, isEmptyObject, objectProblems } from './objects.ts'
import { isEmptyScalar, numberProblems, stringProblems, unmet } from './scalars.ts'
import { ANYTHING, child, children, hasValue, NOTHING, namedChildren, type Schema } from './schema.ts'

/** Alternatives multiply, so the work is exponential at worst. */
const STEPS_MAX = 1_000_000
const DEPTH_MAX = 300
const PROBLEMS_MAX = 20

/** One sentence for each problem. @throws {SchemaError} if the schemas are too complex to compare. */
export function readingProblems(reader: Schema, writer: Schema): readonly string[] {
  return new Comparison().compare([writer], reader, '$')
}

class Comparison {
  #steps = 0
  #depth = 0
  readonly #spend: Spend = (steps) => {
    this.#steps += steps
    if (this.#steps <= STEPS_MAX && this.#depth <= DEPTH_MAX) return
    throw new SchemaError('the schemas are too complex to compare; simplify them, or set the level to NONE')
  }
  readonly #identities = new Identities(this.#spend)
  /** Comparisons that are proved or in progress, and their order. */
  readonly #assumed = new Set<string>()
  readonly #trail: string[] = []
  readonly #failed = new Map<string, { readonly path: string; readonly problems: readonly string[] }>()

  /** Only for the root and for values inside the current one; anything else would make the induction circular. */
  readonly compare: Compare = (given, reader, path) => {
    if (reader === ANYTHING) return []
    const writers = [...new Set(given)].filter((each) => each !== ANYTHING)
    const key = this.#identities.keyOf([reader, ...writers])
    if (this.#assumed.has(key)) return []
    const failed = this.#failed.get(key)
    if (failed !== undefined) return failed.problems.map((problem) => problem.replace(failed.path, () => path))
    const mark = this.#trail.push(key) - 1
    this.#assumed.add(key)
    const problems = this.#compareInPlace(writers, reader, path)
    if (problems.length > 0) {
      // What was proved meanwhile may rest on this assumption.
      for (const each of this.#trail.splice(mark)) this.#assumed.delete(each)
      this.#failed.set(key, { path, problems })
    }
    return problems
  }

  #compareInPlace(writers: readonly Schema[], reader: Schema, path: string): readonly string[] {
    if (writers.some((each) => this.#identities.areEqual(each, reader))) return []
    return this.#ofCases(casesOf(writers, this.#spend), reader, path)
  }

  #ofCases(cases: readonly Case[], reader: Schema, path: string): readonly string[] {
    const problems = cases.flatMap((each) => {
      const found = this.#ofCase(each, reader, path)
      return found.length === 0 || this.#isEmpty(each) ? [] : found
    })
    return [...new Set(problems)].slice(0, PROBLEMS_MAX)
  }

  #ofCase(writer: Case, reader: Schema, path: string): readonly string[] {
    if (reader === NOTHING) return [`${path}: the writer allows a value here and the reader does not`]
    if (!reader.assertions.kinds.includes(writer.kind)) return [notAccepted(writer, path)]
    if (writer.all.some((each) => this.#identities.areEqual(each, reader))) return []
    return this.#deeper(() => [
      ...valueProblems(writer, reader, path),
      ...this.#ofKind(writer, reader, path),
      ...children(reader, 'allOf').flatMap((each) => this.#ofCase(writer, each, path)),
      ...this.#ofBranches(writer, reader, 'anyOf', path),
      ...this.#ofBranches(writer, reader, 'oneOf', path),
      ...this.#ofCondition(writer, reader, path),
      ...children(reader, 'not').flatMap((each) => (this.#areDisjoint(writer, each) ? [] : unmet(path, 'its "not"'))),
    ])
  }

  #ofKind(writer: Case, reader: Schema, path: string): readonly string[] {
    const { kind } = writer
    if (kind === 'null' || kind === 'boolean') return []
    if (kind === 'string') return stringProblems(writer, reader.assertions, path)
    if (kind === 'array') return arrayProblems(writer, reader, path, this.compare)
    if (kind !== 'object') return numberProblems(writer, reader.assertions, path)
    const dependent = namedChildren(reader, 'dependentSchemas').flatMap(([name, read]) => {
      if (isAbsent(writer, name, this.compare)) return []
      const written = writer.all.flatMap((each) => child(each, 'dependentSchemas', name) ?? [])
      return this.#compareInPlace(written, read, `${path} (if it has ${name})`)
    })
    return [...objectProblems(writer, reader, path, this.compare), ...dependent]
  }

  #ofBranches(writer: Case, reader: Schema, keyword: 'anyOf' | 'oneOf', path: string): readonly string[] {
    if (!reader.children.has(keyword)) return []
    const ofKind = children(reader, keyword).filter((branch) => narrow(writer, branch, this.#spend).length > 0)
    // In a tagged union this leaves one branch. If it leaves none, the others explain why.
    const overlapping = ofKind.filter((branch) => !this.#areDisjoint({ ...writer, none: [] }, branch))
    const branches = overlapping.length > 0 ? overlapping : ofKind
    let closest: readonly string[] | undefined
    for (const [index, branch] of branches.entries()) {
      const problems = this.#ofCase(writer, branch, path)
      if (closest === undefined || problems.length < closest.length) closest = problems
      if (problems.length > 0) continue
      if (keyword === 'anyOf' || branches.every((other, at) => at === index || this.#areDisjoint(writer, other)))
        return []
      return [
        `${path}: a value may match several branches of the reader's oneOf; use anyOf, or a required property that tells them apart`,
      ]
    }
    return closest ?? [notAccepted(writer, path)]
  }

  #ofCondition(writer: Case, reader: Schema, path: string): readonly string[] {
    return children(reader, 'if').flatMap((condition) => [
      ...this.#ofCases(narrow(writer, condition, this.#spend), child(reader, 'then') ?? ANYTHING, path),
      ...this.#ofCases([without(writer, [condition])], child(reader, 'else') ?? ANYTHING, path),
    ])
  }

  #areDisjoint(writer: Case, schema: Schema): boolean {
    return narrow(writer, schema, this.#spend).every((each) => this.#isEmpty(each))
  }

  /** True only if the case certainly has no value. */
  #isEmpty(writer: Case): boolean {
    const isExcluded = (excluded: Schema): boolean => this.#ofCase({ ...writer, none: [] }, excluded, '').length === 0
    return this.#deeper(
      () => isEmptyScalar(writer) || isEmptyObject(writer, this.compare) || writer.none.some(isExcluded),
    )
  }

  #deeper<T>(work: () => T): T {
    this.#depth++
    this.#spend(1)
    const result = work()
    this.#depth--
    return result
  }
}

function valueProblems(writer: Case, { assertions: { values, opaque } }: Schema, path: string): readonly string[] {
  if (opaque !== undefined)
    return [`${path}: a schema with ${opaque.keyword} has changed, and such changes cannot be checked`]
  if (values === undefined) return []
  if (writer.value === undefined) return [unmet(path, 'a value from its enum or const')]
  return hasValue(values, writer.value) ? [] : [notAccepted(writer, path)]
}

function notAccepted({ kind, value }: Case, path: string): string {
  return `${path}: the writer allows ${value?.slice(0, 80) ?? `${kind}s`} and the reader does not`
}
