/** Visits the strings and numbers of a record, also those in JSON within a string. All that is not replaced keeps its text. */

import { isJson } from '../exports/json-records.ts'
import { closingQuote, jsonMembers } from '../json-members.ts'

export interface Leaf {
  /** Such as `value`, `items`, `id`. It has no indexes. It is empty for the name of a member. */
  readonly path: readonly string[]
  readonly text: string
  /** Set for a field of the value that is the record's key, or a part of it, in each record that has this field. */
  readonly isInKey?: boolean
}

type Replace = (leaf: Leaf) => string

/** Avro's unions, MongoDB's JSON and value objects wrap a value in an object with one of these members. */
const WRAPPER = /^(string|int|long|value|\$oid|\$uuid|\$numberLong)$/
const DEPTH_MAX = 32

/** `line` is a valid line of `record-json.ts`. Each call visits its leaves in the same order. */
export function replaceLeaves(line: string, replace: Replace): string {
  const members = jsonMembers(line).map(({ name, source }) => {
    if (name === 'headers' && source.startsWith('[')) {
      const headers = (JSON.parse(source) as [string, unknown][]).map(
        ([header, value]) => `[${JSON.stringify(header)},${inJson(JSON.stringify(value), [name, header], replace)}]`,
      )
      return `"headers":[${headers.join()}]`
    }
    return `"${name}":${['key', 'value', 'headers'].includes(name) ? inJson(source, [name], replace) : source}`
  })
  return `{${members.join()}}`
}

function inJson(json: string, root: readonly string[], replace: Replace): string {
  const token = /["{}]|-?\d[\d.eE+-]*/g
  const colon = /\s*:/y
  /** The current member of each open object. */
  const names: string[] = []
  let result = ''
  let copied = 0
  for (let found = token.exec(json); found !== null; found = token.exec(json)) {
    if (found[0] === '{') names.push('')
    if (found[0] === '}') names.pop()
    const isString = found[0] === '"'
    if (isString) token.lastIndex = closingQuote(json, found.index) + 1
    if ('{}'.includes(found[0]) || root.length + names.length > DEPTH_MAX) continue
    const text: string = isString ? JSON.parse(json.slice(found.index, token.lastIndex)) : found[0]
    colon.lastIndex = token.lastIndex
    const isName = colon.test(json)
    if (isName) names[names.length - 1] = text
    const isWrapped = root.length + names.length > 2 && WRAPPER.test(names.at(-1) ?? '')
    const path = isName ? [] : [...root, ...(isWrapped ? names.slice(0, -1) : names)]
    const replaced =
      !isName && /^\s*["[{]/.test(text) && isJson(text) ? inJson(text, path, replace) : replace({ path, text })
    if (replaced === text) continue
    result += json.slice(copied, found.index) + (isString ? JSON.stringify(replaced) : replaced)
    copied = token.lastIndex
  }
  return result + json.slice(copied)
}
