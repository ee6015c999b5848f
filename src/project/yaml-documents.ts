/** Reads YAML that was written for another tool. Unknown tags and repeated keys are accepted, and scalars except null stay text. */

import { LineCounter, parseAllDocuments } from 'yaml'

export interface YamlDocuments {
  readonly contents: readonly unknown[]
  /** Why there are none. It does not quote the text, which may have a password. */
  readonly problem?: string
}

export function yamlDocuments(text: string): YamlDocuments {
  const lineCounter = new LineCounter()
  const documents = parseAllDocuments(text.replace(/\r\n?/g, '\n'), {
    schema: 'failsafe',
    customTags: ['null'],
    merge: true,
    uniqueKeys: false,
    logLevel: 'error',
    prettyErrors: false,
    lineCounter,
  })
  const [error] = documents.flatMap(({ errors }) => errors)
  if (error !== undefined)
    return { contents: [], problem: `line ${lineCounter.linePos(error.pos[0]).line} is not valid YAML` }
  try {
    // JSON refuses an anchor that contains itself.
    return { contents: JSON.parse(JSON.stringify(documents.map((each) => each.toJS({ maxAliasCount: 10_000 })))) }
  } catch {
    return { contents: [], problem: 'its aliases cannot be resolved' }
  }
}
