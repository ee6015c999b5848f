/**
 * The steps of which services are made. To add one, add an entry here; to add a way to get it wrong, add one to `flaws.ts`.
 * Each place holds pairs of a `ref` and a value. The code of a step sees the fields of an event, and `runtime.ts`.
 */

import type { Design, Habit, OrderEvent, Step } from './design.ts'
import type { Sql } from './sql.ts'

export type Pair = readonly [ref: string, value: number | string]

interface Tools extends Step {
  readonly sql: Sql
  /** Returns the text if the service has the habit. */
  given(habit: Habit, text: string): string
}

interface StepKind {
  /** Where its effect ends up. */
  readonly target: 'table' | 'topic' | 'route'
  /** Set if it reaches a topic through a table. */
  readonly isRelayed?: true
  /** Set if a run may end before its job, so that a row that still waits counts as sent. */
  readonly mayWait?: true
  /** Set if a repeat has an effect. */
  readonly needsInbox?: true
  /** Set if the end state need not show that it was left out for an input. */
  readonly isIncidental?: true
  /** The field that records the handling, which a user would accept with `ignore`. */
  bookkeeping?(step: Step): string
  /** A condition in SQL for the rows that count. */
  readonly where?: string
  /** An expression for a promise. */
  code(tools: Tools): string
  /** Statements that run again and again beside the handler. */
  background?(tools: Tools): string
  /** Each content of its place that is right after these events. */
  right(events: readonly OrderEvent[]): readonly (readonly Pair[])[]
}

const KEYED = 'ref text PRIMARY KEY, VALUE int'
const INSERT = 'INSERT INTO TABLE (ref, VALUE) VALUES (:id, :amount)'
const UPDATED_AT = ', updated_at timestamptz'
const TOUCH = ', updated_at = now()'
const OPENING_BALANCE = 500

const sumOf = (events: readonly OrderEvent[]) => events.reduce((sum, { amount }) => sum + amount, 0)
const oneEach: StepKind['right'] = (events) => [events.map(({ id, amount }) => [id, amount])]
const oneTotal: StepKind['right'] = (events) => [[['all', OPENING_BALANCE + sumOf(events)]]]

function perOrder(value: (events: readonly OrderEvent[]) => number): StepKind['right'] {
  return (events) => {
    const orders = [...new Set(events.map(({ order }) => order))]
    return [orders.map((order) => [order, value(events.filter((event) => event.order === order))])]
  }
}

export const stepKinds: Readonly<Record<string, StepKind>> = {
  inbox: {
    target: 'table',
    isIncidental: true,
    code({ sql }) {
      sql.create(`${KEYED}, received_at timestamptz DEFAULT now()`)
      return sql.write(`${INSERT} ON CONFLICT DO NOTHING`)
    },
    right: oneEach,
  },
  insert: {
    target: 'table',
    code({ sql, given }) {
      sql.create(KEYED + given('generated-ids', ', id uuid DEFAULT gen_random_uuid()'))
      return sql.write(`${INSERT} ON CONFLICT DO NOTHING`)
    },
    right: oneEach,
  },
  append: {
    target: 'table',
    needsInbox: true,
    code({ sql, given }) {
      sql.create(`${given('generated-ids', 'id serial PRIMARY KEY, ')}ref text, VALUE int`)
      return sql.write(INSERT)
    },
    right: oneEach,
  },
  'count-attempts': {
    target: 'table',
    bookkeeping: ({ place }) => `${place}.attempts`,
    code({ sql, given }) {
      sql.create(`${KEYED}, attempts int DEFAULT 1${given('updated-at', UPDATED_AT)}`)
      return sql.write(
        `${INSERT} ON CONFLICT (ref) DO UPDATE SET attempts = TABLE.attempts + 1${given('updated-at', TOUCH)}`,
      )
    },
    right: oneEach,
  },
  upsert: {
    target: 'table',
    code({ sql, given, bug }) {
      sql.create(`${KEYED}, version bigint${given('updated-at', UPDATED_AT)}`)
      const update = `SET VALUE = :amount, version = :version${given('updated-at', TOUCH)}`
      const guard = bug === 'no-version' ? '' : ' WHERE TABLE.version <= :version'
      return sql.write(
        `INSERT INTO TABLE VALUES (:order, :amount, :version) ON CONFLICT (ref) DO UPDATE ${update}${guard}`,
      )
    },
    right: perOrder((events) => events.at(-1)!.amount),
  },
  'upsert-shared': {
    target: 'table',
    isIncidental: true,
    code({ sql }) {
      sql.create('ref text PRIMARY KEY, VALUE text')
      return sql.write(`INSERT INTO TABLE VALUES ('latest', :order) ON CONFLICT (ref) DO UPDATE SET VALUE = :order`)
    },
    // Different keys have no order, so any of them may be the last.
    right: (events) => events.map(({ order }) => [['latest', order]]),
  },
  'add-to-order': {
    target: 'table',
    needsInbox: true,
    code({ sql, bug }) {
      sql.create(KEYED)
      if (bug === 'in-memory') {
        const update = 'SET VALUE = GREATEST(TABLE.VALUE, :sum)'
        const write = sql.write(`INSERT INTO TABLE VALUES (:order, :sum) ON CONFLICT (ref) DO UPDATE ${update}`)
        return `remember(order, id, amount).then((sum) => ${write})`
      }
      return sql.write(
        'INSERT INTO TABLE VALUES (:order, :amount) ON CONFLICT (ref) DO UPDATE SET VALUE = TABLE.VALUE + :amount',
      )
    },
    right: perOrder(sumOf),
  },
  'add-to-total': {
    target: 'table',
    needsInbox: true,
    code({ sql, given }) {
      sql.create(KEYED + given('updated-at', UPDATED_AT), `'all', ${OPENING_BALANCE}`)
      return sql.write(`UPDATE TABLE SET VALUE = VALUE + :amount${given('updated-at', TOUCH)} WHERE ref = 'all'`)
    },
    right: oneTotal,
  },
  'read-and-write-total': {
    target: 'table',
    needsInbox: true,
    code({ sql, bug, column }) {
      sql.create(KEYED, `'all', ${OPENING_BALANCE}`)
      const read = sql.plain(`SELECT VALUE FROM TABLE WHERE ref = 'all'${bug === 'no-lock' ? '' : ' FOR UPDATE'}`)
      const write = sql.write(`UPDATE TABLE SET VALUE = :sum WHERE ref = 'all'`)
      return `${read}.then(({ rows }) => rows[0].${column} + amount).then((sum) => ${write})`
    },
    right: oneTotal,
  },
  'link-to-code': {
    target: 'table',
    where: "link IN (SELECT 'shop.example/redeem/' || code FROM codes)",
    code({ sql, bug }) {
      sql.schema.push('CREATE TABLE codes (ref text PRIMARY KEY, code text)')
      sql.create(`${KEYED}, link text`)
      const store = sql.plain(
        'INSERT INTO codes VALUES (:id, :code) ON CONFLICT (ref) DO UPDATE SET ref = :id RETURNING code',
      )
      const link = `'shop.example/redeem/' + ${bug === 'unstored-code' ? 'code' : 'rows[0].code'}`
      const write = sql.plain('INSERT INTO TABLE VALUES (:id, :amount, :link) ON CONFLICT DO NOTHING')
      return `Promise.resolve(randomUUID().slice(-12)).then((code) => ${store}.then(({ rows }) => ${link})).then((link) => ${write})`
    },
    right: oneEach,
  },
  call: {
    target: 'route',
    code({ place, column, bug }) {
      const headers = bug === 'no-key' ? '{}' : `{ 'idempotency-key': ${bug === 'random-key' ? 'randomUUID()' : 'id'} }`
      return `call('POST', '/${place}', { ref: id, order, ${column}: amount }, ${headers})`
    },
    right: oneEach,
  },
  send: {
    target: 'topic',
    code({ place, column, given }) {
      const ids = `, eventId: randomUUID()${given('process-id', ", origin: (exports.origin ??= 'shop/' + randomUUID().slice(-12))")}`
      const more = given('updated-at', ', at: new Date()') + given('generated-ids', ids)
      return `send('${place}', order, { ref: id, ${column}: amount${more} })`
    },
    right: oneEach,
  },
  feed: {
    target: 'topic',
    isRelayed: true,
    where: 'id > (SELECT position FROM feeds)',
    bookkeeping: () => 'feeds.position',
    code({ sql }) {
      sql.schema.push('CREATE TABLE feeds AS SELECT 0 AS position')
      sql.create('id serial PRIMARY KEY, ref text UNIQUE, subject text, VALUE int')
      // With the lock, rows are committed in the order of their ids.
      const row = 'SELECT :id, :order, :amount FROM pg_advisory_xact_lock(1)'
      return sql.plain(`INSERT INTO TABLE (ref, subject, VALUE) ${row} ON CONFLICT DO NOTHING`)
    },
    background({ sql, place, column }) {
      const read = sql.plain('SELECT * FROM TABLE WHERE id > (SELECT position FROM feeds) ORDER BY id')
      return `for (const { id, ref, subject, ${column} } of (await ${read}).rows) {
    await send('${place}', subject, { ref, ${column} })
    await ${sql.plain('UPDATE feeds SET position = GREATEST(position, :id)')}
  }`
    },
    right: oneEach,
  },
  export: {
    target: 'topic',
    isRelayed: true,
    mayWait: true,
    where: 'is_sent = 0',
    code({ sql }) {
      sql.create('id serial PRIMARY KEY, ref text UNIQUE, subject text, VALUE int, is_sent int DEFAULT 0')
      return sql.write('INSERT INTO TABLE (ref, subject, VALUE) VALUES (:id, :order, :amount) ON CONFLICT DO NOTHING')
    },
    background({ sql, place, column, bug }) {
      const isMarkedFirst = bug === 'mark-first'
      const take = isMarkedFirst
        ? 'UPDATE TABLE SET is_sent = 1 WHERE is_sent = 0 RETURNING *'
        : 'SELECT * FROM TABLE WHERE is_sent = 0'
      const mark = `\n    await ${sql.plain('UPDATE TABLE SET is_sent = 1 WHERE id = :id')}`
      return `for (const { id, ref, subject, ${column} } of (await ${sql.plain(take)}).rows.sort((a, b) => a.id - b.id)) {
    await send('${place}', subject, { ref, ${column} })${isMarkedFirst ? '' : mark}
  }`
    },
    right: oneEach,
  },
  outbox: {
    target: 'topic',
    isRelayed: true,
    code({ sql }) {
      sql.create('id serial PRIMARY KEY, ref text, subject text, VALUE int')
      return sql.write('INSERT INTO TABLE (ref, subject, VALUE) VALUES (:id, :order, :amount)')
    },
    background({ sql, place, column, bug }) {
      const send = `await send('${place}', subject, { ref, ${column} })`
      const remove = `await ${sql.plain('DELETE FROM TABLE WHERE id = :id')}`
      return `for (const { id, ref, subject, ${column} } of (await ${sql.plain('SELECT * FROM TABLE ORDER BY id')}).rows) {
    ${(bug === 'delete-first' ? [remove, send] : [send, remove]).join('\n    ')}
  }`
    },
    right: oneEach,
  },
}

export function kindOf({ kind }: Step): StepKind {
  return stepKinds[kind]!
}

export function bookkeepingOf({ steps }: Design): readonly string[] {
  return steps.flatMap((step) => kindOf(step).bookkeeping?.(step) ?? [])
}

export function isStatement(step: Step): boolean {
  return kindOf(step).target === 'table' || kindOf(step).isRelayed === true
}

/** Whether it can be repeated or left out by itself, and that shows in the end state. */
export function standsAlone(step: Step, { hasTransaction }: Pick<Design, 'hasTransaction'>): boolean {
  return !kindOf(step).isIncidental && !(hasTransaction && isStatement(step))
}

export function stepsTo(target: StepKind['target'], steps: readonly Step[]): readonly Step[] {
  return steps.filter((step) => kindOf(step).target === target)
}
