import { expect, it } from 'vitest'
import { Complaints } from '../../../../src/broker/observe/complaints.ts'
import { Observer } from '../../../../src/broker/observe/observer.ts'
import { Unserved } from '../../../../src/broker/observe/unserved.ts'
import { silentTrace } from '../../../../src/world/trace.ts'
import { TestClock } from '../../wire/fixture.ts'

it('logs the refused requests of each client once, and only for a limited number of names', () => {
  const lines: string[] = []
  const clock = new TestClock()
  const unserved = new Unserved(new Complaints(clock, new Observer(silentTrace, (_level, line) => lines.push(line))))
  for (let count = 0; count < 1000; count++) unserved.asked('billing', 'a transaction')
  unserved.asked(null, 'a transaction')
  expect(lines).toEqual([
    'client billing asks for an unsupported feature: a transaction',
    'client without an id asks for an unsupported feature: a transaction',
  ])
  for (let count = 0; count < 1000; count++) {
    clock.advanceMs(10_000)
    unserved.asked(`name-${count}`, 'a transaction')
  }
  expect(lines).toHaveLength(500)
})
