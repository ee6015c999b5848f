import { beforeEach, expect, it } from 'vitest'
import { Observer } from '../../../../src/broker/observe/observer.ts'
import { LeadershipLines } from '../../../../src/broker/replication/leadership-lines.ts'
import type { Partition } from '../../../../src/broker/replication/partition.ts'
import { silentTrace } from '../../../../src/world/trace.ts'
import { TestClock } from '../../wire/fixture.ts'

let clock: TestClock
let lines: string[]
/** Whether this broker leads each of its partitions. */
let leads: boolean[]
let brokers: number

beforeEach(() => {
  clock = new TestClock()
  lines = []
  leads = Array(1000).fill(false)
  brokers = 3
})

function newLines(): LeadershipLines {
  return new LeadershipLines({
    clock,
    observer: new Observer(silentTrace, (level, line) => lines.push(`${level} ${line}`)),
    partitions: () => leads.map((isLeader, index) => ({ isLeader, log: { directory: `t-${index}` } }) as Partition),
    brokers: () => Array(brokers),
  })
}

it('a thousand partitions that change their leader are logged in one line', () => {
  const leadership = newLines()
  leads.fill(true)
  for (let count = 0; count < 1000; count++) leadership.changed()
  clock.advanceMs(3000)
  leads.fill(false, 0, 2)
  leadership.changed()
  clock.advanceMs(3000)
  expect(lines).toEqual([
    'info this broker now leads t-0, t-1, t-2, t-3, t-4 and 995 others: 1000 of its 1000 partitions',
    'info this broker no longer leads t-0, t-1: 998 of its 1000 partitions',
  ])
})

it('nothing is logged if the changes cancel out, or by a single broker', () => {
  const leadership = newLines()
  leadership.changed()
  clock.advanceMs(3000)
  brokers = 1
  leads.fill(true)
  leadership.changed()
  clock.advanceMs(3000)
  expect(lines).toEqual([])
})
