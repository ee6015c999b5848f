/** Gives a saved plan today's names. It runs before the plan is validated, so it passes on whatever it does not recognise. */

import { isObject, type Json } from '../../world/checks.ts'
import { joinedNames, mutantNames } from '../mutants/combined.ts'

const renamedMutants = new Map([
  ['kafka-12153-truncated-marker-still-counts', 'log-truncated-marker-still-counts'],
  ['kafka-12520-swapped-in-no-order', 'log-swapped-in-no-order'],
  ['kafka-16030-a-commit-on-one-replica', 'coordinator-responds-before-commit'],
  ['kafka-16030-an-assignment-that-is-not-on-record', 'groups-assignment-sent-before-commit'],
  ['kafka-3919-directory-not-synced', 'kafka-3968-directory-not-synced'],
  ['kafka-5600-served-before-loaded', 'coordinator-served-before-loaded'],
  ['kafka-9777-prepared-transaction-forgotten', 'kip-98-prepared-transaction-forgotten'],
  ['kip-360-transaction-starts-at-any-sequence', 'kip-890-transaction-starts-at-any-sequence'],
  ['kip-534-a-replica-misses-the-tombstone', 'log-replica-misses-the-tombstone'],
  ['kip-588-fenced-producer-gets-an-epoch', 'kip-360-fenced-producer-gets-an-epoch'],
  ['kip-62-a-sleeper-commits', 'groups-stale-generation-commits'],
  ['redpanda-5025-markers-before-the-commit', 'kip-98-markers-before-the-commit'],
  ['redpanda-5090-retry-acknowledged-from-the-tail', 'replication-retry-acknowledged-from-the-tail'],
])

/** For each check, the invariants that were merged into it. */
const mergedInvariants: Readonly<Record<string, readonly string[]>> = {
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

/** The inspector's operations. Their successors lose and refuse requests too, but draw other ones. */
const replacedOperations = new Map<unknown, string>([
  ['scratch-records-unreliable', 'scratch-records-refused'],
  ['scratch-transactions-unreliable', 'scratch-transactions-refused'],
  ['scratch-group-unreliable', 'scratch-group-refused'],
])

export function migratedPlan(plan: Json): Json {
  const { mutant, broke, failure, operations, whatIf } = plan
  return {
    ...plan,
    ...(typeof mutant === 'string' && { mutant: joinedNames(mutantNames(mutant).map(currentMutant)) }),
    ...(typeof broke === 'string' && { broke: currentInvariant(broke) }),
    ...(isObject(failure) && { failure: migratedViolation(failure) }),
    ...(Array.isArray(operations) && { operations: operations.map(migratedOperation) }),
    ...(isObject(whatIf) && { whatIf: migratedWhatIf(whatIf) }),
  }
}

/** The successor of an invariant has other parts, so `about` is dropped with the name. */
export function migratedViolation(violation: Json): Json {
  const { invariant, about: _, ...rest } = violation
  if (typeof invariant !== 'string' || currentInvariant(invariant) === invariant) return violation
  return { ...rest, invariant: currentInvariant(invariant) }
}

export function currentMutant(name: string): string {
  return renamedMutants.get(name) ?? name
}

function currentInvariant(name: string): string {
  return Object.entries(mergedInvariants).find(([, merged]) => merged.includes(name))?.[0] ?? name
}

/** Two fields made samsa's client stand in for kafkajs, which now has a model of its own. */
function migratedWhatIf(whatIf: Json): Json {
  if (!isObject(whatIf['producer']) || !isObject(whatIf['consumer'])) return whatIf
  const { retriesApart: _, ...producer } = whatIf['producer']
  const { restartsOnTimeout, ...consumer } = whatIf['consumer']
  if (restartsOnTimeout !== true) return whatIf
  const isFedByAllBrokers = consumer['maxPollIntervalMs'] === consumer['sessionTimeoutMs']
  return { ...whatIf, client: 'kafkajs', producer, consumer: { ...consumer, isFedByAllBrokers } }
}

function migratedOperation(operation: unknown): unknown {
  if (!isObject(operation) || !isObject(operation['request'])) return operation
  const api = replacedOperations.get(operation['request']['api'])
  return api === undefined ? operation : { ...operation, request: { ...operation['request'], api } }
}
