/** The parts of the site's build that need none of its tools. `npm run test:long site` checks the built site. */

import { expect, test } from 'vitest'
import { addressOf, linkExports, listingOf, mayWrap, relink, sidebarOf } from '../../site/markdown.ts'
import { sectionsOf } from '../../site/search/sections.ts'
import { brokenLinks } from '../../tools/checks/site/links.ts'

test.for([
  ['README.md', '/index.md'],
  ['course/README.ko.md', '/ko/course/index.md'],
  ['.ci/run', '/files/dot-ci/run.md'],
  ['reports/a/index.html', '/reports/a/index.html'],
] as const)('%s is at %s in the site', ([path, address]) => {
  expect(addressOf(path)).toBe(address)
})

test('the lines of a story wrap, and those of a table, a drawing or a program do not', () => {
  const story = 'LOST: the topic invoices  [lost-e0974a13]\n     11.048 s  FAULT      service-1 is killed\n'
  expect(mayWrap('console', story)).toBe(true)
  expect(mayWrap('text', 'samsa    1 KiB   all    none    17\n')).toBe(false)
  expect(mayWrap('text', 'leader ──▶ follower\n')).toBe(false)
  expect(mayWrap('js', 'await consumer.run()\n')).toBe(false)
})

test('relative links lead into the site, and code and other links stay as they are', () => {
  const kept = '[c](#c) [d](https://d.example) `[e](e)`\n```js\nf[0](g)\n```\n'
  expect(relink('a/b.md', `${kept}[\`a\`](../README.md#a) <img src="b.svg">`)).toEqual({
    text: `${kept}[\`a\`](/index.md#a) <img src="/a/b.svg">`,
    targets: ['README.md', 'a/b.svg'],
  })
})

test("the sidebar has each page of the index's lists once, in the reader's language", () => {
  const index =
    '## First steps\n| [b](../b.md) |\n- [a](../a.md) ([ko](../a.ko.md))\n## More\n- [a](../a.md#x),\n  [b](../b.md)'
  const titles = (language: 'en' | 'ko') =>
    sidebarOf((path) => `# \`${path}\`\n${index}`, language).map(({ text, items }) =>
      [text, ...items.map((item) => item.text)].join(),
    )
  expect(titles('en')).toEqual(['First steps,a.md', 'More,b.md'])
  expect(titles('ko')).toEqual(['First steps,a.ko.md', 'More,b.md'])
})

test('a source file cannot end the block that shows it', () => {
  expect(listingOf('a.mjs', '```\n')).toBe('# `a.mjs`\n\n````js\n```\n````\n')
})

test('a name is linked only in the section of the entry point that exports it', () => {
  const text = linkExports('## a\n`f` `g`\n## a/b\n`f`', [
    { name: 'a', page: '/a.md', exports: new Map([['f', '/f.md']]) },
  ])
  expect(text).toMatch(/^## a\n\[`f`\]\(\/f.md\) `g`\n.*\(\/a.md\).*\n`f`$/s)
})

test('the search gets the text of each section and the options that it defines, but no menu', () => {
  const row = '<tr><td><code>--n &lt;n&gt;</code></td><td>count</td></tr>'
  expect(sectionsOf('a.html', `<main><h1 id="a">A</h1><h2 id="b">B</h2><p>one\ntwo</p>${row}</main>menu`)).toEqual([
    { id: 'a.html#a', page: 'A', heading: 'A', names: '', text: '' },
    { id: 'a.html#b', page: 'A', heading: 'B', names: '--n', text: 'one two\n--n <n> count' },
  ])
})

test('a dead link, a dead anchor, a missing base and a foreign script are noticed', () => {
  const right = '<a id="a" href="./#a"><a href="https://a.example"><a href="#/2"><a href="./#lesson=log">'
  const wrong = '<a href="b.html#/2"><a href="#b"><a href="/"><script src="//b.example"></script>'
  expect(brokenLinks(new Map([['/x/index.html', right + wrong]]))).toEqual(
    ['b.html#/2', '#b', '/', '//b.example'].map((link) => `/x/index.html → ${link}`),
  )
})
