/** A violated assertion, which is a bug in samsa. Input from a network or a disk must never cause one. */
export class AssertionFailed extends Error {
  override readonly name = 'AssertionFailed'
}

/** Stops the node if the condition is false, in production too. `claim` states what must hold. */
export function assert(condition: boolean, claim: string): asserts condition {
  if (!condition) throw new AssertionFailed(`must hold: ${claim}`)
}
