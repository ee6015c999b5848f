/** The two modes name some sites differently, and ids depend on those names. This tells which names mean one site. */

/** A test of one command names no process. */
export function isSameSite(one: string, other: string): boolean {
  const a = partsOf(one)
  const b = partsOf(other)
  if (a.process !== b.process && a.process !== undefined && b.process !== undefined) return false
  return a.step === b.step || asSimulated(a.step) === b.step || a.step === asSimulated(b.step)
}

function partsOf(site: string): { readonly process: string | undefined; readonly step: string } {
  const [, process, step = site] = /^(?!input: )([^\s:]+): (.+)/.exec(site) ?? []
  return { process, step }
}

function asSimulated(step: string): string {
  return step
    .replace(/^commit the transaction/, 'end a transaction')
    .replace(/^respond to \w+ \S+/, 'respond')
    .replace(/^(\S+ COMMIT) of [^(]*[^( ]/, '$1')
}
