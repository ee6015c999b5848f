import { expect, it } from 'vitest'
import type { Change } from '../../../src/lab/recording/change.ts'
import { changed, emptyPicture } from '../../../src/lab/recording/picture.ts'
import { Recording } from '../../../src/lab/recording/recording.ts'

const appended = (baseOffset: number, endOffset: number, epoch = 0): Change => ({
  kind: 'appended',
  node: 1,
  batch: { baseOffset, endOffset, epoch },
})

it('a truncated log loses the later batches, and its high watermark does not stay beyond its end', () => {
  const changes: readonly Change[] = [
    ...[appended(0, 2), appended(2, 3), appended(3, 6)],
    { kind: 'watermark', node: 1, offset: 6 },
    { kind: 'truncated', node: 1, endOffset: 3 },
  ]
  const replica = changes.reduce(changed, emptyPicture).replicas.get(1)!
  expect(replica.batches.map(({ endOffset }) => endOffset)).toEqual([2, 3])
  expect(replica).toMatchObject({ endOffset: 3, highWatermark: 3 })
})

it('what a node has on its disk stays while it is down', () => {
  const changes: readonly Change[] = [appended(0, 2), { kind: 'node', node: 1, state: 'down' }]
  const picture = changes.reduce(changed, emptyPicture)
  expect(picture.nodes.get(1)).toBe('down')
  expect(picture.replicas.get(1)).toMatchObject({ role: 'none', endOffset: 2, batches: [{ baseOffset: 0 }] })
})

it('an active controller that goes down is active no longer', () => {
  const active: Change = { kind: 'controller', node: 4, isActive: true, epoch: 1 }
  expect(changed(emptyPicture, active).controller).toBe(4)
  const gone = [active, { kind: 'node', node: 4, state: 'down' } as const].reduce<typeof emptyPicture>(
    changed,
    emptyPicture,
  )
  expect(gone.controller).toBe(-1)
})

it('any moment of a recording has its picture', () => {
  const recording = new Recording(
    [10, 20, 20, 30].map((atUs, index) => ({ atUs, event: index, change: appended(index, index + 1) })),
  )
  expect([9, 10, 20, 29, 99].map((atUs) => recording.countAt(atUs))).toEqual([0, 1, 3, 3, 4])
  expect(recording.pictureAfter(0)).toBe(emptyPicture)
  expect(recording.pictureAfter(3).replicas.get(1)!.endOffset).toBe(3)
  expect(recording.pictureAt(25)).toBe(recording.pictureAfter(3))
})

it('a record during which a member crashed counts as begun, but not as finished', () => {
  const work = (baseOffset: number): Change => ({
    kind: 'processing',
    client: 'billing',
    baseOffset,
    endOffset: baseOffset + 2,
  })
  const ends = (isWhole: boolean): Change => ({ kind: 'processed', client: 'billing', isWhole })
  const { begun, finished, members } = [work(0), ends(true), work(2), ends(false), work(2)].reduce(
    changed,
    emptyPicture,
  )
  expect([begun, finished]).toEqual([
    [1, 1, 2, 2],
    [1, 1],
  ])
  expect(members.get('billing')!.work).toEqual({ baseOffset: 2, endOffset: 4 })
})
