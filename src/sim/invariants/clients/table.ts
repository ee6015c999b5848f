/** The invariants of samsa's client. */

import type { AnyInvariant } from '../invariant.ts'
import { leaderAssignments } from './assignments.ts'
import { batchesFollowTheOptions } from './batches.ts'
import { callsEndInTime } from './calls-end-in-time.ts'
import { callsFailForACause } from './calls-fail-for-a-cause.ts'
import { clientsKeepTrying } from './clients-keep-trying.ts'
import { commitOutcomes } from './commits.ts'
import { clientsFollowCoordinators } from './coordinators.ts'
import { fetchPositions } from './fetch-positions.ts'
import { flushes } from './flushes.ts'
import { heartbeats } from './heartbeats.ts'
import { ownership } from './ownership.ts'
import { polls } from './polls.ts'
import { retries } from './retries.ts'
import { clientsFollowLeaders } from './routing.ts'
import { sendOutcomes } from './send-outcomes.ts'
import { sequences } from './sequences.ts'
import { transactionOutcomes } from './transaction-outcomes.ts'

export const clients: readonly AnyInvariant[] = [
  callsFailForACause,
  retries,
  clientsFollowLeaders,
  clientsFollowCoordinators,
  sendOutcomes,
  batchesFollowTheOptions,
  flushes,
  sequences,
  transactionOutcomes,
  fetchPositions,
  polls,
  ownership,
  heartbeats,
  commitOutcomes,
  leaderAssignments,
  callsEndInTime,
  clientsKeepTrying,
]
