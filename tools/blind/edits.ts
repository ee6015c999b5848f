/** Edits of a source text that may be nested in each other. */

import type ts from 'typescript'

/** Replaces the text in `[start, end)`. */
export interface Edit {
  readonly start: number
  readonly end: number
  readonly text: string
}

/** The edits that put a node between two texts. */
export function around(node: ts.Node, opening: string, closing: string): [Edit, Edit] {
  return [
    { start: node.getStart(), end: node.getStart(), text: opening },
    { start: node.end, end: node.end, text: closing },
  ]
}

/** Applies groups of edits. Outer groups come first, and the last edit of a group closes it. */
export function edited(text: string, groups: readonly (readonly Edit[])[]): string {
  // Where edits meet, inner groups must close before outer ones, and outer ones must open first.
  const closing = groups.map((edits) => edits.at(-1)!).reverse()
  const edits = [...closing, ...groups.flatMap((each) => each.slice(0, -1))]
  edits.sort((a, b) => a.start - b.start || a.end - b.end)
  let result = ''
  let position = 0
  for (const edit of edits) {
    result += text.slice(position, edit.start) + edit.text
    position = edit.end
  }
  return result + text.slice(position)
}
