/**
 * Regular expressions with RE2's syntax. They have no backreferences or lookarounds, so matching takes linear time.
 * With JavaScript's own expressions, one client could block the broker's only thread.
 */

export interface Pattern {
  /** Whether the whole text matches, not only a part of it. */
  matches(text: string): boolean
}

export interface Patterns {
  /**
   * Compiles a pattern, or returns a description of its error. Time and memory grow with the pattern's expanded length
   * (`a{1000}` counts as a thousand characters), so limit that length for untrusted patterns.
   */
  compile(pattern: string): Pattern | string
}
