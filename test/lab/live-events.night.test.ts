/** The live picture of `samsa course up --ui --port` in a headless Chromium: its events, its pause, its marks and its keys. */

import { writeFileSync } from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import { Client } from '../../src/client/client.ts'
import { freePorts } from '../../src/cluster/brokers/prepare-quorum.ts'
import { createRealWorld } from '../../src/real/world.ts'
import { answers } from '../support/course/table.ts'
import { Page, whyNoChromium } from '../support/lab/chromium.ts'
import { samsaInTests } from '../support/processes/samsa.ts'
import { badTexts } from './bad-texts.ts'
import { phone, projector } from './lab-page.ts'

const samsa = samsaInTests()

/** The first of three free ports below those that the system hands out. */
async function firstFreePort(from = 21_000): Promise<number> {
  return freePorts('127.0.0.1', 3, from).then(
    () => from,
    () => firstFreePort(from + 3),
  )
}

test('a student’s cluster is shown live, with its events and a pause', async ({ skip }) => {
  skip(whyNoChromium !== undefined, whyNoChromium)
  await samsa.start(['course', 'start', '.', '--assignments', 'assignor']).ended
  writeFileSync(samsa.path('assignor.ts'), answers['assignor']!.right[0])
  const port = await firstFreePort()
  const up = samsa.start(['course', 'up', '--stop-on-eof', '--ui', '--port', String(port)], {}, null)
  const [, bootstrap, url] = await up.says(/^ready (\S+)\n.*Open (\S+)/ms)
  expect(bootstrap).toBe([0, 1, 2].map((by) => `127.0.0.1:${port + by}`).join())
  expect(await samsa.start(['course', 'up', '--port', String(port)]).ended).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('choose another first port'),
  })

  const world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
  onTestFinished(() => world.close())
  const producer = new Client(world, { bootstrap: [{ host: '127.0.0.1', port }], clientId: 'shop' }).producer()
  const send = (key: string) => producer.send({ topic: 'orders', partition: 0, key, value: 'paid' })
  const page = await Page.open(url!, projector)
  onTestFinished(() => page.close())
  const shows = (id: string, text: RegExp) =>
    page.until(`${text}.test(document.getElementById('${id}').textContent)`, 120_000)
  for (const key of ['user-1', 'user-2']) await send(key)
  await shows('picture', /app-a/)
  await page.until(
    `[...document.querySelectorAll('#picture .letter')].map((each) => each.textContent).join('').includes('12')`,
  )
  await page.until(`document.querySelectorAll('#picture .watermark').length >= 9`)

  await page.click('#pause')
  await page.read('new Promise(requestAnimationFrame)')
  const frozen = await page.read('[picture.innerHTML, records.textContent]')
  await send('user-3')
  await page.read(`fetch('/v1/brokers/2/kill', { method: 'POST' }).then(({ status }) => status)`)
  const polls = `performance.getEntriesByType('resource').filter(({ name }) => name.includes('/picture')).length`
  await page.read('performance.clearResourceTimings()')
  await page.until(`${polls} >= 2`)
  expect(await page.read('[picture.innerHTML, records.textContent]')).toEqual(frozen)
  await page.click('#pause')
  await shows('records', /user-3/)
  await shows('events', /Broker \d leads orders-\d in epoch \d.*Broker 2 is down/)
  await shows('events', /Broker 2 leaves the ISR of orders-0/)

  await page.click('#pause')
  for (const look of [phone, projector]) {
    await page.look(look)
    for (const event of [/브로커 2가 다운되었습니다/, /Broker 2 is down/]) {
      await page.click('#language')
      await shows('events', event)
      expect.soft(await page.read(badTexts), `${look.width}, ${event}`).toEqual([])
    }
  }
  expect(page.errors).toEqual([])
  await up.stop()
}, 600_000)
