/** `samsa up --ui` in a headless Chromium. */

import { expect, onTestFinished, test } from 'vitest'
import { Client } from '../../src/client/client.ts'
import { hostOrEndpoint } from '../../src/cluster/endpoint.ts'
import { createRealWorld } from '../../src/real/world.ts'
import { Page, whyNoChromium } from '../support/lab/chromium.ts'
import { samsaInTests } from '../support/processes/samsa.ts'

const { start } = samsaInTests()
const MARKUP = '<img src=x>'

test.skipIf(whyNoChromium !== undefined)(
  'the live page shows a client as text, and a click kills and starts a broker (needs Chromium)',
  async () => {
    const samsa = start(['up', '--ui', '--port', '0', '--topic', 'orders', '--set', 'offsets.topic.num.partitions=1'])
    const [, bootstrap, url] = await samsa.says(/^ready (\S+)\nopen (\S+)/m)
    const world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
    onTestFinished(() => world.close())
    const client = new Client(world, { bootstrap: [hostOrEndpoint(bootstrap!)!], clientId: '<img>' })
    await client.setCommittedOffsets(MARKUP, [{ topic: 'orders', partition: 0, offset: 0 }])
    const page = await Page.open(url!, { width: 1280, height: 720 })
    onTestFinished(() => page.close())
    await client.producer().send({ topic: 'orders', key: MARKUP, value: MARKUP })
    const shows = (id: string, text: string) =>
      page.until(`document.getElementById('${id}').textContent.includes('${text}')`)
    await shows('picture', '<img>')
    await shows('records', `${MARKUP}orders-0 @ 0${MARKUP}`)
    await shows('groups', `${MARKUP}0 members · lag 1`)
    expect(await page.read('document.images.length')).toBe(0)

    await page.click('#language')
    await page.click('[data-machine="1"]')
    await shows('picture', '다운')
    await page.click('[data-machine="1"]')
    await page.until(`document.querySelector('.running[data-machine="1"]')`)
    expect(page.errors).toEqual([])

    // To the browser, the same server under another name is a foreign site.
    await page.read(`void (location.href = '${url!.replace('127.0.0.1', 'localhost')}v1/topics')`)
    await expect
      .poll(() => page.read('document.body.innerText'), { timeout: 60_000 })
      .toContain('web pages are refused')
    expect((await samsa.stop()).code).toBe(0)
  },
)
