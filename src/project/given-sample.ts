/** The value of init's option `--sample [TARGET=]FILE`. */

import { existsSync } from 'node:fs'

export interface GivenSample {
  /** A topic, a route such as `POST /orders`, or a table. Undefined if init must find it. */
  readonly target?: string | undefined
  readonly path: string
}

/** Both a file's name and a route's query may contain `=`, so the longest ending that exists is the file. */
export function givenSample(text: string): GivenSample {
  const marks = [...text.matchAll(/(?!^)=/g)].map(({ index }) => index)
  const at = marks.find((index) => existsSync(text.slice(index + 1))) ?? marks.at(-1)
  return at === undefined || existsSync(text) ? { path: text } : { target: text.slice(0, at), path: text.slice(at + 1) }
}
