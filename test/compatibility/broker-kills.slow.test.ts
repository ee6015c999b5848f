import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { killBroker } from '../support/clients/broker-kills.ts'
import { strikeCluster } from '../support/clients/cluster-kills.ts'
import { loadNames, loadsHere, loadsThatOutliveTimeouts } from '../support/clients/kill-loads.ts'
import { INSTALL } from '../support/processes/npm-clients.ts'

for (const name of loadNames.filter((name) => !loadsHere.includes(name))) {
  it.skip(`${name} is among the clients of these tests (needs ${name === 'kcat' ? name : INSTALL})`)
}

// The long versions, with how long everything took, are `npm run test:long broker-kills` and `npm run test:long broker-kills -- --brokers 3`.
it('a broker that is killed under load loses no acknowledged record and doubles none', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-kills-'))
  try {
    const { starts, acknowledged, wrong } = await killBroker({ folder, clients: loadsHere, kills: 2, partitions: 100 })
    expect(wrong).toEqual([])
    expect(starts).toHaveLength(2)
    for (const count of acknowledged.values()) expect(count).toBeGreaterThan(50)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
})

it('a cluster of three loses no acknowledged record, doubles none and keeps their order', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-kills-'))
  // Sessions end soon, so that others soon lead.
  const quick = { sessionMs: 2_000, requestTimeoutMs: 3_000 }
  const options = { folder, brokers: 3, clients: loadsThatOutliveTimeouts, partitions: 6, ...quick }
  try {
    const { gaps, acknowledged, wrong } = await strikeCluster({ ...options, blows: ['kill', 'pause'] })
    expect(wrong).toEqual([])
    expect(gaps.length).toBeGreaterThan(0)
    for (const count of acknowledged.values()) expect(count).toBeGreaterThan(20)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
})
