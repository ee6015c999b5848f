/** Compares the keywords for objects. Two different patterns are assumed to overlap, and neither to include the other. */

import type { Case, Compare } from './cases.ts'
import { compilePattern, sizeOf, sizeProblems, unmet } from './scalars.ts'
import { ANYTHING, child, children, NOTHING, namedChildren, type Schema } from './schema.ts'

const STRINGS: Schema = { assertions: { kinds: ['string'] }, children: new Map() }

/** All but `dependentSchemas`, which apply to the object itself. */
export function objectProblems(writer: Case, reader: Schema, path: string, compare: Compare): readonly string[] {
  const required = requiredOf(writer)
  const { required: wanted = [], dependentRequired = [] } = reader.assertions
  const written = writer.all.flatMap(({ assertions }) => assertions.dependentRequired ?? [])
  const isImplied = (name: string, other: string): boolean =>
    required.has(other) || written.some(([a, b]) => a === name && b === other) || isAbsent(writer, name, compare)
  const names = new Set(
    [reader, ...writer.all].flatMap((each) => namedChildren(each, 'properties').map(([name]) => name)),
  )
  const writtenNames = [STRINGS, ...writer.all.flatMap((each) => children(each, 'propertyNames'))]
  return [
    ...sizeProblems(sizeOf(writer, 'Properties', { min: required.size }), reader.assertions, 'Properties', path),
    ...wanted.filter((name) => !required.has(name)).map((name) => unmet(path, `the property ${name}`)),
    ...dependentRequired
      .filter((pair) => !isImplied(...pair))
      .map(([name, other]) => unmet(path, `${other} wherever there is ${name}`)),
    ...[...names].flatMap((name) =>
      propertyProblems(writtenAs(writer, name), schemasOf(reader, name), `${path}.${name}`, compare),
    ),
    ...unnamedProblems(writer, reader, path, compare),
    ...compare(writtenNames, child(reader, 'propertyNames') ?? ANYTHING, `the property names of ${path}`),
  ]
}

/** Whether the case requires a property that can have no value. This tells the branches of a tagged union apart. */
export function isEmptyObject(writer: Case, compare: Compare): boolean {
  return writer.kind === 'object' && [...requiredOf(writer)].some((name) => isAbsent(writer, name, compare))
}

/** Whether no object of the case has the property. */
export function isAbsent(writer: Case, name: string, compare: Compare): boolean {
  return compare(writtenAs(writer, name), NOTHING, '').length === 0
}

function propertyProblems(
  written: readonly Schema[],
  read: readonly Schema[],
  path: string,
  compare: Compare,
): readonly string[] {
  const problems = read.flatMap((each) => compare(written, each, path))
  if (problems.length === 0 || written.some((each) => each !== ANYTHING)) return problems
  return [
    `${path}: the reader restricts this property, but the writer allows any value there because it lacks "additionalProperties": false`,
  ]
}

/** Properties that neither side lists by name. */
function unnamedProblems(writer: Case, reader: Schema, path: string, compare: Compare): readonly string[] {
  const check = (read: Schema, at: string, alternatives: (written: Schema) => readonly Schema[]): readonly string[] => {
    const attempts = writer.all.map((each) => alternatives(each).flatMap((written) => compare([written], read, at)))
    return attempts.find((problems) => problems.length === 0) ?? attempts.at(-1)!
  }
  const ofPatterns = namedChildren(reader, 'patternProperties').flatMap(([pattern, read]) =>
    check(read, `${path}./${pattern}/`, (written) => {
      const same = child(written, 'patternProperties', pattern)
      return same === undefined ? [additionalOf(written), ...children(written, 'patternProperties')] : [same]
    }),
  )
  const ofOthers = check(additionalOf(reader), `${path}.*`, (written) => {
    const dropped = namedChildren(written, 'patternProperties').filter(
      ([pattern]) => !child(reader, 'patternProperties', pattern),
    )
    return [additionalOf(written), ...dropped.map(([, schema]) => schema)]
  })
  return [...ofPatterns, ...ofOthers]
}

function writtenAs(writer: Case, name: string): readonly Schema[] {
  return writer.all.flatMap((each) => schemasOf(each, name))
}

/** Everything that a schema applies to the property. */
function schemasOf(schema: Schema, name: string): readonly Schema[] {
  const matching = namedChildren(schema, 'patternProperties').filter(([pattern]) => compilePattern(pattern).test(name))
  const all = [child(schema, 'properties', name) ?? [], matching.map(([, each]) => each)].flat()
  return all.length > 0 ? all : [additionalOf(schema)]
}

function additionalOf(schema: Schema): Schema {
  return child(schema, 'additionalProperties') ?? ANYTHING
}

function requiredOf({ all }: Case): ReadonlySet<string> {
  return new Set(all.flatMap(({ assertions }) => assertions.required ?? []))
}
