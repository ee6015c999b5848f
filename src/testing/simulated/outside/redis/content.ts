/** The keys of all databases, for the comparison with healthy runs. Each member of a collection is an item. */

import { itemOf, type Place } from '../../../../verdicts/outcome/outcome.ts'
import { groupBy } from '../../../../world/maps.ts'
import { type Content, LIFE_MS_MIN } from '../databases/engine.ts'
import { decode, toText, type Value, type Words } from './protocol/resp.ts'

/** BullMQ counts attempts and events. What its jobs do shows elsewhere. */
const OF_QUEUES = /^\{?bull[:}]/

type Read = (words: Words, db: string) => Value

const membersByType: Readonly<
  Record<string, (read: (command: string, ...rest: string[]) => unknown) => readonly object[]>
> = {
  string: (read) => [{ value: read('GET') }],
  hash: (read) => Object.entries(read('HGETALL') as object).map(([field, value]) => ({ field, value })),
  list: (read) => (read('LRANGE', '0', '-1') as string[]).map((value) => ({ value })),
  set: (read) => (read('SMEMBERS') as string[]).sort().map((value) => ({ value })),
  zset: (read) =>
    (read('ZRANGE', '0', '-1', 'WITHSCORES') as [string, number][]).map(([value, score]) => ({ value, score })),
  stream: (read) => (read('XRANGE', '-', '+') as [string, string[]][]).map(([, value]) => ({ value })),
}

/** `keyspace` is that section of INFO. `startMs` is when the run began. */
export function contentOf(read: Read, keyspace: string, startMs: number): Content {
  const omitted = new Set<string>()
  const keys = [...keyspace.matchAll(/^db(\d+):/gm)].flatMap(([, db]) => {
    return read(['KEYS', '*'], db!)
      .items.map(({ text: key }) => ({ key, db: db! }))
      .sort((a, b) => (a.key < b.key ? -1 : 1))
  })
  const members = keys.flatMap(({ key, db }) => {
    const ofKey = (command: string, ...rest: string[]) => decode(read([command, key, ...rest], db))
    const deadlineMs = ofKey('PEXPIRETIME') as number
    const isBrief = deadlineMs >= 0 && deadlineMs < startMs + LIFE_MS_MIN
    if (isBrief || OF_QUEUES.test(key)) {
      omitted.add(isBrief ? 'keys that expire within half an hour' : 'the keys of BullMQ')
      return []
    }
    const prefix = /^\{?([a-z_]{1,30}(-[a-z_]+(?=[:./}]|$))*)(?=[:./}-]|$)/i.exec(key)?.[1]
    // The first part of a random id could pass for a prefix.
    const name = prefix === undefined || /^[a-f]{8}-/i.test(key) ? 'others' : prefix
    const all = membersByType[ofKey('TYPE') as string]?.(ofKey) ?? [{}]
    return all.map((member) => ({ name, item: itemOf({ key: toText(key), ...(db !== '0' && { db }), ...member }) }))
  })
  const places = [...groupBy(members, ({ name }) => name)].map(([name, all]): Place => {
    return { kind: 'keys', name, items: all.map(({ item }) => item) }
  })
  return { places, omitted: [...omitted], lastSerial: 0 }
}
