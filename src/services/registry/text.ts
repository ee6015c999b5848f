/** JSON texts as the bytes of records and group messages. */

import { jsonIn } from '../../world/caught.ts'
import { isObject } from '../../world/checks.ts'

/** Undefined unless the text is a JSON object. */
export function parsedObject(text: string): Readonly<Record<string, unknown>> | undefined {
  const value = jsonIn(text)
  return isObject(value) ? { ...value } : undefined
}
