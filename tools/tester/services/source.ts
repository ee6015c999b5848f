/** The files of a service, which are the same in both modes. */

import { type Design, type Habit, INPUT, RETRY_TOPIC, type Step } from './design.ts'
import { flowOf } from './flows.ts'
import { RUNTIME } from './runtime.ts'
import { SCHEMA, Sql } from './sql.ts'
import { isStatement, kindOf } from './steps.ts'

const IMPORTS = `const { randomUUID } = require('node:crypto')
const { call, db, every, exit, expiry, listen, log, poll, remember, retried, send, serve, sleep, transaction, tried } = require('./runtime.cjs')
const { beating, commitAfter, commitInTurn, consume, consumeBatches, gathered, inPool, stopAtSigterm } = require('./runtime.cjs')
`

export function filesOf(design: Design) {
  const given = (habit: Habit, text: string) => (design.habits.includes(habit) ? text : '')
  const steps = design.steps.map((step) => ({ ...step, given, sql: new Sql(step) }))
  const lines = steps.map((step) => lineOf(step, kindOf(step).code(step)))
  const jobs = steps.flatMap((step) => {
    const code = kindOf(step).background?.(step)
    const start = step.kind === 'export' ? `every(${step.periodMs}, ` : 'poll('
    return code === undefined ? [] : block(`${start}async () => {`, [code], '})')
  })
  const flow = design.flow && flowOf(design.flow, design.bug === 'flow')
  const isGraceful = design.habits.includes('graceful') || design.flow?.kind === 'stoppable'
  const service = [
    IMPORTS,
    ...block('async function handle({ id, order, version, amount }) {', handlerOf(design, lines), '}\n'),
    ...block('async function receive(event, { topic, commit, heartbeat }) {', receiverOf(design), '}\n'),
    `const handler = ${design.input === 'consume' && steps.some(({ limit }) => limit) ? 'beating(receive)' : 'receive'}\n`,
    ...(flow === undefined ? [] : [flow.code]),
    ...jobs,
    ...(isGraceful ? ['stopAtSigterm()'] : []),
    `${startOf(design, flow?.start)}.catch(exit)\n`,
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

function lineOf({ kind, bug, limit, patience }: Step, code: string): string {
  if (kind === 'inbox') return `isNew = (await ${code}).rowCount > 0`
  if (bug === 'no-await') return `${code}.catch(log)`
  if (limit === 'timeout')
    return `await Promise.race([${code}, ${bug === 'ignored-timeout' ? 'sleep' : 'expiry'}(${patience!.timeoutMs})])`
  const work = limit === 'tries' ? `tried(${patience!.tries}, ${patience!.pauseMs}, () => ${code})` : code
  return bug === 'swallowed-error' || bug === 'gives-up' ? `await ${work}.catch(log)` : `await ${work}`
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

function receiverOf({ input, onError, commit, habits, bug, flow }: Design): readonly string[] {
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
  if (flow !== undefined) return work
  if (bug === 'commit-first') return ['await commit()', ...work]
  return input === 'serve' || commit === 'manual' ? [...work, 'await commit()'] : work
}

function startOf({ input, onError, commit, habits }: Design, ofFlow: ((topics: string) => string) | undefined): string {
  if (input === 'serve') return 'serve(handler)'
  const topics = JSON.stringify(onError === 'retry-topic' ? [INPUT, RETRY_TOPIC] : [INPUT])
  const start = ofFlow?.(topics) ?? `consume(${topics}, ${commit === 'automatic'}, handler)`
  return habits.includes('fixed-port') ? `listen((_, response) => response.end()).then(() => ${start})` : start
}

function block(first: string, lines: readonly string[], last: string): readonly string[] {
  return [first, ...lines.map((line) => `  ${line}`), last]
}
