/** What is said in two places agrees: the help and the index, and the two READMEs. */

import { expect, test } from 'vitest'
import { samsaProgram } from '../../src/cli/program.ts'
import { read } from '../support/source-tree.ts'
import { linksOf } from './markdown.ts'

test('samsa --help has the commands in the groups of the index', () => {
  const help = samsaProgram([], () => undefined).helpInformation()
  const shown = [...help.matchAll(/^(?!Options)(\w+):\n((?: .*\n)+)/gm)].map(([, group, lines]) => [
    group,
    lines!.match(/(?<=^ {2})[a-z-]+/gm),
  ])
  const listed = [...read('docs/README.md').text.matchAll(/^## (\w+)\s+Commands: (.*)/gm)].map(([, group, names]) => [
    group,
    names!.match(/[a-z-]+/g),
  ])
  expect(shown).toEqual([...listed, ['Help', ['help']]])
})

test('the Korean README has the sections, commands and links of the English one', () => {
  const [english, korean] = ['README.md', 'README.ko.md'].map(read).map((page) => ({
    sections: page.text.match(/^#+ /gm),
    blocks: page.text.match(/^```[\s\S]*?^```/gm)!.map((block) => block.replace(/ +# .*/g, '')),
    links: new Set(linksOf(page).map((link) => link.replace('.ko.', '.'))),
  }))
  expect(korean).toEqual(english)
})
