/** The fields that the user may want to have renamed, if no name in a record says which is its id. */

import { canBeId, isDistinctive } from './id-forms.ts'
import { type Leaf, replaceLeaves } from './leaves.ts'
import { wordsOf } from './own-ids.ts'

/** `line` is a valid line of `record-json.ts`. Those with `id` in their name come first, and then those whose value looks like one. */
export function idCandidatesIn(line: string): readonly string[] {
  const leaves: Leaf[] = []
  replaceLeaves(line, (leaf) => {
    if (leaf.path.length > 1 && leaf.path[0] === 'value' && canBeId(leaf.text)) leaves.push(leaf)
    return leaf.text
  })
  const named = leaves.filter(({ path }) => wordsOf(path.at(-1)!).includes('id'))
  const likely = [...named, ...leaves.filter(({ text }) => isDistinctive(text))]
  return [...new Set((likely.length > 0 ? likely : leaves).map(({ path }) => path.slice(1).join('.')))]
}
