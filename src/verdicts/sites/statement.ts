/** Tells from its tokens what a statement is for. This only names and places faults; the server decides what it does. */

import { textOf } from '../outcome/records.ts'
import { TOOL_TABLE } from '../outcome/tool-table.ts'
import { outlineOf, type Token } from './sql-tokens.ts'

export interface Statement {
  /**
   * - `write`: its command tag counts the rows that it changes.
   * - `opaque`: it may change rows without saying so, in a function or a WITH clause.
   * - `migration`: it changes the schema, so the rest of its transaction is no business of the service either.
   * - `bookkeeping`: it uses the table of a migration tool.
   */
  readonly role: 'read' | 'write' | 'opaque' | 'commit' | 'migration' | 'bookkeeping' | 'other'
  /** `INSERT outbox`, if it concerns the service's data or locks. */
  readonly step?: string
  /** It ends the transaction, or calls code that may end it and go on in a new one. */
  readonly ending?: 'always' | 'in a procedure'
}

const WRITE = /^(insert into|merge into|delete from|truncate( table)?|copy|update)( only)? /
/** Built-in functions that affect other sessions. */
const SHARED_FUNCTION = /^pg_(notify|(try_)?advisory_\w+)$/

/** `builtIns` has the server's keywords and the names of its functions. */
export function statementOf(tokens: readonly Token[], builtIns: ReadonlySet<string>): Statement {
  const statement = purposeOf(tokens, builtIns)
  const head = outlineOf(tokens.slice(0, 3))
  if (/^(commit|end|abort|rollback) (?!(\w+ )?to )/.test(head)) return { ending: 'always', ...statement }
  return /^(call|do) /.test(head) ? { ending: 'in a procedure', ...statement } : statement
}

function purposeOf(tokens: readonly Token[], builtIns: ReadonlySet<string>): Statement {
  const head = outlineOf(tokens.slice(0, 8))
  const verb = tokens.find(({ kind }) => kind === 'word')?.value ?? ''
  if (verb === 'commit' || verb === 'end') return { role: 'commit' }
  if (/^(create|alter|drop) /.test(head))
    return { role: /\b(if|temp|temporary|replace) /.test(head) ? 'other' : 'migration' }
  if (verb === 'do')
    return /\b(create|alter|drop)\s/i.test(tokens.map(({ value }) => value).join(' '))
      ? { role: 'other' }
      : { role: 'opaque', step: 'DO' }
  if (['call', 'execute', 'notify'].includes(verb)) return named('opaque', verb, tokens, 1)
  if (verb === 'lock') return named('read', verb, tokens, head.startsWith('lock table ') ? 2 : 1)
  const isQuery = ['select', 'with', 'values', 'table'].includes(verb)
  for (const [at, { kind, value }] of tokens.entries()) {
    if (kind !== 'word' || (at > 0 && !(verb === 'with' && '()'.includes(tokens[at - 1]!.text)))) continue
    const words = WRITE.exec(outlineOf(tokens.slice(at, at + 3)))?.[0].split(' ')
    if (words !== undefined) return named(isQuery ? 'opaque' : 'write', value, tokens, at + words.length - 1)
  }
  return isQuery ? queryOf(tokens, builtIns) : { role: 'other' }
}

function queryOf(tokens: readonly Token[], builtIns: ReadonlySet<string>): Statement {
  const isBuiltIn = (at: number) =>
    builtIns.has(tokens[at]!.value) && (tokens[at - 1]?.text !== '.' || tokens[at - 2]?.value === 'pg_catalog')
  const call = tokens.findIndex(
    ({ kind, value }, at) =>
      kind !== 'other' && tokens[at + 1]?.text === '(' && (!isBuiltIn(at) || SHARED_FUNCTION.test(value)),
  )
  const role = call < 0 ? 'read' : 'opaque'
  const at = firstTableIn(tokens) ?? call
  if (/^current_(schema|database)$/.test(tokens[at]?.value ?? '')) return { role: 'read' }
  const isOfCatalog = at !== call && /^(pg_(?!temp$)|information_schema$)/i.test(tokens[at]!.value)
  return at < 0 || isOfCatalog ? { role: 'read' } : named(role, 'select', tokens, at)
}

/** FROM also occurs in `extract(epoch FROM at)`, which has no SELECT within its parentheses. */
function firstTableIn(tokens: readonly Token[]): number | undefined {
  const hasSelect = [false]
  for (const [at, { text }] of tokens.entries()) {
    if (text === '(') hasSelect.unshift(false)
    else if (text === ')') hasSelect.shift()
    else if (/^select$/i.test(text)) hasSelect[0] = true
    else if (hasSelect[0] && /^from$/i.test(text) && (tokens[at + 1]?.kind ?? 'other') !== 'other') return at + 1
  }
  return undefined
}

/** The name at `at` loses its schema. */
function named(role: Statement['role'], verb: string, tokens: readonly Token[], at: number): Statement {
  const name = tokens[tokens[at + 1]?.text === '.' ? at + 2 : at]
  if (name === undefined || name.kind === 'other') return { role, step: verb.toUpperCase() }
  return TOOL_TABLE.test(name.value)
    ? { role: 'bookkeeping' }
    : { role, step: `${verb.toUpperCase()} ${textOf(Uint8Array.from(name.value, (byte) => byte.charCodeAt(0)))}` }
}
