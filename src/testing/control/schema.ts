/** What the routes add to the checks. One value is a piece of the OpenAPI document, the check of a request, and the type that its handler gets. */

import { type Check, integer } from '../../world/checks.ts'

export type Schema<T = unknown> = Check<T>

export const INT32_MAX = 2 ** 31 - 1

/** Short enough for a string of Kafka's protocol. */
export const shortText: Schema<string> = { type: 'string', maxLength: 8000 }

export function int32(minimum: number): Schema<number> {
  return integer(minimum, INT32_MAX)
}

/** A schema with a title becomes a component of the document. */
export function titled<T>(title: string, schema: Schema<T>): Schema<T> {
  return { title, ...schema }
}

export function described<T>(schema: Schema<T>, description: string): Schema<T> {
  return { ...schema, description }
}
