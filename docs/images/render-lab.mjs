/** Takes the pictures of the lab for the READMEs from the built page: `npm run build && npx tsx docs/images/render-lab.mjs`. */

import { writeFileSync } from 'node:fs'
import { Page } from '../../test/lab/chromium.ts'

const scene = 'lesson=leader-epochs&task=cut&isolate=2@8000-15000&kill=2@9800-15000&at=14200'
const page = await Page.open(new URL(`../../dist/lab/lab.html#${scene}`, import.meta.url).href, {
  width: 1600,
  height: 900,
})
try {
  await page.until("/[0-9a-f]{16}/.test(document.querySelector('#run').textContent)")
  for (const name of ['lab.png', 'lab.ko.png']) {
    writeFileSync(new URL(name, import.meta.url), await page.screenshot())
    await page.press('l')
  }
} finally {
  await page.close()
}
