/** The links and anchors of a Markdown page, as GitHub reads them. */

import { posix } from 'node:path'
import { anchorOf } from '../../site/markdown.ts'
import type { SourceText } from '../support/source-tree.ts'

/** The targets of a page's links and images within the repository, from its root, as `PATH` or `PATH#ANCHOR`. */
export function linksOf({ path, text }: SourceText): readonly string[] {
  const prose = withoutCodeBlocks(text).replace(/`[^`]*`/g, '')
  return (prose.match(/(?<=\]\(|(?:src|href)="|^\[[^\]]+\]: )[^\s")]+/gm) ?? [])
    .filter((link) => !/^[a-z]+:/.test(link))
    .map((link) => (link.startsWith('#') ? path + link : posix.join(posix.dirname(path), link)))
}

/** The anchors of a page's headings. A repeated heading gets a number. */
export function anchorsOf(text: string): readonly string[] {
  const names = (withoutCodeBlocks(text).match(/(?<=^#+ ).*/gm) ?? []).map(anchorOf)
  return names.map((name, index) => {
    const repeats = names.slice(0, index).filter((earlier) => earlier === name).length
    return repeats === 0 ? name : `${name}-${repeats}`
  })
}

function withoutCodeBlocks(text: string): string {
  return text.replace(/^ *```[\s\S]*?^ *```/gm, '')
}
