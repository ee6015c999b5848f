/** No link in the docs, or to them, is dead. `test/package/installed.slow.test.ts` checks that the package has the linked files. */

import { expect, test } from 'vitest'
import type { SourceText } from '../support/source-tree.ts'
import { isThere, read } from '../support/source-tree.ts'
import { filesBelow } from './files.ts'
import { anchorsOf, linksOf } from './markdown.ts'

const files = filesBelow('')
const pages = files.filter(({ path }) => path.endsWith('.md'))

function isDead(target: string): boolean {
  const [path = '', anchor] = target.split('#')
  return !isThere(path) || (anchor !== undefined && !anchorsOf(read(path).text).includes(anchor))
}

function deadIn(sources: readonly SourceText[], targetsOf: (source: SourceText) => readonly string[]): string[] {
  const found = sources.flatMap((source) => targetsOf(source).map((target) => ({ from: source.path, target })))
  expect(found.length).toBeGreaterThan(20)
  return found.filter(({ target }) => isDead(target)).map(({ from, target }) => `${from} → ${target}`)
}

test('every link leads to a file, and to a heading if it names one', () => {
  expect(deadIn(pages, linksOf)).toEqual([])
})

test('every page that a message, a comment or a script mentions exists', () => {
  const mention = /(?<=(?:^|[^\w/.-])(?:\.\.?\/)*)docs\/[a-z][\w./#-]*\w(?![\w/-]*[*$-])/g
  // In the table of features, such a path begins in `test`.
  const mentioning = files.filter(({ path, text }) => text.includes('docs/') && path !== 'tools/ci/features.ts')
  expect(mentioning.map(({ path }) => path)).toContain('.github/workflows/ci.yml')
  expect(deadIn(mentioning, ({ text }) => text.match(mention) ?? [])).toEqual([])
})

test('every source file and folder that a page names exists', () => {
  const named =
    /(?<=`)(?:src|test|tools|bin|build|docker|assembly|examples|packaging|\.ci|\.github)\/(?![^`]*NAME)[\w./-]+(?=`)/g
  // The reader of a tutorial writes the marked files.
  const namedIn = ({ text }: SourceText) =>
    (text.match(named) ?? []).filter((path) => !text.includes(`<!-- file: ${path} -->`))
  expect(deadIn(pages, namedIn)).toEqual([])
})

test('the index lists every page', () => {
  const indexes = pages.filter(({ path }) => /^docs\/(.*\/)?README\.md$/.test(path))
  const listed = ['docs/README.md', ...indexes.flatMap(linksOf)]
  expect(pages.map(({ path }) => path).filter((path) => path.startsWith('docs/') && !listed.includes(path))).toEqual([])
})

test('a missing file and a missing heading are both noticed', () => {
  const text =
    '[a](gone.md) [b](#gone) <img src="../gone.svg"> [c](../README.md#samsa) `[d](code)` [e](https://a.example)'
  const dead = linksOf({ path: 'examples/README.md', text }).filter(isDead)
  expect(dead).toEqual(['examples/gone.md', 'examples/README.md#gone', 'gone.svg'])
})

test('anchors are formed as on GitHub', () => {
  const text = "# samsa's `client`\n```sh\n# a comment\n```\n## 수업 준비\n## Limits\n### Limits\n"
  expect(anchorsOf(text)).toEqual(['samsas-client', '수업-준비', 'limits', 'limits-1'])
})
