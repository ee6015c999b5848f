import { expect, test } from 'vitest'
import type { TimelineEntry } from '../../../../src/sim/story/entry.ts'
import { selectProcessEntries } from '../../../../src/sim/story/process-story.ts'

test('a story of missing work shows what became of the record that a fault has interrupted', () => {
  const others = Array.from({ length: 8 }, () => ['b-2', 'Effect', 'works'])
  const entries = [
    ['b-1', 'Receive', 'receives offset 3 of jobs-0'],
    ['fault', 'process-kill', 'b-1 is killed'],
    ...others,
    ['b-2', 'Receive', 'receives offsets 3 to 9 of jobs-0'],
    ['b-2', 'Effect', 'skips it'],
    ...others,
    ['outside', 'State', 'is {}'],
  ].map(([who, type, what], event) => ({
    who,
    type,
    what,
    event,
    atUs: event,
    kind: who === 'fault' ? 'fault' : 'step',
  }))
  const selected = selectProcessEntries(entries as TimelineEntry[])
  expect(selected.map(({ what }) => what)).toContain('skips it')
  expect(selected.length).toBeLessThan(entries.length - 8)
})
