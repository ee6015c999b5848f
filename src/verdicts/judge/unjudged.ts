/** Each effect that samsa sees is compared, left out by the user, or unjudged. A result with anything unjudged is incomplete. */

export interface Unjudged {
  /** A place, a field or a dependency, as `ignore` names it: `db.stock.units`. */
  readonly name: string
  /** A clause, such as `it depends on the order of the inputs`. */
  readonly reason: string
  /** What would get it judged, other than a check: `switch TLS off`. */
  readonly remedy?: string
}

/** Drops repeats, and what the user has left out or covers with a check. */
export function stillUnjudged(
  all: readonly Unjudged[],
  { ignore = [], checked = [] }: { readonly ignore?: readonly string[]; readonly checked?: readonly string[] },
): readonly Unjudged[] {
  const entries = [...ignore, ...checked]
  const open = all.filter(({ name }) => !entries.some((entry) => covers(entry, name)))
  return [...new Map(open.map((each) => [`${each.name} ${each.reason}`, each])).values()]
}

/** An entry covers what is inside it, and may leave out the database or the service. */
export function covers(entry: string, name: string): boolean {
  return `.${name}.`.includes(`.${entry}.`) || `.${name}`.includes(`.${entry}/`)
}
