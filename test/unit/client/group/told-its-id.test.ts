/** A group keeps the id that it gives to a new member for as long as a session lasts. KIP-394. */

import { expect, test } from 'vitest'
import { startCluster } from '../../../../src/cluster/start-cluster.ts'

test('a new member uses its id at once, however long it waits after failures', async () => {
  const cluster = await startCluster({ topics: ['orders'], settings: { 'group.min.session.timeout.ms': '100' } })
  try {
    // The first group of a cluster waits for its coordinator.
    const group = { topics: ['orders'] }
    const earlier = cluster.client().groupConsumer({ ...group, groupId: 'shipping' })
    expect(await earlier.poll(20_000)).toMatchObject({ kind: 'assigned' })
    // It is sent back once, and then waits longer than a session lasts before it begins again.
    const script = cluster.respond('JoinGroup', { error: 'UNKNOWN_MEMBER_ID', times: 1 })
    const client = cluster.client({ retryBackoffMs: 1500, retryBackoffMaxMs: 1500 })
    const member = client.groupConsumer({
      ...group,
      groupId: 'billing',
      sessionTimeoutMs: 500,
      heartbeatIntervalMs: 100,
    })
    const polled = await member.poll(8000)
    expect(script.answered).toBe(1)
    expect(polled).toMatchObject({ kind: 'assigned' })
  } finally {
    await cluster.close()
  }
})
