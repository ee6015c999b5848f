/**
 * The schemas that users register, and a model of their compatibility that shares no code with the registry.
 *
 * Each is a record with at most one field. That is enough for every level to differ from the others: removing a field and
 * adding it back with another type passes step by step and fails transitively.
 */

interface Field {
  readonly type: string
  readonly default?: number | string
}

const fields: readonly (Field | undefined)[] = [
  undefined,
  { type: 'int', default: 0 },
  { type: 'string', default: '' },
  { type: 'long', default: 0 },
  { type: 'int' },
  { type: 'long' },
]

/** Schemas repeat their field with this period. Those whose number is a multiple of it have none. */
export const fieldKinds = fields.length

/** The schemas whose field has a default, so that every level allows adding and removing it. */
export const removableFields = [...fields.keys()].filter((number) => fields[number]?.default !== undefined)

/** Each of these subjects is named after its level. */
export const subjects = ['BACKWARD', 'FORWARD', 'FULL']
  .flatMap((level) => [level, `${level}_TRANSITIVE`])
  .concat('NONE')

/** Different numbers give different schemas, already in the form in which the registry stores them. */
export function schemaNumbered(number: number): string {
  const field = fields[number % fields.length]
  return JSON.stringify({
    type: 'record',
    name: 'R',
    doc: `${number}`,
    fields: field === undefined ? [] : [{ name: 'x', ...field }],
  })
}

/** A schema whose field has the type that `schemaNumbered` defines. It needs a reference. */
export function referringSchema(number: number): string {
  return JSON.stringify({ type: 'record', name: 'Outer', doc: `${number}`, fields: [{ name: 'x', type: 'R' }] })
}

/** `schema 7 (int = 0)`. */
export function schemaWords(schema: string): string {
  const field = fieldOf(schema)
  const shape =
    field === undefined ? 'no field' : field.type + ('default' in field ? ` = ${JSON.stringify(field.default)}` : '')
  return `schema ${JSON.parse(schema).doc} (${shape})`
}

/** Whether the level of a subject allows `later` to be `distance` versions after `earlier`. */
export function mayFollow(subject: string, earlier: string, later: string, distance: number): boolean {
  if (distance > 1 && !subject.endsWith('TRANSITIVE')) return true
  if (/^(BACKWARD|FULL)/.test(subject) && !reads(fieldOf(later), fieldOf(earlier))) return false
  return !/^(FORWARD|FULL)/.test(subject) || reads(fieldOf(earlier), fieldOf(later))
}

function reads(reader: Field | undefined, writer: Field | undefined): boolean {
  if (reader === undefined) return true
  if (writer === undefined) return 'default' in reader
  return reader.type === writer.type || (reader.type === 'long' && writer.type === 'int')
}

function fieldOf(schema: string): Field | undefined {
  return JSON.parse(schema).fields[0]
}
