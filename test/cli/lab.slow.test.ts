import { chmodSync, readFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { samsaInTests } from '../support/processes/samsa.ts'

const { start, run, path } = samsaInTests()

test('samsa lab --out writes a page that loads nothing else', async () => {
  const { code, stdout } = await run('lab', '--out', 'pages/lab.html')
  const written = path('pages/lab.html')
  expect([code, stdout]).toEqual([0, `${written}\n`])
  const html = readFileSync(written, 'utf8')
  expect(html).toMatch(/^<!doctype html>/)
  expect(html).not.toMatch(/<(script|link|img)[^>]+(src|href)=/)
})

test('samsa lab --out says why a file cannot be written', async () => {
  const { code, stderr } = await run('lab', '--out', '.')
  expect(code).toBe(1)
  expect(stderr).toMatch(/cannot write \.: .+; choose another file with --out FILE/)
})

test('a scene goes into the page as text', async () => {
  const { code } = await run('lab', '#lesson=in-sync&student="><b>$1&kill=2@8000', '--out', 'scene.html')
  expect(code).toBe(0)
  expect(/name="scene" content="(.*)"/.exec(readFileSync(path('scene.html'), 'utf8'))?.[1]).toBe(
    'lesson=in-sync&amp;student=%22%3E%3Cb%3E%241&amp;kill=2@8000',
  )
})

test.for([
  ['#lesson=magic', /names no lesson/],
  ['#lesson=log&kill=7@1', /invalid script lines/],
] as const)('the scene %s is refused', async ([scene, reason]) => {
  const { code, stderr } = await run('lab', scene, '--out', 'scene.html')
  expect(stderr).toMatch(reason)
  expect(code).toBe(64)
})

// Windows has no Unix permissions, and ignores TMPDIR.
test('samsa lab opens the same file each time, unless others could replace it', async ({ skip }) => {
  skip(process.platform === 'win32', 'Windows has no permission bits')
  // Without a PATH, no browser starts.
  const opened = async () => fileURLToPath((await start(['lab'], { TMPDIR: path('.'), PATH: '' }).ended).stdout.trim())
  const first = await opened()
  expect(await opened()).toBe(first)
  chmodSync(dirname(first), 0o777)
  expect(await opened()).not.toBe(first)
})
