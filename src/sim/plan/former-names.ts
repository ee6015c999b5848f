/** The names of invariants that were merged, split or became assertions. Saved plans and reports may still have them. */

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

/** For each invariant that was split, the invariants that have taken over some of its clauses. */
export const splitInvariants: Readonly<Record<string, readonly string[]>> = {
  'S1 deletions wait for the followers': ['S30 deletions time out for a cause', 'L2 timeouts have a cause'],
  'S42 connection rates are limited': ['S42 connections are closed for a cause'],
  'S42 mutations are limited': ['S42 mutations are refused for a cause'],
  'S42 quotas are enforced': ['S42 clients are throttled for a cause'],
  'S52 a poll returns what was fetched': ['S52 polls fail for a cause'],
  'S62 share groups skip nothing': [
    'S62 share offsets are shown as stored',
    'S68 requests for share offsets fail for a cause',
  ],
  'S65 a reset counts at once': ['S68 requests for share offsets fail for a cause'],
  'S67 leaders keep the stored share state': ['S68 share leaders give up for a cause'],
}

/** Whether a violation that was saved under this name may be reported as one of `invariant` today. */
export function isReportedAs(saved: string, invariant: string): boolean {
  return (
    invariant === currentName(saved) ||
    (Object.hasOwn(splitInvariants, saved) && splitInvariants[saved]!.includes(invariant))
  )
}

/** Returns the name under which a violation of this invariant is reported today. */
export function currentName(name: string): string {
  return Object.keys(formerNames).find((current) => formerNames[current]!.includes(name)) ?? name
}
