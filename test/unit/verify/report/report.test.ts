import { expect, test } from 'vitest'
import type { PartitionResult } from '../../../../src/verify/load/verification.ts'
import { chronologyLines } from '../../../../src/verify/report/chronology.ts'
import { type VerifyRun, type VerifySettings, verifyReport } from '../../../../src/verify/report/report.ts'
import { verifyLines, verifyPage } from '../../../../src/verify/report/verify-page.ts'

const available = { gapCount: 0, unavailableMs: 0, longestWaitMs: 20, gaps: [] }
const gap = { fromMs: 1000, durationMs: 9000, isOpen: false, errors: ['NETWORK_EXCEPTION'] }
const unavailable = { gapCount: 1, unavailableMs: 9000, longestWaitMs: 9000, gaps: [gap] }
const lost = (kind: 'lost' | 'lost-after-read') => ({ damage: [{ kind, offset: 5, count: 3, sentAtMs: 900 }] })

/** A run with two partitions that fared alike. */
function reportOf(
  partition: Partial<PartitionResult>,
  settings: Partial<VerifySettings> = {},
  run: Partial<VerifyRun> = {},
) {
  const counts = { acknowledged: 100, failed: 0, unknown: 0, delivered: 100, stored: 100 }
  const finalRead = { isComplete: true, hasMarker: true, error: null, logStartOffset: 0 }
  const usual = {
    ...counts,
    firstLeader: 1,
    isCutShort: false,
    finalRead,
    damage: [],
    writes: available,
    reads: available,
  }
  const topic = { topic: 't', group: null, partitions: 2, replicationFactor: 3, minInsyncReplicas: 2 }
  const load = {
    rate: 10,
    acks: 'all',
    idempotent: true,
    requestTimeoutMs: 5000,
    gapMsMin: 500,
    gapMsMax: null,
  } as const
  return verifyReport({
    command: 'npx --no-install samsa verify',
    samsaVersion: '1',
    startedAt: '2026-01-31T12:00:00.000Z',
    durationMs: 20_000,
    measured: { fromMs: 100, toMs: 19_000 },
    clusterId: 'c',
    brokers: [{ id: 1, address: 'a:1' }],
    settings: { ...topic, ...load, uncleanLeaderElection: false, ...settings },
    wasEstablished: true,
    wasInterrupted: false,
    script: null,
    leftovers: [],
    partitions: [0, 1].map((number) => ({ partition: number, ...usual, ...partition })),
    commits: null,
    recovery: { isComplete: true, brokers: [], shrunkPartitions: [], reassignedPartitions: [], waitedMs: 0 },
    stuck: [],
    events: [],
    eventCounts: {
      'broker-down': 0,
      'broker-up': 0,
      'broker-added': 0,
      'leader-changed': 0,
      'isr-shrank': 0,
      'isr-grew': 0,
    },
    longestStallMs: 0,
    ...run,
  })
}

test.each<[string, Partial<PartitionResult>]>([
  ['nothing was acknowledged', { acknowledged: 0 }],
  [
    'the final read did not finish',
    { finalRead: { isComplete: false, hasMarker: true, error: null, logStartOffset: 0 } },
  ],
  ['records were deleted', { finalRead: { isComplete: true, hasMarker: true, error: null, logStartOffset: 1 } }],
  ['writes fail at the end', { finalRead: { isComplete: true, hasMarker: false, error: null, logStartOffset: 0 } }],
  ['not everything was recorded', { isCutShort: true }],
])('a run is inconclusive if %s, unless it has found damage', (_name, partition) => {
  expect(reportOf(partition).verdict).toBe('inconclusive')
  expect(reportOf({ ...partition, ...lost('lost') }).verdict).toBe('failed')
})

test('a gap fails a run only above the limit', () => {
  const verdicts = [null, 9000, 8999].map((gapMsMax) => reportOf({ reads: unavailable }, { gapMsMax }).verdict)
  expect(verdicts).toEqual(['passed', 'passed', 'failed'])
})

test.each([
  ['lost', { acks: 1 }, 'acks=1 allows'],
  ['lost', {}, 'do not allow'],
  ['lost-after-read', { acks: 1 }, 'do not allow'],
  ['lost-after-read', { uncleanLeaderElection: true }, 'unclean.leader.election.enable=true allows'],
  ['lost', { minInsyncReplicas: 1 }, 'With min.insync.replicas=1'],
] as const)('%s with %j is explained: %s', (kind, settings, words) => {
  const text = verifyLines(reportOf(lost(kind), settings), 10).join('\n')
  expect(text).toMatch(/^FAILED: 6 lost, of 200 acknowledged records/)
  expect(text).toContain(words)
  expect(text.includes('acks=1 allows')).toBe(words === 'acks=1 allows')
})

test('the report shows the rate that was reached if it is below the requested one', () => {
  expect(verifyLines(reportOf({}), 10).join()).toContain('Load     10 records/s')
  expect(verifyLines(reportOf({}, { rate: 100 }), 10).join()).toContain('Load     11 of the requested 100 records/s')
})

test('the timeline joins what happened together, and omits the least important entries first', () => {
  const events = [0, 1].map((partition) => ({ atMs: 9500, kind: 'leader-changed', partition, from: 1, to: 2 }) as const)
  const report = reportOf({ writes: unavailable }, {}, { events })
  const outage = '12:00:01.0  no writes on partitions 0, 1 for 9.0 s (NETWORK_EXCEPTION)'
  expect(chronologyLines(report, 2)).toEqual([
    outage,
    '12:00:09.5  broker 2 leads partitions 0, 1, instead of broker 1',
  ])
  expect(chronologyLines(report, 1)).toEqual([outage, '(1 more are in result.json)'])
})

test('text from the user and from the cluster stays text on the page', () => {
  const script = { command: '<b>', fromMs: 0, toMs: 10_000, failure: 'could not be started (<b>)' }
  const run = { script, command: '<b>', clusterId: '<b>', brokers: [{ id: 1, address: '<b>' }] }
  const page = verifyPage(reportOf({}, {}, run))
  expect(page).toContain('&#60;b&#62;')
  expect(page).not.toContain('<b>')
})

test('an anomaly of a group fails the run, and a group that does not settle makes it inconclusive', () => {
  const counts = { acknowledged: 9, refused: 1, unknown: 0, reads: 9, staleReads: 0, handovers: 2, longestUnownedMs: 5 }
  const group = { name: 'g', protocol: 'classic', ...counts, unsettled: [1], error: null, damage: [] } as const
  expect(reportOf({}, {}, { groups: [group] }).verdict).toBe('inconclusive')
  const damage = [{ kind: 'commit-went-back', atMs: 900, partition: 1, acknowledged: 7, read: 4, broker: 2 }] as const
  const report = reportOf({}, {}, { groups: [{ ...group, damage }] })
  expect(verifyLines(report, 10).join('\n')).toMatch(
    /^FAILED: 1 anomaly in consumer groups\.\ncommit-went-back: .*offset 7 was acknowledged, and broker 2 returned 4/s,
  )
  expect(verifyPage(report)).toMatch(/<path class="damage"[^>]*><title>[^<]*commit-went-back/)
})
