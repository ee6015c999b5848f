/** Solutions of an assignment, as the texts that students would hand in. */
export interface Answers {
  /** They differ in their results, not only in their spelling, if the assignment leaves any freedom. */
  readonly right: readonly [string, ...string[]]
  /** By what the student got wrong. Each replaces a part of the first right answer. */
  readonly wrong: Readonly<Record<string, readonly [stage: string, part: string, by: string, says: RegExp]>>
}
