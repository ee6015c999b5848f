/** The files of a service, which are the same in both modes. */

import { type Design, type Habit, INPUT, RETRY_TOPIC, type Step } from './design.ts'
import { RUNTIME } from './runtime.ts'
import { SCHEMA, Sql } from './sql.ts'
import { isStatement, kindOf } from './steps.ts'

const IMPORTS = `const { randomUUID } = require('node:crypto')
const { call, consume, db, exit, listen, log, poll, remember, retried, send, serve, transaction } = require('./runtime.cjs')
`

export function filesOf(design: Design) {
  const given = (habit: Habit, text: string) => (design.habits.includes(habit) ? text : '')
  const steps = design.steps.map((step) => ({ ...step, given, sql: new Sql(step) }))
  const lines = steps.map((step) => lineOf(step, kindOf(step).code(step)))
  const polls = steps.flatMap((step) => kindOf(step).background?.(step) ?? [])
  const service = [
    IMPORTS,
    ...block('async function handle({ id, order, version, amount }) {', handlerOf(design, lines), '}\n'),
    ...block('async function receive(event, { topic, commit, heartbeat }) {', receiverOf(design), '}\n'),
    ...polls.flatMap((code) => block('poll(async () => {', [code], '})')),
    `${startOf(design)}.catch(exit)\n`,
  ]
  return {
    'service.cjs': service.join('\n'),
    'runtime.cjs': RUNTIME,
    'schema.sql': [`CREATE SCHEMA ${SCHEMA}`, ...steps.flatMap(({ sql }) => sql.schema), ''].join(';\n'),
    'sample.jsonl': design.hasEntities
      ? sampleLine('{entity}', 10) + sampleLine('{entity}', 25)
      : sampleLine('{n}', 10),
  }
}

function sampleLine(order: string, amount: number): string {
  const value = `{"id": "event-{n}", "order": "order-${order}", "version": {n}, "amount": ${amount}}`
  return `{"key": "order-${order}", "value": ${value}}\n`
}

function lineOf({ kind, bug }: Step, code: string): string {
  if (kind === 'inbox') return `isNew = (await ${code}).rowCount > 0`
  if (bug === 'no-await') return `${code}.catch(log)`
  return bug === 'swallowed-error' ? `await ${code}.catch(log)` : `await ${code}`
}

/** `lines` has one for each step. */
function handlerOf({ steps, asksPrice, hasTransaction, bug }: Design, lines: readonly string[]): readonly string[] {
  const fallback = bug === 'default-price' ? '.catch(() => ({ price: 0 }))' : ''
  const start = Math.max(0, steps.findIndex(isStatement))
  const end = steps.findLastIndex(isStatement) + 1
  const hasInbox = steps[start]!.kind === 'inbox'
  const statements = hasInbox
    ? [lines[start]!, ...block('if (isNew) {', lines.slice(start + 1, end), '}')]
    : lines.slice(start, end)
  return [
    ...(asksPrice ? [`amount *= (await call('GET', '/prices/' + order)${fallback}).price`] : []),
    ...lines.slice(0, start),
    ...(hasInbox ? ['let isNew'] : []),
    ...(hasTransaction ? block('await transaction(async (db) => {', statements, '})') : statements),
    ...(bug === 'dual-write' ? ['if (!isNew) return'] : []),
    ...lines.slice(end),
  ]
}

function receiverOf({ input, onError, commit, habits, bug }: Design): readonly string[] {
  const retry = 'await retried(() => handle(event))'
  const work = {
    exit: ['await handle(event).catch(exit)'],
    retry: [input === 'serve' ? 'await handle(event)' : retry],
    'retry-topic': [
      `if (topic === '${RETRY_TOPIC}') ${retry}`,
      `else await handle(event).catch(() => retried(() => send('${RETRY_TOPIC}', event.order, event)))`,
    ],
  }[onError]
  if (habits.includes('exit-when-expired'))
    work.push(`await heartbeat().catch((error) => error.type === 'UNKNOWN_MEMBER_ID' && exit(error))`)
  if (bug === 'commit-first') return ['await commit()', ...work]
  return input === 'serve' || commit === 'manual' ? [...work, 'await commit()'] : work
}

function startOf({ input, onError, commit, habits }: Design): string {
  if (input === 'serve') return 'serve(receive)'
  const topics = onError === 'retry-topic' ? [INPUT, RETRY_TOPIC] : [INPUT]
  const start = `consume(${JSON.stringify(topics)}, ${commit === 'automatic'}, receive)`
  return habits.includes('fixed-port') ? `listen((_, response) => response.end()).then(() => ${start})` : start
}

function block(first: string, lines: readonly string[], last: string): readonly string[] {
  return [first, ...lines.map((line) => `  ${line}`), last]
}
