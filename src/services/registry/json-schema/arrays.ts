/** Compares the keywords for arrays. */

import type { Case, Compare } from './cases.ts'
import { sizeOf, sizeProblems, unmet } from './scalars.ts'
import { ANYTHING, child, children, NOTHING, type Schema } from './schema.ts'

export function arrayProblems(writer: Case, reader: Schema, path: string, compare: Compare): readonly string[] {
  const closed = writer.all.filter((each) => child(each, 'items') === NOTHING)
  const size = sizeOf(writer, 'Items', { max: Math.min(...closed.map(tupleLength)) })
  const problems = [...sizeProblems(size, reader.assertions, 'Items', path)]
  const isUnique = size.max <= 1 || writer.all.some(({ assertions }) => assertions.uniqueItems)
  if (reader.assertions.uniqueItems && !isUnique) problems.push(unmet(path, 'unique items'))
  // The index after the longest tuple stands for all further items.
  const rest = Math.max(...[reader, ...writer.all].map(tupleLength))
  for (let index = 0; index <= rest && index < size.max; index++) {
    const written = writer.all.map((each) => itemOf(each, index))
    problems.push(...compare(written, itemOf(reader, index), `${path}[${index === rest ? '*' : index}]`))
  }
  // Validators ignore `additionalItems` without a tuple. Confluent's registry still refuses to narrow it, and so does this one.
  const idle = writer.all.flatMap((each) => children(each, 'additionalItems'))
  problems.push(...compare(idle, child(reader, 'additionalItems') ?? ANYTHING, `${path}[*]`))
  if (!writer.all.some((each) => guaranteesContains(each, reader, compare)))
    problems.push(unmet(path, 'its "contains"'))
  return problems
}

function guaranteesContains(writer: Schema, reader: Schema, compare: Compare): boolean {
  const written = child(writer, 'contains')
  const read = child(reader, 'contains')
  if (read === undefined) return true
  if (written === undefined || compare([written], read, '').length > 0) return false
  const { minContains = 1, maxContains } = reader.assertions
  if ((writer.assertions.minContains ?? 1) < minContains) return false
  if (maxContains === undefined) return true
  // A wider subschema would count more items.
  return (writer.assertions.maxContains ?? Infinity) <= maxContains && compare([read], written, '').length === 0
}

function tupleLength(schema: Schema): number {
  return schema.children.get('prefixItems')?.size ?? 0
}

function itemOf(schema: Schema, index: number): Schema {
  return child(schema, 'prefixItems', `${index}`) ?? child(schema, 'items') ?? ANYTHING
}
