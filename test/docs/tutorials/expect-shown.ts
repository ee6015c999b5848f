/** Compares the output that a page shows with the real one. With `vitest run -u`, it rewrites the pages instead. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { root } from '../../support/processes/packed.ts'
import { mismatchOf } from './shown-output.ts'
import { updatedOutput } from './updated-output.ts'

/**
 * `above` is the line of the page before the output, such as `$ npm ci`.
 * @throws with the real output, if the page is wrong and is not rewritten
 */
export function expectShown(above: string, shown: string, actual: string, varying: readonly RegExp[] = []): void {
  const mismatch = mismatchOf(shown, actual, varying)
  if (mismatch === undefined) return
  const updated = isUpdating() ? updatedOutput(shown, actual, varying) : undefined
  if (updated !== undefined && replaceInPages(`${above}\n${shown}`, `${above}\n${updated}`)) return
  throw new Error(`${above}\n${mismatch}\n\n${actual}`)
}

/** The same for a `text` block that has the whole output, to the last space. */
export function expectShownExactly(shown: string, actual: string): void {
  if (isUpdating() && replaceInPages(`\`\`\`text\n${shown}`, `\`\`\`text\n${actual}`)) return
  expect(actual).toBe(shown)
}

function isUpdating(): boolean {
  return expect.getState().snapshotState.snapshotUpdateState === 'all'
}

/** Returns whether any page has the lines. A Korean page has the same blocks as its English one. */
function replaceInPages(before: string, after: string): boolean {
  const docs = join(root, 'docs')
  const paths = readdirSync(docs, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.md'))
  let isFound = false
  for (const path of paths.map((name) => join(docs, name))) {
    const page = readFileSync(path, 'utf8')
    // An output ends at the next command, or with its block.
    const changed = ['$ ', '```'].reduce((text, end) => text.split(before + end).join(after + end), page)
    if (changed === page) continue
    writeFileSync(path, changed)
    isFound = true
  }
  return isFound
}
