import { expect, test } from 'vitest'
import { chaosPage } from '../../../../src/campaign/report/chaos-page.ts'
import { loadCharts } from '../../../../src/render/count-charts.ts'
import { escapeHtml } from '../../../../src/render/html.ts'
import { mutants } from '../../../../src/sim/mutants/table.ts'
import { blankCharts, brokenReport, chaosReport, shrunkFailure } from '../../../support/sim/made-up-report.ts'

const page = (report = chaosReport()) => chaosPage([{ title: 'A campaign', report }], blankCharts)

test('the page names the command, seeds, hash, Node version and machine, and escapes its input', () => {
  const html = page()
  for (const text of ['npx --no-install samsa chaos --seeds 20', '1 to 20', 'ffeeddccbbaa9988', 'v20.20.2']) {
    expect(html).toContain(text)
  }
  expect(html).toContain('Abacus &#60;9000&#62;')
  expect(html).not.toContain('<9000>')
})

test('the page is self-contained: it has no script, and fetches nothing', async () => {
  const html = chaosPage([{ title: 'A campaign', report: brokenReport() }], await loadCharts())
  expect(html).not.toMatch(/<script|<link|<img|src=|@import|url\(/)
})

test('a failure is explained in plain words before any code name, with one command that reproduces it', () => {
  const html = page(brokenReport())
  const places = [
    'Offset 7 of orders-0 is gone.',
    'Acknowledged records, topics and producer ids survive crashes, and flushed ones survive power losses.',
    'S1 acknowledged records survive',
    '<pre class="command">npx --no-install samsa replay reports/chaos/x/plan.json</pre>',
  ].map((text) => html.indexOf(text))
  expect(places.every((place) => place > 0)).toBe(true)
  expect([...places].sort((one, other) => one - other)).toEqual(places)
  expect(html).toMatch(/\(17, 19\).*npx --no-install samsa replay 17 --mutant marker-left-behind/)
  expect(html).toContain('&#34;marker-left-behind&#34;')
})

test('a violation that the correct broker also has does not count as a catch', () => {
  const report = brokenReport()
  expect(page(report)).toContain('<h1 class="fine">The planted bug was caught</h1>')
  const own = { ...report, shrunk: shrunkFailure({ plan: { ...report.shrunk!.plan, mutant: null } }) }
  expect(page(own)).toContain('<h1 class="broken">This build violates an invariant')
})

test('a report of a mutant has its story and source', () => {
  const [mutant] = mutants
  const html = page(chaosReport({ mutant: mutant!.name }))
  expect(html).toContain('The planted bug was not caught in 20 runs')
  expect(html).toContain(escapeHtml(mutant!.story))
  expect(html).toContain(escapeHtml(mutant!.source))
})

test('the page lists an invariant as checked only if a run exercised what it is about', () => {
  const html = page(chaosReport({ coverage: new Map([['runs that checked S10 idempotence', 12]]) }))
  const [checked, unchecked] = html.split('What was not tested')
  expect(checked).toContain('No invariant was violated in 20 runs under faults')
  expect(checked).toMatch(/\. <span class="soft">\(12 of 20 runs\)/)
  expect(checked).not.toMatch(/mirror|registry|new leader/i)
  expect(unchecked).toContain('<code>the mirror catches up</code>')
  expect(unchecked).toContain('APIs never called')
})

test('the page lists the faults as text too', () => {
  expect(page()).toContain('power-loss')
})

test('charts have a bar for each kind and each class of runs', async () => {
  const charts = await loadCharts()
  const bars = charts.bars('Faults', [...chaosReport().struck])
  expect(bars.match(/class="bar /g)).toHaveLength(2)
  expect(bars).toContain('power-loss')
  const histogram = charts.histogram('Events', chaosReport().eventsPerRun)
  expect(histogram).toContain('12 runs of 1024 to 1217 events')
  expect(histogram).toContain('8 runs of 1218 to 1448 events')
})

test('a campaign in which nothing ran still has a page', async () => {
  const nothing = chaosReport({ seeds: 0, events: 0, struck: new Map(), coverage: new Map(), eventsPerRun: [] })
  expect(chaosPage([{ title: 'Nothing', report: nothing }], await loadCharts())).toContain(
    'No invariant was violated in 0 runs',
  )
})
