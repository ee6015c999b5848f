/** Patterns by `re2js`, a port of RE2 to JavaScript: the same in every world, in Node and in a web page. */

import { RE2JS, RE2JSSyntaxException } from 're2js'
import type { Patterns } from './patterns.ts'

export const re2Patterns: Patterns = {
  compile(pattern) {
    try {
      const compiled = RE2JS.compile(pattern)
      return { matches: (text) => compiled.matches(text) }
    } catch (error) {
      if (error instanceof RE2JSSyntaxException) return error.getDescription()
      throw error
    }
  },
}
