/** The names of invariants that were merged into others or became assertions. Saved plans and reports may still have them. */

/** For each check, the former invariants that it covers. */
export const formerNames: Readonly<Record<string, readonly string[]>> = {
  'assertions of the broker hold': [
    'S1 followers flush before they fetch',
    'S21 committed ISR changes are not repeated',
    'S24 followers use their fetch sessions',
  ],
  'S19 compaction removes what is obsolete': [
    'S19 compaction keeps the right empty batches',
    'S19 the cleaner merges small segments',
  ],
  'S20 a broker owns its directory': [
    'S20 the directory keeps its ids',
    'S20 a log has its own directory',
    'S20 the directory is locked',
  ],
  'S21 ISRs and ELRs are well-formed': ['S21 registrations', 'S21 eligible leaders'],
  'S6 votes follow the rules': ['S6 a wiped voter catches up before it votes', 'S6 elections need pre-votes'],
  'S16 errors have a cause': ['S16 only members are answered as members'],
  'S16 one partition has one owner': ['S16 assigned partitions have one owner'],
  'S21 maintenance has its effect': ['S31 listed reassignments'],
  'S30 fetches': ['S30 epoch ends'],
  'S30 transactional produces': ['S30 refused markers'],
  'S31 described metadata': [
    'S31 described brokers',
    'S31 described features',
    'S31 described partitions',
    'S31 found coordinators',
  ],
  'S51 a send reports what happened': ['S51 a flush waits for earlier sends'],
}

/** Returns the name under which a violation of this invariant is reported today. */
export function currentName(name: string): string {
  return Object.keys(formerNames).find((current) => formerNames[current]!.includes(name)) ?? name
}
