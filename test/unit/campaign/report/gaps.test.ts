import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { realSimulator } from '../../../../src/campaign/real-simulator.ts'
import { chaosJson } from '../../../../src/campaign/report/chaos-json.ts'
import { chaosPage } from '../../../../src/campaign/report/chaos-page.ts'
import { gapsOf, namesIn } from '../../../../src/campaign/report/gaps.ts'
import type { Plan } from '../../../../src/sim/plan/plan.ts'
import { blankCharts, chaosReport } from '../../../support/sim/made-up-report.ts'

const stored: Plan = JSON.parse(
  readFileSync(new URL('../../../released/plans/kafka-3919.json', import.meta.url), 'utf8'),
)

test('the gaps of a real run are what its plan leaves out', async () => {
  const run = await realSimulator().run({
    ...stored,
    mutant: null,
    faults: [{ id: 1, trigger: { on: 'event', type: 'BatchAppended', nth: 1 }, strike: { kind: 'pause', forMs: 5 } }],
    settings: { ...stored.settings, 'num.partitions': '2', 'log.cleaner.backoff.ms': '15000' },
    topics: stored.topics.map((topic) => ({
      ...topic,
      settings: { 'retention.ms': '900000', 'retention.bytes': '-1' },
    })),
  })
  const gaps = gapsOf({ ...run, seeds: 1 })
  const expectGap = (kind: keyof typeof gaps, { untested, tested }: { untested: string; tested: string }) => {
    expect(namesIn(gaps[kind])).toContain(untested)
    expect(namesIn(gaps[kind])).not.toContain(tested)
  }
  expectGap('apis', { untested: 'JoinGroup', tested: 'Produce' })
  // A setting that is set to its default has not been changed.
  expectGap('brokerSettings', { untested: 'log.cleaner.backoff.ms', tested: 'num.partitions' })
  expectGap('topicSettings', { untested: 'retention.bytes', tested: 'retention.ms' })
  expectGap('faults', { untested: 'network-split', tested: 'pause' })
  expectGap('events', { untested: 'LogCleaned', tested: 'BatchAppended' })
  expectGap('invariants', { untested: 'the mirror catches up', tested: 'S10 idempotence' })
  // It has no effect.
  expect(namesIn(gaps.brokerSettings)).not.toContain('num.io.threads')
})

test('a state is untested until a run reaches it', () => {
  const states = (coverage: ReadonlyMap<string, number>) => namesIn(gapsOf(chaosReport({ coverage })).states)
  expect(states(new Map())).toContain('cleaning')
  expect(states(new Map([['state cleaning', 1]]))).not.toContain('cleaning')
})

test('the JSON and the page name everything that is untested', () => {
  const report = chaosReport()
  const { untested } = JSON.parse(JSON.stringify(chaosJson(report)))
  const page = chaosPage([{ title: 'a campaign', report }], blankCharts)
  for (const [key, gap] of Object.entries(gapsOf(report))) {
    expect(gap.untested.length, key).toBeGreaterThan(0)
    expect(untested[key]).toEqual(namesIn(gap))
    expect(namesIn(gap).filter((name) => !page.includes(`<code>${name}</code>`))).toEqual([])
  }
})
