/** Screenshots of the lab and of reports, as PNG. They need Chromium (`SAMSA_CHROMIUM`), pngquant and a Korean font. */

import { execFileSync } from 'node:child_process'
import { symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { benchPage } from '../../src/bench/report/bench-page.ts'
import { loadValueCharts } from '../../src/render/value-chart.ts'
import { Page, whyNoChromium } from '../../test/lab/chromium.ts'
import { samsaIn } from './samsa-in.mjs'

const root = new URL('../../', import.meta.url)
const HAS_RUN = `/[0-9a-f]{16}/.test(document.querySelector('#run').textContent)`

const SERVICE = `import { Kafka } from 'kafkajs'

const kafka = new Kafka({ brokers: ['localhost:9092'] })
const consumer = kafka.consumer({ groupId: 'billing' })
const producer = kafka.producer()

await producer.connect()
await consumer.connect()
await consumer.subscribe({ topic: 'orders', fromBeginning: true })
await consumer.run({
  eachMessage: async ({ message }) => {
    const order = JSON.parse(message.value)
    const invoice = { key: order.id, value: JSON.stringify({ order: order.id, euros: order.euros }) }
    producer.send({ topic: 'invoices', messages: [invoice] }).catch(console.error)
  },
})
`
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

/** The table of sites in the report on a service that loses invoices. */
export function renderSites(folder) {
  symlinkSync(fileURLToPath(new URL('node_modules', root)), join(folder, 'node_modules'), 'junction')
  writeFileSync(join(folder, 'billing.mjs'), SERVICE)
  writeFileSync(join(folder, 'orders.jsonl'), '{"key": "order-{n}", "value": {"id": "order-{n}", "euros": 10}}\n')
  writeFileSync(join(folder, 'service.sim.mjs'), SIMULATION)
  samsaIn(folder, 'chaos --app service.sim.mjs --report report')
  return section(join(folder, 'report/index.html'), { heading: 'Sites and faults', last: 'table', width: 1216 })
}

/** The advice for Java's producer in the report of a benchmark. */
export async function renderAdvice(folder, result) {
  const path = join(folder, 'index.html')
  writeFileSync(path, benchPage(result, await loadValueCharts()))
  return section(path, { heading: 'Which producer settings', last: '.snippets', width: 1160 })
}

/** A report from a heading to the first element after it that matches the selector `last`. */
function section(path, { heading, last, width }) {
  return screenshot(pathToFileURL(path), { width, height: 2000 }, async (page) => {
    const height = await page.read(`{
      const parts = [[...document.querySelectorAll('h2')].find((h2) => h2.textContent.startsWith('${heading}'))]
      while (!parts.at(-1).matches('${last}')) parts.push(parts.at(-1).nextElementSibling)
      document.body.className = parts[0].parentElement.className
      document.body.replaceChildren(...parts)
      document.body.style.padding = '1rem 1rem 1px'
      parts[0].style.marginTop = 0
      Math.ceil(document.body.getBoundingClientRect().height)
    }`)
    await page.look({ width, height })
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
