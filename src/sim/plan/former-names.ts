/** The names of invariants that were merged into others or became assertions. Saved plans and reports may still have them. */

/** For each check, the former invariants that it covers. */
export const formerNames: Readonly<Record<string, readonly string[]>> = {}

/** Returns the name under which a violation of this invariant is reported today. */
export function currentName(name: string): string {
  return Object.keys(formerNames).find((current) => formerNames[current]!.includes(name)) ?? name
}
