import { expect, test } from 'vitest'
import {
  brokenLines,
  differenceLines,
  neverHappened,
  sizeLine,
  tallyLines,
  verdictLines,
} from '../../../../src/campaign/report/tally.ts'
import { brokenReport, chaosReport } from '../../../support/sim/made-up-report.ts'

test('a campaign that found nothing lists the injected faults by frequency, and what never happened', () => {
  const report = chaosReport()
  expect(verdictLines(report)).toEqual(['No invariant was violated.'])
  const [, first, second, ...rest] = tallyLines(report)
  const never = rest.join('\n')
  expect(first).toMatch(/12 {2}power-loss/)
  expect(second).toMatch(/2 {2}pause/)
  expect(never).toMatch(/^Faults never injected: .*process-kill.* and \d+ more\.$/m)
  expect(never).toMatch(/^Never happened: BrokerStarting, /m)
  expect(never).not.toContain('power-loss')
})

test('a declined fault is listed as never injected, but faults of a harder profile are not', () => {
  const never = neverHappened({ struck: new Map([['declined pause', 4]]), coverage: new Map(), seeds: 1 })
  expect(never).toContain('pause')
  expect(never).toContain('rot')
  expect(never).not.toContain('wiped-disk')
})

test('size, speed and hash are on one line', () => {
  expect(sizeLine(chaosReport())).toBe(
    '20 seeds, 30 000 events, 1 min 30 s of virtual time in 200 ms (150 000 events/s), hash ffeeddccbbaa9988',
  )
})

test('violated invariants are counted, each with its first seed and the command that reproduces it', () => {
  expect(verdictLines(brokenReport())).toEqual(['2 seeds violated a guarantee.', 'These failures have 1 cause.'])
  expect(brokenLines(brokenReport())).toEqual([
    '          2  Guarantee violated: offset 7 of orders-0 is gone (S1 acknowledged records survive)',
    '             npx --no-install samsa replay 17 --mutant marker-left-behind',
  ])
})

test('a difference between two runs names the first event that differs, in both', () => {
  const event = (node: number) => ({ index: 41, timeUs: 900, kind: 'timer', node, state: [1, 2] as const })
  const difference = { seed: 5, from: 0, to: 256, left: event(1), right: event(2) }
  const report = chaosReport({ differences: [difference] })
  expect(verdictLines(report)).toEqual(['1 seed did not run the same way twice.'])
  expect(differenceLines(report)[0]).toContain('event 41: timer of node 1 at 900 us / timer of node 2 at 900 us')
  const lost = chaosReport({ differences: [{ ...difference, left: undefined, right: undefined }] })
  expect(differenceLines(lost)[0]).toContain('somewhere in events [0, 256)')
})

test('an interrupted campaign says so before anything else', () => {
  expect(verdictLines(chaosReport({ wasInterrupted: true }))[0]).toContain('interrupted')
})

test('a campaign that passes says how many of its runs were whole, and which features never met', () => {
  const coverage = new Map(Object.entries({ 'short runs': 17, 'runs with retention and compaction': 1 }))
  const report = chaosReport({ coverage })
  expect(verdictLines(report)[1]).toMatch(/^3 of 20 runs went on to the end; /)
  expect(tallyLines(report).join('\n')).toMatch(/^Features that never met: retention with transactions, /m)
})
