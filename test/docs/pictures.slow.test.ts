/** Pictures of commands in the documents show what the commands print. `npm run docs:update hashes` makes them again. */

import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { samsaInTests } from '../support/processes/samsa.ts'
import { mismatchOf } from './tutorials/shown-output.ts'

const { run } = samsaInTests()

const folder = new URL('../../docs/images/', import.meta.url)
const pictures = readdirSync(folder).flatMap((name) => {
  const svg = name.endsWith('.svg') ? readFileSync(new URL(name, folder), 'utf8') : ''
  const command = /<title>npx --no-install samsa ([^<]*)<\/title>/.exec(svg)?.[1]
  return command === undefined ? [] : [{ name, command, svg }]
})

test('there is a picture of a command', () => {
  expect(pictures.length).toBeGreaterThan(0)
})

test.each(pictures)('$name shows what its command prints', async ({ command, svg }) => {
  const { stdout } = await run(...command.split(' '))
  // The picture of a mutant is to show how it is caught.
  if (command.includes('--mutant')) expect(stdout).toContain('GUARANTEE VIOLATED')
  const shown = [...svg.matchAll(/<text [^>]*>([^<]*)<\/text>/g)].map(([, line]) => line!).slice(1)
  const text = shown.join('\n').replaceAll('&lt;', '<').replaceAll('&gt;', '>').replaceAll('&amp;', '&')
  expect(mismatchOf(words(text), words(stdout), []), stdout).toBeUndefined()
})

/** Without the line ends of a terminal, and without what depends on the machine: paths and jobs. */
function words(text: string): string {
  return text
    .split(/\s+/)
    .join(' ')
    .replaceAll(/node \S+samsa\.js\S*/g, 'npx --no-install samsa')
    .replace(/\d+ jobs?\b/, 'jobs')
}
