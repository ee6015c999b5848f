import { expect, it } from 'vitest'
import { Observer } from '../../../../src/broker/observe/observer.ts'
import { LeaderLines } from '../../../../src/broker/quorum/leader-lines.ts'
import { silentTrace } from '../../../../src/world/trace.ts'
import { TestClock } from '../../wire/fixture.ts'

it('logs the leader once an election is over, and that there is none if the election does not end', () => {
  const lines: string[] = []
  const clock = new TestClock()
  const observer = new Observer(silentTrace, (level, line) => lines.push(`${level} ${line}`))
  const leader = new LeaderLines({ clock, observer, voters: () => [1, 2, 3] })
  const elected = (...ids: readonly number[]): void => {
    for (const [epoch, leaderId] of ids.entries()) leader.leaderChanged({ leaderId, epoch })
    clock.advanceMs(3000)
  }
  elected(-1, 1, -1, 2)
  elected(-1, 2)
  elected(-1)
  elected(3)
  expect(lines).toEqual([
    'info controller 2 leads the quorum',
    'warn no controller leads the quorum, so metadata cannot change: 2 of the controllers 1, 2, 3 must run and reach one another',
    'info controller 3 leads the quorum',
  ])
})
