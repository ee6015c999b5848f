/** The fields of a request's body. A field that a request does not know is refused by name, because it is probably misspelt. */

import { type Parameters, Refusal } from './answers.ts'

export type Fields = Readonly<Record<string, unknown>>

export function isPlainObject(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

/** @throws {Refusal} unless the body is an object. */
export function bodyOf({ body }: Parameters): Fields {
  if (isPlainObject(body)) return body
  throw new Refusal('badRequest', 'the body of the request must be a JSON object')
}

/** Clients send null, false or an empty list for fields that they do not use. @throws {Refusal} */
export function refuseOtherFields(fields: Fields, supported: readonly string[], ignored: readonly string[] = []): void {
  for (const [name, value] of Object.entries(fields)) {
    const isUnused = value === null || value === false || (Array.isArray(value) && value.length === 0)
    if (isUnused || supported.includes(name) || ignored.includes(name)) continue
    const field = JSON.stringify(name.slice(0, 100))
    throw new Refusal('badRequest', `the field ${field} is not supported; this request takes ${supported.join(', ')}`)
  }
}
