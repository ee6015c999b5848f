import { describe, expect, it } from 'vitest'
import { BrokerSettings } from '../../../../src/broker/config/broker-settings.ts'
import type { MetadataImage } from '../../../../src/broker/metadata/image.ts'
import { MetadataState } from '../../../../src/broker/metadata/metadata-state.ts'
import { ClientQuotas } from '../../../../src/broker/quotas/client-quotas.ts'
import { quotaRules } from '../../../../src/broker/quotas/rules.ts'
import type { Clock } from '../../../../src/world/clock.ts'

const KEY = 'producer_byte_rate'
const user = (entityName: string | null) => ({ entityType: 'user', entityName })
const client = (entityName: string | null) => ({ entityType: 'client-id', entityName })

function fixture(settings: Readonly<Record<string, string>> = {}) {
  const table = new MetadataState().quotas
  const time = { ms: 0 }
  const quotas = new ClientQuotas({
    clock: { monotonicUs: () => time.ms * 1000 } as Clock,
    settings: new BrokerSettings(settings),
    image: { quotas: table } as unknown as MetadataImage,
    rules: quotaRules,
  })
  /** Charges a client of alice, and returns its throttle time. */
  const use = (amount: number, clientId = 'app', key: typeof KEY | 'request_percentage' = KEY): number => {
    const quota = quotas.quotaOf(key, 'alice', clientId)!
    quotas.charge(quota, amount)
    return quotas.throttle(quota)
  }
  return { table, time, quotas, use }
}

describe('the quota of a client', () => {
  it('is the first that exists in the order of KIP-55, and is shared by the names in its entity', () => {
    const { table, quotas } = fixture()
    const levels = [
      [[user('alice'), client('app')], 'alice', 'app'],
      [[client(null), user('alice')], 'alice', 'app'],
      [[user('alice')], 'alice', ''],
      [[user(null), client('app')], 'alice', 'app'],
      [[user(null), client(null)], 'alice', 'app'],
      [[user(null)], 'alice', ''],
      [[client('app')], '', 'app'],
      [[client(null)], '', 'app'],
    ] as const
    for (const [index, [entity]] of levels.entries()) table.set(entity, KEY, index + 1)
    for (const [index, [entity, user, clientId]] of levels.entries()) {
      expect(quotas.quotaOf(KEY, 'alice', 'app')).toMatchObject({ perSecond: index + 1, user, clientId })
      table.set(entity, KEY, undefined)
    }
    expect(quotas.quotaOf(KEY, 'alice', 'app')).toBeUndefined()
    expect(table.size).toBe(0)
  })

  it('is found for each key separately', () => {
    const { table, quotas } = fixture()
    table.set([user('alice')], KEY, 100)
    table.set([client(null)], 'request_percentage', 2.5)
    expect(quotas.quotaOf('request_percentage', 'alice', '')).toMatchObject({ perSecond: 25_000 })
    expect(quotas.quotaOf('consumer_byte_rate', 'alice', 'app')).toBeUndefined()
  })

  it.each([Number.NaN, Infinity, 2 ** 63])('is unlimited at %d, whatever the default is', (value) => {
    const { table, quotas } = fixture()
    table.set([user(null)], KEY, 1)
    table.set([user('alice')], KEY, value)
    expect(quotas.quotaOf(KEY, 'alice', 'app')).toBeUndefined()
  })
})

describe('the throttle time', () => {
  it('is 0 for a burst of ten seconds, and then the time that the excess takes at the quota', () => {
    const { table, time, use } = fixture()
    table.set([user('alice')], KEY, 1000)
    expect(use(10_000)).toBe(0)
    expect(use(2500, 'another')).toBe(2500)
    time.ms = 500
    expect(use(0)).toBe(2000)
    time.ms = 11_500
    expect(use(10_000)).toBe(0)
  })

  it('follows quota.window.num and quota.window.size.seconds', () => {
    const { table, use } = fixture({ 'quota.window.num': '3', 'quota.window.size.seconds': '2' })
    table.set([user('alice')], KEY, 1000)
    expect([use(4000), use(1)]).toEqual([0, 1])
  })

  it('is at most one sample for request time, and fits in 32 bits for bytes', () => {
    const { table, use } = fixture()
    table.set([user('alice')], KEY, 1)
    table.set([user('alice')], 'request_percentage', 1)
    expect(use(5_000_000, 'app', 'request_percentage')).toBe(1000)
    expect(use(100_000_000)).toBe(2 ** 31 - 1)
  })

  it.each([50, 300, 1000, 4000, 9000, 15_000, 25_000])(
    'keeps requests of %d bytes within a tenth of 1000 bytes/s',
    (bytes) => {
      const { table, time, use } = fixture()
      table.set([user('alice')], KEY, 1000)
      let sent = 0
      for (; time.ms < 600_000; sent += bytes) time.ms += use(bytes) + 1
      expect(Math.abs(sent / time.ms - 1)).toBeLessThan(0.1)
    },
  )
})

describe('memory', () => {
  it('is bounded for any number of client ids, and a busy client stays throttled', () => {
    const { table, quotas, use } = fixture()
    table.set([client(null)], KEY, 1000)
    use(20_000, 'busy')
    for (let id = 0; id < 1000; id++) {
      use(1, String(id).padEnd(30_000))
      expect(use(0, 'busy')).toBe(10_000)
    }
    expect(quotas.size).toBeLessThan(300)
  })

  it('is released for idle clients when a new one arrives', () => {
    const { table, time, quotas, use } = fixture()
    table.set([client(null)], KEY, 1000)
    for (const id of 'abc') use(1, id)
    time.ms = 11_000
    use(1)
    expect(quotas.size).toBe(1)
  })
})
