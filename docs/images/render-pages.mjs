/** Screenshots of the lab and of reports, as PNG. They need Chromium (`SAMSA_CHROMIUM`), pngquant and a Korean font. */

import { execFileSync } from 'node:child_process'
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { benchPage } from '../../src/bench/report/bench-page.ts'
import { loadValueCharts } from '../../src/render/value-chart.ts'
import { stepsOf } from '../../test/docs/tutorials/steps.ts'
import { Page, whyNoChromium } from '../../test/support/lab/chromium.ts'
import { samsaIn } from './samsa-in.mjs'

const root = new URL('../../', import.meta.url)
const HAS_RUN = `/[0-9a-f]{16}/.test(document.querySelector('#run').textContent)`

const SIMULATION = `export default {
  cluster: { topics: ['invoices', 'orders'] },
  processes: { service: { file: 'billing.mjs' } },
  inputs: { orders: 'orders.jsonl' },
  compare: true,
}`

/** A scene of the lab, such as `#lesson=keys`. */
export function renderLesson(scene, language) {
  return screenshot(new URL(`dist/lab/lab.html${scene}`, root), { width: 1280, height: 720 }, async (page) => {
    await page.until(HAS_RUN)
    if ((await page.read('document.documentElement.lang')) !== language) await page.press('l')
  })
}

/** The failure page that a command of `samsa chaos` writes. */
export function renderFailure(folder, command) {
  samsaIn(folder, `${command} --report report`)
  const url = pathToFileURL(join(folder, 'report/failure.html'))
  return screenshot(url, { width: 1280, height: 720 }, (page) => page.until(HAS_RUN))
}

/** The first rows and columns of the table of sites, for the service of the tutorial before its fixes. */
export function renderSites(folder) {
  saveFiles(folder, 'service.md', ['billing.mjs', 'orders.jsonl'])
  writeFileSync(join(folder, 'service.sim.mjs'), SIMULATION)
  symlinkSync(fileURLToPath(new URL('node_modules', root)), join(folder, 'node_modules'), 'junction')
  samsaIn(folder, 'chaos --app service.sim.mjs --report report')
  return section(join(folder, 'report/index.html'), 'Sites and faults', 'tr:nth-child(3) > :nth-child(10)')
}

/** The same for the tutorial in Python. `SAMSA_PYTHON` names a Python with confluent-kafka. */
export function renderPythonSites(folder) {
  saveFiles(folder, 'service-python.md', ['billing.py', 'orders.jsonl'])
  const options = '--input orders:2 --output invoices --sample orders.jsonl --may-exit --report report'
  samsaIn(folder, `chaos ${options} -- ${process.env.SAMSA_PYTHON ?? 'python3'} billing.py`)
  return section(join(folder, 'report/index.html'), 'Faults at each site', 'td:last-child', 16)
}

/** Saves files as a tutorial first shows them. */
function saveFiles(folder, tutorial, names) {
  const steps = stepsOf(readFileSync(new URL(`../tutorials/${tutorial}`, import.meta.url), 'utf8'))
  for (const name of names) writeFileSync(join(folder, name), steps.find(({ path }) => path === name).text)
}

/** The advice for Java's producer in the report of a benchmark. */
export async function renderAdvice(folder, result) {
  const path = join(folder, 'index.html')
  writeFileSync(path, benchPage(result, await loadValueCharts()))
  return section(path, 'Which producer settings', '.snippets', 16)
}

/** A report from a heading to the lower right corner of the first element after it that matches the selector `last`. */
function section(path, heading, last, margin = 0) {
  return screenshot(pathToFileURL(path), { width: 1160, height: 2000 }, async (page) => {
    const size = await page.read(`{
      const parts = [[...document.querySelectorAll('h2')].find((h2) => h2.textContent.startsWith('${heading}'))]
      while (parts.at(-1).nextElementSibling) parts.push(parts.at(-1).nextElementSibling)
      document.body.className = parts[0].parentElement.className
      document.body.replaceChildren(...parts)
      document.body.style = 'width: 1160px; padding: 1rem; overflow: hidden'
      parts[0].style.marginTop = 0
      const { right, bottom } = document.querySelector('${last}').getBoundingClientRect()
      ;({ width: Math.floor(right) + ${margin}, height: Math.ceil(bottom) + 4 })
    }`)
    await page.look(size)
  })
}

async function screenshot(url, size, prepare) {
  if (whyNoChromium !== undefined) throw new Error(`${whyNoChromium}; set SAMSA_CHROMIUM`)
  const page = await Page.open(url.href, size)
  try {
    await prepare(page)
    // The lab draws a change in the frame after it.
    await page.read('new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)))')
    // A palette makes the file a third of its size.
    return execFileSync('pngquant', ['--nofs', '--strip', '-'], { input: await page.screenshot() })
  } finally {
    await page.close()
  }
}
