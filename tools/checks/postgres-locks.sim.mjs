// Five tellers move money between three accounts in random order, so their sessions wait, wake together and deadlock.
import pg from 'pg'

const MOVE = `INSERT INTO accounts VALUES ($1, $2)
  ON CONFLICT (id) DO UPDATE SET balance = accounts.balance + $2 RETURNING balance, now(), gen_random_uuid()`

async function main({ outside }) {
  const client = new pg.Client('postgres://teller@db/bank')
  await client.connect()
  for (let amount = 1; amount <= 4; amount++) {
    await client.query('BEGIN')
    for (const change of [-amount, amount])
      await client.query(MOVE, [Math.floor(Math.random() * 3), change]).catch(({ code }) => outside.add(code))
    await client.query('COMMIT')
  }
  await client.end()
}

export default {
  cluster: { brokers: 1, faults: false },
  databases: { db: { kind: 'postgres', schema: 'CREATE TABLE accounts (id int PRIMARY KEY, balance int)' } },
  outside: () => new Set(),
  processes: { teller: { count: 5, main } },
  always: {
    'no money is lost': ({ databases: { db } }) =>
      db.query('SELECT FROM accounts HAVING sum(balance) <> 0').length === 0,
  },
  sometimes: {
    'several sessions wait': ({ databases: { db } }) => db.query('SELECT FROM pg_locks WHERE NOT granted').length > 1,
    'there is a deadlock': ({ outside }) => outside.has('40P01'),
  },
}
