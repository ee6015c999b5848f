import { expect, test } from 'vitest'
import { unjudgedOf } from '../../../../../src/testing/live/rounds/effects/coverage.ts'
import { suspectsOf } from '../../../../../src/testing/live/rounds/failures/round-failure.ts'
import { Ledger } from '../../../../../src/testing/live/rounds/ledger.ts'
import { mergedResult } from '../../../../../src/testing/live/rounds/report/merged-result.ts'
import { summaryLines } from '../../../../../src/testing/live/rounds/report/result-summary.ts'
import type { PlayedRound } from '../../../../../src/testing/live/rounds/result.ts'
import { Finding, type ServiceResult, type ShardPart } from '../../../../../src/testing/live/rounds/service-test.ts'
import type { CellResult } from '../../../../../src/verdicts/sites/site-table.ts'

const cell = (site: string, state: CellResult['state']): CellResult => ({ site, fault: 'refuse', state })

function shard(sites: readonly CellResult[], part: Partial<ShardPart> = {}): ServiceResult {
  return {
    verdict: 'passed',
    headline: 'PASSED',
    details: [],
    keys: [],
    isComplete: true,
    unjudged: [],
    warnings: [],
    expect: 'at-least-once',
    inputs: 9,
    outputsPerLine: [1],
    rounds: [
      {
        name: 'refuse-dependency',
        summary: '',
        outcome: 'passed',
        faults: [{ kind: 'refused-call' }],
        tookMs: 1,
        timeline: [],
      },
    ],
    sites,
    failures: [],
    accepted: [],
    part: { seen: [], lowered: [], hasFinding: false, isOfWhole: true, ...part },
    tookMs: 1,
  }
}

test('a cell that one shard has seen and none has tried is untried', () => {
  const first = shard([cell('a', 'passed')], { seen: [cell('a', 'untried'), cell('b', 'untried')] })
  expect(mergedResult([first, shard([])], true)).toMatchObject({ verdict: 'not-tested', isComplete: false })
  expect(mergedResult([first, shard([])], false)).toMatchObject({ verdict: 'passed', isComplete: false })
  expect(mergedResult([shard([cell('b', 'passed')]), first], true)).toMatchObject({
    verdict: 'passed',
    isComplete: true,
  })
})

test('a strict merge does not pass what a lenient shard has only warned about', () => {
  const lowered = [cell('input: orders', 'excluded')]
  expect(mergedResult([shard(lowered, { lowered })], true).verdict).toBe('not-tested')
  expect(mergedResult([shard(lowered, { lowered })], false).verdict).toBe('passed')
})

test('many remarks fit into ten lines, of which the verdict is the last', () => {
  const names = Array.from({ length: 50 }, (_, at) => `table${at}`)
  const result = {
    ...shard(names.map((name) => ({ ...cell(name, 'untried'), reason: name }))),
    details: names,
    warnings: names,
    unjudged: names.map((name) => ({ name, reason: 'it is locked' })),
    accepted: names.map((id) => ({ id, reason: 'known', count: 1, isStale: false })),
  }
  const lines = summaryLines(result, 'Report', { hasFirstFailure: false, lineCount: 3, isVerbose: false })
  expect(lines).toHaveLength(7)
  expect(lines.join('\n')).toMatch(/Not tried.*Accepted.*WARNING.*UNJUDGED.*\nPASSED$/s)
})

test('damage that is noticed late is repeated with the round that has fed its inputs', () => {
  const ledger = new Ledger()
  for (const name of ['warm', 'early', 'own']) ledger.add(name, 0)
  const planned = { name: 'failover' }
  const earlier = [{ inputCount: 1 }, { planned, inputCount: 2 }] as PlayedRound[]
  const suspects = (keys: readonly string[], isFromEnd: boolean) =>
    suspectsOf(new Finding('stuck', '', { keys }), ledger, earlier, isFromEnd)
  expect(suspects(['early'], false)).toEqual([planned])
  expect(suspects(['early', 'own'], true)).toEqual([planned])
  expect(suspects(['early', 'own'], false)).toEqual([])
})

test('--output is advised for a topic that the service writes, unless that is an input', () => {
  const service = {
    test: { inputs: ['orders'], outputs: [], deadLetters: [], ignore: [] },
    programs: [{ relays: [], activity: { topicsOf: () => ['orders', 'invoices'] } }],
    effects: { judge: { withTotals: [], notes: { unjudged: [] } }, tables: [], ofSteps: [] },
  }
  expect(unjudgedOf(service as never).map(({ remedy }) => remedy)).toEqual([undefined, 'add --output invoices'])
})
