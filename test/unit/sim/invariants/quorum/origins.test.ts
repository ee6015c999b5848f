import { describe, expect, test } from 'vitest'
import { onlyTheLeaderAppends } from '../../../../../src/sim/invariants/quorum/log-matching.ts'
import { QuorumScript } from '../quorum-script.ts'

/** Node 1 leads epoch 1, and has opened it at offset 0; node 2 has that from it. */
function led(): QuorumScript {
  const cluster = new QuorumScript([onlyTheLeaderAppends])
  cluster.role(1, 'leader', 1)
  cluster.role(2, 'follower', 1, 1)
  cluster.append(1, { at: 0, epoch: 1 })
  cluster.append(2, { at: 0, epoch: 1 })
  return cluster
}

describe('S2: records of an epoch', () => {
  test('come from its leader, and are kept by the followers', () => {
    const cluster = led()
    cluster.append(1, { at: 1, epoch: 1 })
    cluster.role(2, 'candidate', 2)
    cluster.role(2, 'leader', 2)
    cluster.append(2, { at: 1, epoch: 2 })
    // What the first leader had alone, and what it gave nobody, comes to a third after it was deposed.
    cluster.append(3, { at: 0, epoch: 1 })
    cluster.append(3, { at: 1, epoch: 1 })
    cluster.truncate(3, 1)
    cluster.append(3, { at: 1, epoch: 2 })
    expect(cluster.messages).toEqual([])
  })

  test('may be loaded after a restart, before the node has a role', () => {
    const cluster = led()
    cluster.restart(2)
    cluster.append(2, { at: 0, epoch: 1 })
    expect(cluster.messages).toEqual([])
  })

  test('may come from a leader whose power failed in the middle of its append', () => {
    const cluster = led()
    cluster.load(1, { at: 1, epoch: 1 })
    cluster.append(2, { at: 1, epoch: 1 })
    expect(cluster.messages).toEqual([])
  })

  test('are a violation if a start finds one of an epoch that the node never led', () => {
    const cluster = led()
    cluster.load(2, { at: 1, epoch: 1 })
    expect(cluster.messages).toEqual([
      'node 2, which never led epoch 1, starts with offset 1 of that epoch in its metadata log, but no leader sent it',
    ])
  })

  test('are a violation if a follower creates one, even of its current epoch', () => {
    const cluster = led()
    cluster.append(2, { at: 1, epoch: 1 })
    expect(cluster.messages).toEqual([
      'node 2, which is follower in epoch 1, appends offset 1 of epoch 1 to the metadata log, but no leader sent it',
    ])
  })

  test('are a violation if a leader creates one of another epoch, older or newer', () => {
    const cluster = led()
    cluster.append(1, { at: 1, epoch: 2 })
    cluster.role(1, 'leader', 3)
    cluster.append(1, { at: 2, epoch: 1 })
    expect(cluster.messages).toEqual([
      expect.stringMatching(/^node 1, which is leader in epoch 1, appends offset 1 of epoch 2/),
      expect.stringMatching(/^node 1, which is leader in epoch 3, appends offset 2 of epoch 1/),
    ])
  })

  test('are a violation if a node without a role creates one', () => {
    const cluster = led()
    cluster.append(3, { at: 0, epoch: 4 })
    expect(cluster.messages).toEqual([
      expect.stringMatching(
        /^node 3, which has no quorum role yet, appends offset 0 of epoch 4 to the metadata log, but no leader sent it/,
      ),
    ])
  })
})
