/**
 * Measures how much a line has in common with the message of a violation, which is free text.
 *
 * Only this file reads the text of a line. It compares two texts, and looks for no phrase of its own.
 */

import type { Line } from './entry.ts'

export class Likeness {
  readonly #names: ReadonlySet<string>
  readonly #stems: ReadonlySet<string>

  constructor(message: string) {
    this.#names = namesIn(message)
    this.#stems = stemsIn(message)
  }

  /** The things that the message and the line both name. With `who`, the line's author counts too. */
  sharedNames({ what }: Line, who = ''): readonly string[] {
    return [...namesIn(`${who} ${what}`)].filter((name) => this.#names.has(name))
  }

  /** Whether they share a name other than that of a node, an epoch or a generation. */
  sharesSubject(line: Line): boolean {
    return this.sharedNames(line).some((name) => !/^(node|epoch|generation) /.test(name))
  }

  sharedWordCount({ what }: Line): number {
    return [...stemsIn(what)].filter((stem) => this.#stems.has(stem)).length
  }

  /** Whether they share a word that is not in `common`. */
  sharesWordBeyond({ what }: Line, common: string): boolean {
    const ignored = stemsIn(common)
    return [...stemsIn(what)].some((stem) => this.#stems.has(stem) && !ignored.has(stem))
  }

  /** Whether the message names a node or a client. */
  names(who: string): boolean {
    return [...namesIn(who)].some((name) => this.#names.has(name))
  }
}

/** The things that a sentence names: `orders-0`, `worker-1`, `node 2`, `epoch 7`, or a large number. A node has one name in all its roles. */
function namesIn(text: string): ReadonlySet<string> {
  const names =
    text.match(
      /\b[a-z][\w.]{0,249}(?:-[\w.]*\w)+(?:#\d+)?|\b(?:node|broker|epoch|generation|producer|schema|id) \d+|\b\d{3,}\b/g,
    ) ?? []
  return new Set(names.map((name) => name.replace(/^(node-|broker )/, 'node ')))
}

/** The first five letters of each longer word, so that `commits` matches `committed`. */
function stemsIn(text: string): ReadonlySet<string> {
  return new Set(text.toLowerCase().match(/\b[a-z]{5}/g))
}
