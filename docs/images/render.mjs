/**
 * Makes the pictures in this folder again: all with `npm run pictures`, or some with `npm run pictures lesson.png`.
 * Those of benchmarks come from stored results, so the machine need not be idle.
 */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { benchPicture } from '../../src/bench/report/picture.ts'
import { loadValueCharts } from '../../src/render/value-chart.ts'
import { renderCluster } from './render-cluster.mjs'
import { renderAdvice, renderFailure, renderLesson, renderPythonSites, renderSites } from './render-pages.mjs'
import { renderTerminal } from './render-terminal.mjs'

const MUTANT = 'chaos --mutant kafka-3968-directory-not-synced --seed 85 --seeds 1'
/** The bug that the reader of the chaos tutorial writes, in the run that catches it there. */
const TUTORIAL_BUG = 'chaos --mutant jepsen-2013-acknowledged-alone --default-plans --seed 7 --seeds 1'
const SCENE = '#lesson=brokers&task=failover&kill=1@8000&at=14000'

const stored = (path) => JSON.parse(readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8'))

/** Each function gets an empty folder, and returns the contents of its file. */
const pictures = {
  'bench-advice.png': (folder) => renderAdvice(folder, stored('test/support/fixtures/default-benchmark.json')),
  'benchmark.svg': async () => benchPicture(stored('reports/samples/benchmark/result.json'), await loadValueCharts()),
  'cluster.svg': () => renderCluster('en', 'A Kafka cluster in motion'),
  'cluster.ko.svg': () => renderCluster('ko', '움직이는 Kafka 클러스터'),
  'failure-isr.png': (folder) => renderFailure(folder, TUTORIAL_BUG),
  'failure-page.png': (folder) => renderFailure(folder, MUTANT),
  'kafka-3968.svg': (folder) => renderTerminal(folder, MUTANT),
  'lesson.png': () => renderLesson(SCENE, 'en'),
  'lesson.ko.png': () => renderLesson(SCENE, 'ko'),
  'site-table.png': renderSites,
  'site-table-python.png': renderPythonSites,
}

const all = Object.keys(pictures)
for (const name of process.argv.length > 2 ? process.argv.slice(2) : all) {
  if (!all.includes(name)) throw new Error(`There is no picture ${name}. Choose from ${all.join(', ')}.`)
  const folder = mkdtempSync(join(tmpdir(), 'samsa-picture-'))
  try {
    const contents = await pictures[name](folder)
    writeFileSync(new URL(name, import.meta.url), contents)
    process.stdout.write(`${name}: ${Math.round(Buffer.byteLength(contents) / 1000)} kB\n`)
  } finally {
    rmSync(folder, { recursive: true })
  }
}
