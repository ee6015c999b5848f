import { beforeEach, expect, test } from 'vitest'
import type { Fault } from '../../../src/sim/faults/fault.ts'
import { withoutPostgres } from '../../support/processes/postgres.ts'
import { runWithPostgres } from './with-postgres.ts'

beforeEach(({ skip }) => skip(...withoutPostgres))

test('times, random values and ids are the same in every run of a seed', async () => {
  const body = `const a = await connect({ ssl: true })
    log(await a(\`CREATE EXTENSION "uuid-ossp"; CREATE EXTENSION pgcrypto; CREATE ROLE app LOGIN;
      CREATE TABLE t (at timestamptz DEFAULT CURRENT_TIMESTAMP(3)); INSERT INTO t DEFAULT VALUES RETURNING at::date\`))
    log(await a(\`SELECT gen_random_uuid(), uuid_generate_v4(), uuid_generate_v1(), gen_random_bytes(20), random(),
      crypt('a', gen_salt('bf', 4)), pg_backend_pid(), txid_current(), 't'::regclass::oid, timeofday(), LOCALTIME\`))
    log(await a("SELECT CURRENT_DATE, date 'tomorrow', ('now'::text)::date, age(timestamp '2025-01-01')"))
    await a('BEGIN'); await sleep(1000)
    log(await a('SELECT pg_sleep(2), extract(epoch FROM clock_timestamp() - now())::int'))
    log(await (await connect())('SELECT * FROM t'))`
  const first = await runWithPostgres(body)
  const second = await runWithPostgres(body)
  expect(first.logs).toEqual([
    '2026-01-01',
    expect.stringMatching(/^(\w{8}-\w{4}-[41]\w{3}-8\w{3}-\w{12},){3}\\x\w{40},0\.\d+,\$2a\$04\$.{53},1001,/),
    '2026-01-01,2026-01-02,2026-01-01,1 year',
    ',3',
    '42501',
  ])
  expect([second.logs, second.hash, second.warnings]).toEqual([first.logs, first.hash, []])
})

test('UUIDs of version 7 ascend in virtual time', async ({ skip }) => {
  skip(Number(/\d+/.exec(withoutPostgres[1])) < 18, 'needs PostgreSQL 18')
  const { logs } = await runWithPostgres(`log(await (await connect())(\`SELECT uuid_extract_timestamp(uuidv7())::date,
    bool_and(uuidv7() < uuidv7()) FROM generate_series(1, 20)\`))`)
  expect(logs).toEqual(['2026-01-01,t'])
})

test('an answer that differs changes the hash', async () => {
  const hashOf = async (value: number) => (await runWithPostgres(`await (await connect())('SELECT ${value}')`)).hash
  expect(await hashOf(1)).not.toBe(await hashOf(2))
})

test('a statement waits for a lock until it gets it, finds itself in a cycle, times out or is cancelled', async () => {
  const { logs } =
    await runWithPostgres(`const [a, b, c] = [await connect(), await connect(), await connect({ statement_timeout: 1000 })]
    setInterval(() => effect('work', () => 1), 3000)
    const lock = (key) => 'SELECT 1 FROM pg_advisory_xact_lock(' + key + ')'
    await a('BEGIN;' + lock(1)); await b('BEGIN;' + lock(2))
    const waiting = timed(a(lock(2))); await sleep(1200)
    log(await timed(b(lock(1))), await waiting)
    await b('ROLLBACK')
    log(await timed(b("SET LOCAL lock_timeout = '2s';" + lock(1))), await b('SHOW lock_timeout'))
    log(await timed(c(lock(1))), await timed(c('SELECT pg_sleep(60)')))
    setTimeout(() => c('SELECT pg_cancel_backend($1)', [b.client.processID]), 3000)
    log(await timed(b(lock(1))))
    const ended = new Promise((resolve) => a.client.once('error', resolve))
    await a('SET idle_in_transaction_session_timeout = 2000')
    log(await timed(b(lock(1))), (await ended).code)`)
  expect(logs).toEqual(['40P01 1 1 2', '55P03 2 0', '57014 1 57014 1', '57014 3', '1 2 25P03'])
})

test('a deadlock fails the session that has waited first, if the cycle exists when it checks', async () => {
  const { logs } = await runWithPostgres(`const [a, b] = [await connect(), await connect()]
    const lock = (key) => 'SELECT 1 FROM pg_advisory_xact_lock(' + key + ')'
    await a('BEGIN;' + lock(1)); await b('BEGIN;' + lock(2))
    log(...await Promise.all([timed(a(lock(2))), sleep(900).then(() => b(lock(1)))]))`)
  expect(logs).toEqual(['40P01 1 1'])
})

test('a role without LOGIN, and a deadlock that the server might resolve, get warnings', async () => {
  const { logs, warnings } =
    await runWithPostgres(`const [a, b, c] = [await connect(), await connect(), await connect()]
    await a('CREATE ROLE guest; CREATE TABLE t (); CREATE TABLE u ()')
    log(await (await connect({ user: 'guest', database: 'app' }))('TABLE t'))
    await a('BEGIN; TABLE t'); await b('BEGIN; LOCK u')
    c('BEGIN; LOCK t'); await sleep(100); b('TABLE t'); a('TABLE u'); await sleep(2000)`)
  expect(logs).toEqual(['42501'])
  expect(warnings.toSorted()).toEqual([
    expect.stringContaining('reordering the queue'),
    expect.stringContaining('lacks LOGIN'),
  ])
})

test('sessions that one commit wakes continue oldest first', async () => {
  const { logs } = await runWithPostgres(`const a = await connect()
    await a('CREATE TABLE t (id serial)'); await a('BEGIN; LOCK t')
    const ids = []
    for (const rows of [50000, 5000, 1]) {
      ids.push((await connect())('INSERT INTO t SELECT FROM generate_series(1, $1) HAVING count(*) > 0 RETURNING id', [rows]))
      await sleep(100)
    }
    await a('COMMIT'); log(...await Promise.all(ids))`)
  expect(logs).toEqual(['1 2 3'])
})

test('a notification arrives when its transaction commits', async () => {
  const { logs } = await runWithPostgres(`const [a, b] = [await connect(), await connect()]
    a.client.on('notification', ({ payload, processId }) => log(payload, processId === b.client.processID))
    await a('LISTEN news'); await b("BEGIN; NOTIFY news, 'never'; ROLLBACK")
    await b('BEGIN'); await b("SELECT pg_notify('news', $1)", ['é']); await sleep(100)
    log('commits'); await b('COMMIT')`)
  expect(logs).toEqual(['commits', 'é true'])
})

test('a fault before COMMIT rolls back, and one after it does not', async () => {
  const at = (when: 'before' | 'after', nth: number, strike: Fault['strike']): Omit<Fault, 'id'> => ({
    trigger: { on: 'step', step: 'effect', name: 'db COMMIT', when, nth },
    strike,
    ...(strike.kind === 'process-kill' && { client: 'asker' }),
  })
  const kill = { kind: 'process-kill', downMs: 10 } as const
  const { logs } = await runWithPostgres(
    `while (outside.calls.length < 6) {
      const a = await connect().catch(({ code }) => sleep(1000, log(code)).then(connect))
      await a('CREATE TABLE t (id int)'); await a('BEGIN; LOCK t')
      await a('INSERT INTO t VALUES ($1)', [outside.calls.push(0)]); log(await a('COMMIT'))
    }
    log(await (await connect())('TABLE t'))`,
    {
      faults: [
        at('before', 1, { kind: 'lost-call' }),
        at('after', 1, { kind: 'lost-call' }),
        at('before', 3, kill),
        at('after', 2, kill),
        at('before', 5, { kind: 'database-restart', database: 'db', downMs: 500 }),
      ],
    },
  )
  expect(logs).toEqual(['ECONNRESET', 'ECONNRESET', '57P01', 'ECONNREFUSED', 'ok', '2 4 6'])
})

test('a check sees time pass without a commit', async () => {
  const { violations } = await runWithPostgres(
    `await (await connect())("SELECT now() AS at INTO t; CREATE VIEW late AS SELECT FROM t WHERE at + '1 s' < now()")
    await effect('early', () => 1); await sleep(1000); await effect('late', () => 1)`,
    { fields: "always: { early: ({ databases }) => databases.db.query('TABLE late').length === 0 }," },
  )
  expect(violations[0]?.message).toContain('has called late')
})

test('a check sees only committed rows, and the story folds polls', async () => {
  const { lines, violations } = await runWithPostgres(
    `const a = await connect()
    await effect('early', () => 1)
    await a('CREATE TABLE t (id int)')
    for (let poll = 0; poll < 4; poll++) await a('DELETE FROM t WHERE id < ' + poll)
    await a('BEGIN'); await a('WITH n AS (INSERT INTO t VALUES ($1)) SELECT', [7]); await a('COMMIT')`,
    {
      fields: `always: { empty({ databases }) {
        const [row] = databases.db.query('SELECT id, id::bigint AS big, $1::text[] AS list, $2::json AS json FROM t', [['"é', null], { a: 1 }])
        if (row) throw JSON.stringify(row) } },`,
    },
  )
  expect(violations[0]?.message).toBe(
    'the check throws {"id":7,"big":"7","list":["\\"é",null],"json":{"a":1}} after app-1 has called db COMMIT',
  )
  expect(lines.slice(-5)).toEqual([
    'db: DELETE FROM t WHERE id < 0 → 0 rows',
    'has repeated 3 statements without changing anything',
    'db: BEGIN',
    "db: WITH n AS (INSERT INTO t VALUES ($1)) SELECT ['7'] → 1 row",
    'db: COMMIT',
  ])
})
