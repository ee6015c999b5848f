import { describe, expect, test } from 'vitest'
import { ObservedCluster } from '../../../../src/properties/fixtures/observed-cluster.ts'
import { readBatchHeader } from '../../../../src/protocol/record-batch.ts'
import { cleanStop, directoryIdentity } from '../../../../src/sim/invariants/disk/directory.ts'
import { keyed } from '../../../support/broker/cleaner-fixture.ts'

const SEGMENT = `orders-0/${'0'.repeat(20)}`
const MARKER = '.kafka_cleanshutdown'
const batch = keyed('a=1')
const { maxTimestamp } = readBatchHeader(batch, 0)

/** Stops a broker whose directory is in order, except for what `change` does to it. */
function violationsOfStop(change: (cluster: ObservedCluster) => unknown): readonly string[] {
  const cluster = new ObservedCluster({ invariants: [cleanStop, directoryIdentity] })
  const timeIndex = new Uint8Array(12)
  new DataView(timeIndex.buffer).setBigInt64(0, BigInt(maxTimestamp))
  cluster.filesOf(1).set(`${SEGMENT}.log`, batch).set(`${SEGMENT}.timeindex`, timeIndex).set(MARKER, new Uint8Array(0))
  cluster.locks.add(1)
  cluster.pass(1)
  change(cluster)
  cluster.trace(1, { type: 'LogsClosing' })
  cluster.trace(1, { type: 'BrokerStopped' })
  return cluster.violations
}

test('a broker that finds the marker must not recover its logs', () => {
  const cluster = new ObservedCluster({ invariants: [cleanStop] })
  cluster.trace(1, { type: 'BrokerStarting', clean: false })
  expect(cluster.violations).toEqual([])
  cluster.filesOf(1).set(MARKER, new Uint8Array(0))
  cluster.trace(1, { type: 'BrokerStarting', clean: false })
  expect(cluster.violations).toEqual([expect.stringContaining('recovers its logs')])
})

describe('a broker that stops', () => {
  test('may leave a directory that is in order', () => {
    expect(violationsOfStop(() => undefined)).toEqual([])
  })

  test.each<[string, (cluster: ObservedCluster) => unknown, string]>([
    ['omit the marker', (cluster) => cluster.filesOf(1).delete(MARKER), 'without a clean shutdown marker'],
    ['leak a file', (cluster) => cluster.openFiles.push({ path: 'a.index' }), 'a.index is still open'],
    ['leave a time index unfinished', (cluster) => cluster.filesOf(1).delete(`${SEGMENT}.timeindex`), 'ends with -1'],
    ['have given up its lock', (cluster) => cluster.locks.clear(), 'the directory is unlocked'],
  ])('must not %s', (_, change, message) => {
    expect(violationsOfStop(change)).toEqual([expect.stringContaining(message)])
  })

  test('may omit the marker if its disk is full', () => {
    const fill = (cluster: ObservedCluster) => {
      cluster.filesOf(1).delete(MARKER)
      cluster.clock.apply({ node: 1, resource: 'space', untilUs: 1_000_000 })
    }
    expect(violationsOfStop(fill)).toEqual([])
  })
})
