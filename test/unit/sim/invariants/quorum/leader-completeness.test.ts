import { describe, expect, test } from 'vitest'
import { QuorumScript } from '../quorum-script.ts'

const both = [1, 2] as const

/** What S3 finds; S1 looks at the same commits and has its own tests. */
const found = ({ found: all }: QuorumScript) => all.filter((message) => message.startsWith('S3'))

/** Node 1 leads epoch 1, and what opens that epoch is flushed at nodes 1 and 2; node 3 has nothing. */
function established(): QuorumScript {
  const cluster = new QuorumScript()
  cluster.role(1, 'leader', 1)
  cluster.replicate(both, { at: 0, epoch: 1 })
  expect(cluster.found).toEqual([])
  return cluster
}

describe('S3: a leader has all that was committed', () => {
  test('if the log holds it, or a snapshot replaces it', () => {
    const cluster = established()
    cluster.replicate(both, { at: 1, epoch: 1 })
    cluster.role(2, 'leader', 2)
    cluster.begin(3, 2)
    cluster.role(3, 'leader', 3)
    expect(cluster.found).toEqual([])
  })

  test('even if it lacks what nobody has reported as committed', () => {
    const cluster = established()
    cluster.append(1, { at: 1, epoch: 1 })
    cluster.role(2, 'leader', 2)
    expect(cluster.found).toEqual([])
  })

  test('except if its votes came late, and a later epoch had a leader by then', () => {
    const cluster = established()
    cluster.append(3, { at: 0, epoch: 1 })
    cluster.role(2, 'leader', 6)
    cluster.replicate([2, 1], { at: 1, epoch: 6 })
    cluster.role(3, 'leader', 5)
    expect(cluster.found).toEqual([])
    cluster.role(3, 'leader', 7)
    expect(cluster.found).toEqual([expect.stringMatching(/^S3: node 3 leads in epoch 7 without metadata offset 1/)])
  })

  test('is violated if a node is elected that lacks the last of it', () => {
    const cluster = established()
    cluster.role(3, 'leader', 2)
    expect(cluster.found).toEqual([
      'S3: node 3 leads in epoch 2 without metadata offset 0 of epoch 1, which was reported as committed',
    ])
  })

  test('is violated if it has another record at that offset', () => {
    const cluster = established()
    cluster.append(3, { at: 0, epoch: 2 })
    cluster.role(3, 'leader', 3)
    expect(found(cluster)).toEqual([expect.stringMatching(/^S3: node 3 leads in epoch 3 without metadata offset 0/)])
  })
})

describe('S3: what a leader reports as committed', () => {
  test('is safe once a majority holds a record of its own epoch, though a minority has a later one', () => {
    const cluster = established()
    cluster.append(3, { at: 0, epoch: 2 })
    cluster.role(1, 'leader', 3)
    cluster.replicate(both, { at: 1, epoch: 3 })
    expect(cluster.found).toEqual([])
  })

  test('is safe if its predecessor has committed it, and only the delivery is late', () => {
    const cluster = established()
    for (const node of both) {
      cluster.append(node, { at: 1, epoch: 1 })
      cluster.flush(node, 2)
    }
    cluster.trace(1, { type: 'QuorumHighWatermarkMoved', highWatermark: 2 })
    cluster.role(2, 'leader', 2)
    cluster.commit(2, 2)
    expect(found(cluster)).toEqual([])
  })

  test('is a violation if a majority holds only records of earlier leaders (figure 8)', () => {
    const cluster = established()
    for (const node of both) {
      cluster.append(node, { at: 1, epoch: 1 })
      cluster.flush(node, 2)
    }
    cluster.append(1, { at: 2, epoch: 4 })
    cluster.flush(1, 3)
    cluster.role(1, 'leader', 4)
    cluster.commit(1, 2)
    expect(found(cluster)[0]).toMatch(
      /^S3: node 1 reports metadata offset 1 of epoch 1 as committed, but only 1 of 3 voters have flushed a record of its own epoch 4, so a node without that offset can still be elected/,
    )
  })

  test('is a violation if a node without it could win the votes of a majority', () => {
    const cluster = established()
    // Nodes 2 and 3 find the log of node 3, which ends in a later epoch, as good as their own.
    cluster.append(3, { at: 0, epoch: 2 })
    for (const node of both) {
      cluster.append(node, { at: 1, epoch: 1 })
      cluster.flush(node, 2)
    }
    cluster.commit(1, 2)
    expect(found(cluster)).toEqual([
      expect.stringMatching(
        /^S3: node 1 reports metadata offset 1 of epoch 1 as committed, but node 3, which does not have it, can be elected by nodes 1, 2, 3/,
      ),
    ])
  })
})
