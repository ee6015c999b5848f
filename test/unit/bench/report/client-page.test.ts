import { expect, test } from 'vitest'
import type { ClientBenchmark, ClientCard, ClientResult } from '../../../../src/bench/clients/client-benchmark.ts'
import { clientPoints, clientSettings, settingFor } from '../../../../src/bench/clients/client-points.ts'
import { summaryOf } from '../../../../src/bench/figures/statistics.ts'
import { adviceFor, clientLines } from '../../../../src/bench/report/clients/client-findings.ts'
import { clientPage } from '../../../../src/bench/report/clients/client-page.ts'
import { benchmarkOf } from '../../../support/bench-results.ts'

const settings = clientSettings(1, false)
const client: ClientCard = {
  name: '<mine>',
  codecs: ['none', 'gzip'],
  hasLinger: false,
  note: '<note>',
  version: '<1>',
}

function resultOf(codec: 'none' | 'gzip', megabytes: number, p99Us?: number): ClientResult {
  return {
    client: client.name,
    setting: { codec, batchBytes: 16_384, batchRecords: 16, lingerMs: 0, acks: -1 },
    snippet: `<${codec}>`,
    recordsPerSecond: summaryOf([megabytes * 1_000]),
    cpuSecondsPerGigabyte: summaryOf([1_000 / megabytes]),
    recordsPerBatch: 16,
    compressionRatio: codec === 'none' ? 1 : 4,
    ...(p99Us && { latency: { samples: 2_000, meanUs: 1, maxUs: p99Us, percentiles: [{ name: 'p99', us: p99Us }] } }),
  }
}

const of = (...results: ClientResult[]): ClientBenchmark => ({
  ...benchmarkOf(),
  settings,
  target: 'samsa',
  clients: [client],
  results,
})

test('a setting that a client lacks is not run, and is shown as lacking', () => {
  const own = clientPoints(settings).flatMap((point) => settingFor(client, point, settings) ?? [])
  expect(own.map(({ codec, lingerMs }) => `${codec} ${lingerMs}`)).toEqual([
    ...Array(3).fill('none 0'),
    ...Array(3).fill('gzip 0'),
  ])
  const lines = clientLines(of(resultOf('none', 1)))
  expect(lines).toContain('<mine> lacks a linger time, lz4, snappy and zstd.')
  expect(lines[0]).toMatch(/lacking .* too slow/)
})

test('a codec is recommended only if it carries clearly more through the network', () => {
  const snippets = (gzipped: number) =>
    adviceFor(of(resultOf('none', 400, 2_000), resultOf('gzip', gzipped, 5_000)), client).map(({ snippet }) => snippet)
  expect(snippets(200)).toEqual(['<gzip>', '<none>'])
  expect(snippets(130)).toEqual(['<none>'])
})

test('the texts of a driver stay text, and a page without results says so', () => {
  const page = clientPage(of(resultOf('none', 400, 2_000)), () => '')
  expect(page).toContain('<pre tabindex="0">&#60;none&#62;</pre>')
  expect(page).not.toMatch(/<(mine|note|none|1)>/)
  expect(clientPage(of(), () => '')).toContain('No client was measured.')
})
