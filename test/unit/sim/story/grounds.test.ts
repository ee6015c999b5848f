/** A story has the events that its violation rests on, however many later ones there are. */

import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { realSimulator } from '../../../../src/campaign/real-simulator.ts'
import { storyEntries } from '../../../../src/sim/report/story.ts'
import type { RunEntry, Violation } from '../../../../src/sim/run/verdict.ts'
import { pathOf } from '../../../support/source-tree.ts'

type Given = Pick<RunEntry, 'what'> & Partial<RunEntry>

/** The marked lines are followed by many recent decisions that are like `noise`. Returns the marked lines that the story lacks. */
function missing(about: Pick<Violation, 'message' | 'partition' | 'offset'>, noise: Given, lines: readonly Given[]) {
  const others = Array.from({ length: 40 }, (_, at): Given => ({ type: `Other${at % 20}`, kind: 'decision', ...noise }))
  const timeline = lines
    .flatMap((line, at) => [...(at === 0 ? [] : others), line])
    .map((line, event) => ({ who: 'node-1', ...line, what: `${line.what} #${event}`, event, atUs: event }))
  const event = timeline.length - 1
  const violation: Violation = { kind: 'safety', invariant: 'S', atUs: event, event, ...about }
  const story = storyEntries({ timeline, violation })
  return lines.filter((line) => !story.some(({ what }) => what.startsWith(`${line.what} #`))).map(({ what }) => what)
}

const partition = 'orders-0'
const ofRecord = { partition, offsets: [7, 8] } as const

test('a truncated record is appended, acknowledged and removed, after the fault of the node that removes it', () => {
  const later = { what: 'node 1 decides about orders-0 and its records', partition, offsets: [0, 99] } as const
  expect(
    missing({ message: 'node 1 lost the records of orders-0', partition, offset: 7 }, later, [
      { what: 'appends', type: 'BatchAppended', ...ofRecord },
      { what: 'acknowledges', type: 'Produced', kind: 'decision', ...ofRecord },
      { what: 'a kill', who: 'fault', fault: 'process-kill', victim: 'node-2' },
      { what: 'truncates', who: 'node-2', type: 'LogTruncated', kind: 'decision', ...ofRecord },
      ...['a', 'b', 'c'].map((name) => ({ what: `pause ${name}`, who: 'fault', fault: 'pause', victim: 'node-3' })),
      { what: 'leads without it', kind: 'judged', partition },
    ]),
  ).toEqual([])
})

test('a lost log whose first records were deleted follows a record that it still had', () => {
  const later = { what: 'decides about orders-0', partition, offsets: [0, 1] } as const
  expect(
    missing({ message: 'the end of orders-0 fell to 0', partition, offset: 0 }, later, [
      { what: 'appends', type: 'BatchAppended', ...ofRecord },
      { what: 'flushes', type: 'LogFlushed', kind: 'routine', ...ofRecord },
      { what: 'loses the file', type: 'PowerLost', kind: 'cause', ...ofRecord },
      { what: 'finds no log', type: 'LogMissing', kind: 'judged', partition, offsets: [0, 8] },
    ]),
  ).toEqual([])
})

test('a duplicate has the append of its first copy', () => {
  const message = 'producer 5 has its batch at offset 90 of orders-0, and already at offset 7'
  const later = { what: 'acknowledges a batch of producer 5', partition }
  expect(
    missing({ message, partition, offset: 90 }, later, [
      { what: 'appends it', type: 'BatchAppended', ...ofRecord },
      { what: 'appends it again', type: 'BatchAppended', kind: 'judged', partition, offsets: [90, 91] },
    ]),
  ).toEqual([])
})

test('a partition with two owners has the assignment of the first', () => {
  const message = 'in the group shop, both reader-0 and reader-1 have orders-0'
  const later = { what: 'group shop stores a commit of reader-1 for orders-0', group: 'shop' }
  expect(
    missing({ message }, later, [
      { what: 'gives reader-0 orders-0', kind: 'decision', group: 'shop' },
      { what: 'gives reader-1 orders-0', kind: 'judged', group: 'shop' },
    ]),
  ).toEqual([])
})

test('an offset of an aborted transaction has its commit, and the marker', () => {
  const message = 'the group shop has 86636 as its position in orders-0'
  const stored = { partition: '__consumer_offsets-0', transactionalId: 'billing', kind: 'decision' } as const
  expect(
    missing({ message }, { what: 'group shop stores a position in orders-0', group: 'shop' }, [
      { what: 'adds 86636', group: 'shop', ...stored },
      { what: 'appends an abort marker', type: 'BatchAppended', ...stored },
      { what: 'returns it', kind: 'judged', group: 'shop' },
    ]),
  ).toEqual([])
})

test.for(['test/lab/lost-log.json', 'test/released/plans/kafka-3919.json'])(
  'the story of %s follows one record from its append to its lost file, with the numbers of its violation',
  async (file) => {
    const plan = JSON.parse(readFileSync(pathOf(file), 'utf8'))
    const { timeline, violations } = await realSimulator().run(plan, { record: true })
    const violation = violations[0]!
    const [, formerEnd, flushedEnd] = /fell from (\d+) .* flushed up to (\d+)/.exec(violation.message)!.map(Number)
    const story = storyEntries({ timeline, violation })
    const ofRecord = story.filter(
      ({ offsets: [start, end] = [0, 0] }) => start <= violation.offset! && violation.offset! < end,
    )
    expect(ofRecord.map(({ type }) => type)).toEqual(expect.arrayContaining(['BatchAppended', 'Produced', 'PowerLost']))
    expect(story.findLast(({ type }) => type === 'LogFlushed')?.offsets?.[1]).toBe(flushedEnd)
    expect(Math.max(...story.map(({ offsets }) => offsets?.[1] ?? 0))).toBe(formerEnd)
  },
)
