/** Answers that were written from the handouts and starters alone, without a look at the stages. */

import type { Answers } from './answers.ts'

const election = `export function grantVote(voter, candidate) {
  if ((voter.votedFor ?? candidate.id) !== candidate.id) return false
  return (candidate.lastEpoch - voter.lastEpoch || candidate.endOffset - voter.endOffset) >= 0
}
export function commitOffset(ends, epochStart) {
  const safe = ends.filter((end) => end > epochStart && ends.filter((e) => e >= end).length * 2 > ends.length)
  return Math.max(Math.min(...ends), ...safe)
}`

export const fromHandouts: Readonly<Record<string, Answers>> = {
  log: {
    right: [
      `export const lookUp = (index, offset) => {
        let i = -1
        for (const step of [25, 5, 1]) while (i + step < index.size && index.entry(i + step).offset < offset) i += step
        return i < 0 ? 0 : index.entry(i).position
      }
      export function recover(segment, crc32c) {
        const b = Buffer.from(segment)
        let at = 0
        let last = -1n
        try {
          for (;;) {
            const end = at + 12 + b.readInt32BE(at + 8)
            const base = b.readBigInt64BE(at)
            if (end < at + 61 || end > b.length || b[at + 16] !== 2 || base <= last) return at
            if (crc32c(b.subarray(at + 21, end)) !== b.readUInt32BE(at + 17)) return at
            last = base + BigInt(b.readInt32BE(at + 23))
            at = end
          }
        } catch {
          return at
        }
      }`,
    ],
    wrong: {
      'ignores the magic byte': ['garbage', ' || b[at + 16] !== 2', '', /flipped bit/],
      'compares only base offsets': ['garbage', ' + BigInt(b.readInt32BE(at + 23))', '', /reused disk block/],
    },
  },
  producer: {
    right: [
      `const sent: number[] = []
      export const partitionOfKey = (key, partitions, murmur2) => ((murmur2(key) << 1) >>> 1) % partitions
      export function sendAt(batch, limits): number {
        if (batch.records === limits.maxRecords) return -Infinity
        return batch.firstMs + (limits.budgetMs - limits.roundTripMs) * 0.95
      }
      export function partitionWithoutKey(waiting: number[]): number {
        const totals = waiting.map((_, p) => sent[p] ?? 0)
        const p = waiting.some(Boolean) ? waiting.findIndex(Boolean) : totals.lastIndexOf(Math.min(...totals))
        sent[p] = totals[p] + 1
        return p
      }`,
    ],
    wrong: {
      'sends a full batch 1 ms later': ['rush', 'return -Infinity', 'return batch.lastMs + 1', /dropped/],
      'allows for half a round trip': [
        'budget',
        'limits.roundTripMs) * 0.95',
        'limits.roundTripMs / 2)',
        /The budget is/,
      ],
    },
  },
  idempotence: {
    right: [
      `enum Kind { Append = 'append', Duplicate = 'duplicate', Fenced = 'fenced', Gap = 'out-of-order' }
      export function decide(batch, known) {
        if (!known) return { kind: Kind.Append }
        if (batch.epoch < known.epoch) return { kind: Kind.Fenced }
        const mine = batch.epoch === known.epoch ? known.batches.reverse() : []
        const copy = mine.find((b) => b.firstSequence === batch.firstSequence)
        if (copy) return { ...copy, kind: Kind.Duplicate }
        const next = mine[0] ? (mine[0].firstSequence + mine[0].count) & 0x7fffffff : 0
        return { kind: batch.firstSequence === next ? Kind.Append : Kind.Gap }
      }`,
    ],
    wrong: {
      'always accepts sequence 0': [
        'pipeline',
        'batch.firstSequence === next ?',
        'batch.firstSequence === next || batch.firstSequence === 0 ?',
        /in the log twice/,
      ],
      'finds duplicates in another epoch': ['epochs', 'mine.find(', 'known.batches.find(', /another order is there/],
    },
  },
  consumer: {
    right: [
      `import { createHash } from 'node:crypto'
      import { setTimeout as sleep } from 'node:timers/promises'
      function parse(value) {
        try {
          const o = JSON.parse(value)
          if (typeof o.id === 'string' && typeof o.customer === 'string' && typeof o.amount === 'number' && o.amount > 0) return o
        } catch {}
      }
      export async function start(kafka, bank) {
        const producer = kafka.producer()
        const consumer = kafka.consumer({ groupId: 'my own group', sessionTimeout: 10000 })
        await Promise.all([producer.connect(), consumer.connect()])
        await consumer.subscribe({ topics: [/^orders$/], fromBeginning: true })
        await consumer.run({
          autoCommit: false,
          partitionsConsumedConcurrently: 3,
          async eachBatch({ batch, heartbeat }) {
            for (const { value } of batch.messages) {
              const order = parse(value)
              if (!order) {
                await producer.send({ topic: 'rejected', messages: [{ value }] })
                continue
              }
              const key = createHash('sha1').update(order.id).digest('hex')
              while (await bank.charge({ ...order, key }).then(() => false, () => true)) await sleep(200)
              await heartbeat()
            }
            await consumer.commitOffsets([{ topic: 'orders', partition: batch.partition, offset: String(+batch.lastOffset() + 1) }])
          },
        })
      }`,
    ],
    wrong: {
      'does not await its write': ['poison', 'await producer.send', 'void producer.send', /rejected lacks .*"order-/],
      'rejects a value as text': [
        'poison',
        '[{ value }]',
        '[{ value: value && value.toString() }]',
        /rejected lacks .*<Buffer ff fe>/,
      ],
    },
  },
  assignor: {
    right: [
      `export function assign(members, partitions) {
        const free = partitions.filter((p) => !members.some((m) => m.owned.includes(p)))
        members.sort((a, b) => b.owned.length - a.owned.length)
        const quota = (i) => Math.floor(partitions.length / members.length) + (i < partitions.length % members.length ? 1 : 0)
        const revoking = members.some((m, i) => m.owned.length > quota(i))
        const shares = Object.create(null)
        members.forEach((m, i) => {
          const mine = m.owned.reverse().slice(0, quota(i))
          while (!revoking && mine.length < quota(i)) mine.push(free.splice(Math.floor(Math.random() * free.length), 1)[0])
          if (mine.length) shares[m.id] = mine
        })
        return shares
      }`,
    ],
    wrong: {
      'gives the extra ones to the first owners': [
        'sticky',
        'b.owned.length - a.owned.length',
        'Math.sign(b.owned.length) - Math.sign(a.owned.length)',
        /had to give up/,
      ],
      'finds orders-1 in orders-10': [
        'cooperative',
        'm.owned.includes(p)',
        'm.owned.join().includes(p)',
        /must return|nobody reads/,
      ],
      'waits for a rebalance that never comes': [
        'sticky',
        'm.owned.length > quota(i))',
        'm.owned.length > Math.floor(partitions.length / members.length))',
        /nobody reads/,
      ],
    },
  },
  replication: {
    right: [
      `export const highWatermark = (leaderEnd, followers) => followers.reduce((end, f) => (f.inSync ? Math.min(end, f.endOffset) : end), leaderEnd)
      export const mustLeave = (follower, leaderEnd, maxLagMs) => follower.msSinceCaughtUp >= maxLagMs
      export const mayJoin = (end, leader) => end >= leader.highWatermark && end >= leader.epochStart
      export function truncateTo(mine, leader) {
        return Math.max(0, mine.endOffset - 1)
      }`,
    ],
    wrong: {
      'expects to know the epoch of the leader': [
        'truncate',
        'Math.max(0, mine.endOffset - 1)',
        'Math.min(leader.endOffset, mine.epochs[mine.epochs.findIndex((e) => e.epoch === leader.epoch) + 1]?.startOffset ?? mine.endOffset)',
        /now it is gone/,
      ],
      'ignores followers at offset 0': ['watermark', '(f.inSync ?', '(f.inSync && f.endOffset > 0 ?', /now it is gone/],
    },
  },
  election: {
    // Two of four controllers are enough to commit, because every majority of voters includes one of them.
    right: [election, election.replace('* 2 > ends', '* 2 >= ends')],
    wrong: {},
  },
  compaction: {
    right: [
      `export const remember = (notes, record) => notes.set(record.key, [...(notes.get(record.key) ?? []), record])
      export function keep(notes, record, nowMs) {
        if (notes.get(record.key)?.some((r) => r.offset > record.offset)) return false
        return nowMs <= (record.expiresAtMs ?? Infinity)
      }
      export const cleanableEnd = (log) => Math.min(...Object.values(log).filter((end) => end !== null))`,
    ],
    wrong: {
      'takes offset 0 for no transaction': [
        'transaction',
        '(end) => end !== null',
        'Boolean).concat(log.activeSegmentStart',
        /"Busan".*gone/,
      ],
      'keeps replaced tombstones': [
        'tombstones',
        '  if (notes.get',
        '  if (record.value !== null && notes.get',
        /has been replaced/,
      ],
    },
  },
}
