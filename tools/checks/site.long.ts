/**
 * Builds the documentation site under a base path, and checks its links, its search and its accessibility in Chromium.
 *
 * The types of `site/` are checked here too, because they need the site's own tools.
 */

import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { Page, whyNoChromium } from '../../test/support/lab/chromium.ts'
import { filesIn, pathOf, read } from '../../test/support/source-tree.ts'
import { endWhenInterrupted, print, program, skip } from '../runner/program.ts'
import { brokenLinks } from './site/links.ts'
import { QUESTIONS } from './site/questions.ts'

const BASE = '/samsa/'
const DESKTOP = { width: 1440, height: 900 }
const PHONE = { width: 390, height: 844 }
/** Generated pages share their markup, so a few stand for all. */
const VISITED =
  /^(?!api\/|files\/|docs\/internals\/decisions\/0)|samsa\/index|\/(Cluster|startCluster|billing\.\w+)\.html/
const MOUNTED = "!window.__VP_SITE_DATA__ || document.querySelector('#app').__vue_app__"

const { build, pages } = program('site', 'build the documentation site, and check it in a browser')
  .option('--no-build', `check the last build, whose base must be ${BASE}`)
  .option('--pages <pattern>', 'open only the pages whose path matches', (text) => new RegExp(text), VISITED)
  .parse()
  .opts<{ build: boolean; pages: RegExp }>()
if (whyNoChromium !== undefined) skip(whyNoChromium)
endWhenInterrupted()

const cwd = pathOf('.')
if (build) {
  execFileSync('npm', ['run', 'docs', '--', '--base', BASE], { cwd, stdio: 'inherit' })
  execFileSync(process.execPath, ['build/check-types.mjs', 'site'], { cwd, stdio: 'inherit' })
}
const paths = filesIn('site/dist', '').map((path) => path.slice('site/dist/'.length))
const textOf = (path: string) => (path.endsWith('.html') ? read(`site/dist/${path}`).text : '')
report(`the links of ${paths.length} files`, brokenLinks(new Map(paths.map((path) => [BASE + path, textOf(path)]))))

const server = spawn(process.execPath, ['site/serve.ts', '--port', '0'], {
  cwd,
  stdio: ['pipe', 'pipe', 'inherit'],
})
process.on('exit', () => server.kill())
const [home] = /http\S+/.exec(String(await once(server.stdout, 'data')))!
const page = await Page.open(home, DESKTOP)
try {
  await checkSearch()
  const chosen = paths.filter((path) => path.endsWith('.html') && pages.test(path))
  assert(chosen.length > 0, `no page matches ${pages}`)
  for (const path of chosen) await checkPage(path)
} finally {
  await page.close()
  server.kill()
}

function report(subject: string, problems: readonly string[]): void {
  print([`${problems.length === 0 ? 'passed' : 'FAILED'}: ${subject}`, ...problems].join('\n  '))
  if (problems.length > 0) process.exitCode = 1
}

async function search(query: string): Promise<readonly string[]> {
  await page.edit('selectAll')
  await page.type(query)
  await page.until("document.querySelector('dialog [role=status]').textContent.startsWith('Results')")
  return page.read("[...document.querySelectorAll('dialog a')].map((link) => link.getAttribute('href'))")
}

async function checkSearch(): Promise<void> {
  await page.until(MOUNTED)
  await page.press('/')
  for (const [question, answer] of Object.entries(QUESTIONS)) {
    const first = (await search(question)).slice(0, 3)
    report(`the search for "${question}"`, first.some((link) => answer.test(link)) ? [] : [`no ${answer} in`, ...first])
  }
  report('a search that finds nothing', await search('<qzxqzxqzx>'))
  await search('log.retention.hours')
  report('the search dialog', await problemsOfPage())
  await page.press('ArrowDown')
  await page.press('Enter')
  await page.until("document.querySelector('tr.found')?.textContent.includes('log.retention.hours')")
}

async function checkPage(path: string): Promise<void> {
  await page.goTo(home + path)
  await page.until(MOUNTED)
  if (/(^lab|\/failure)\.html$/.test(path)) await page.until("document.querySelector('svg.cluster *')")
  const routed = await page.read<string[]>(`[...document.querySelectorAll('#app a:not([target])')]
    .filter(({ pathname }) => new RegExp('^${BASE}(lab|reports/.*/)').test(pathname))
    .map(({ href }) => 'the router would answer "page not found" for ' + href)`)
  const language = await page.read<string>('document.documentElement.lang')
  const isRight = language === (/^ko\/|\.ko\./.test(path) ? 'ko' : 'en')
  report(path, [...(isRight ? [] : [`its language is "${language}"`]), ...routed, ...(await problemsOfPage())])
}

async function problemsOfPage(): Promise<readonly string[]> {
  await page.read(`${read('site/node_modules/axe-core/axe.min.js').text};0`)
  // The contrast of a colour cannot be judged while it changes.
  await page.read("document.head.insertAdjacentHTML('beforeend', '<style>* { transition: none !important }</style>')")
  const problems: string[] = []
  for (const look of [
    { ...PHONE, scheme: 'dark' },
    { ...DESKTOP, scheme: 'light' },
  ] as const) {
    await page.look(look)
    const found = await page.read<
      string[]
    >(`axe.run({ resultTypes: ['violations'] }).then(({ violations }) => violations
      .filter(({ impact }) => impact === 'serious' || impact === 'critical')
      .map(({ id, nodes }) => id + ', ' + nodes.length + ' times: ' + nodes[0].target + ' ' + nodes[0].failureSummary))`)
    if (await page.read('document.documentElement.scrollWidth > innerWidth')) found.push('it is wider than the screen')
    const cutOff = "[...document.querySelectorAll('.wrapped pre')].some((pre) => pre.scrollWidth > pre.clientWidth)"
    if (await page.read(cutOff)) found.push('a block of output is cut off')
    problems.push(...found.map((problem) => `${look.width} px, ${look.scheme}: ${problem}`))
  }
  const requested = await page.read<string[]>("performance.getEntriesByType('resource').map(({ name }) => name)")
  const foreign = requested.filter((url) => new URL(url).origin !== new URL(home).origin)
  // The browser itself asks for an icon if a page has none.
  const errors = page.errors.splice(0).filter((error) => !error.includes('/favicon.ico'))
  return [...problems, ...foreign.map((url) => `it requests ${url}`), ...errors]
}
