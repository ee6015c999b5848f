/** What happens to the producer, to the consumers and to their messages, and the load that makes each moment a bad one. */

import { apis } from '../../protocol/apis.ts'
import { counted } from '../../render/figures.ts'
import { planLimits } from '../../sim/checks/limits.ts'
import type { Strike } from '../../sim/plan/plan.ts'
import { type Burst, PRODUCER } from '../../sim/plan/what-if.ts'
import { GRACE_MS } from '../../sim/programs/running-programs.ts'
import { UNLIMITED } from '../settings/client-model.ts'
import type { Setup } from '../setup.ts'
import { type Backlog, BRIEF_MS, brief, type Lasting, lostMessage, type Named, ofConsumer } from './disruptions.ts'
import { WAIT_MS_MAX, waitsOf } from './waits.ts'

/** No backlog is made to exceed a longer limit than this. */
export const BACKLOG_MS_MAX = 1_800_000
/** No run waits longer than this for the end of an abandoned transaction. */
export const TRANSACTION_MS_MAX = 3_600_000
/** Fewer and slower records take the same time as many, and cost fewer events. */
const RECORDS_MAX = 20
/** A shorter poll adds nothing to a pause. */
const POLL_MS_MIN = 1000

const restart = (downMs: number): Strike => ({ kind: 'clean-restart', downMs })
const kill = (downMs: number): Strike => ({ kind: 'process-kill', downMs })

const together = (atMs: number): readonly Burst[] => [{ kind: 'stream', atMs, count: 4, everyMs: 0 }]

/** Only kafkajs has a request for each send. The other clients put sends that begin together into one batch. */
export function loads(setup: Setup): readonly Named[] {
  const words = 'several sends begin together'
  const burst: Named = { kind: 'load', id: 'load:burst', words, faults: () => [], bursts: together, briefMs: 0 }
  return [backlog(setup), ...(setup.shape.client === 'kafkajs' ? [burst] : [])]
}

/** If one poll can take longer than it may, two polls, because the first may also have quick records. Otherwise a few records. */
function backlog({ shape: { workMs }, consumer }: Setup): Named {
  const { maxPollRecords, maxPollIntervalMs: limitMs } = consumer.planned
  // A poll of twice the limit does the same harm as a longer one.
  const polled = Math.min(maxPollRecords, planLimits.count / 2)
  const records =
    maxPollRecords * workMs <= limitMs || limitMs > BACKLOG_MS_MAX
      ? { count: Math.min(maxPollRecords + 1, 100, Math.ceil(5000 / workMs)), workMs }
      : { count: 2 * polled, workMs: Math.ceil(Math.min(maxPollRecords * workMs, 2 * limitMs + BRIEF_MS) / polled) }
  return {
    kind: 'load',
    id: 'load:backlog',
    words: `a consumer gets a backlog of ${counted(records.count, 'record')}`,
    faults: () => [],
    bursts: (atMs) => [{ kind: 'backlog', atMs, ...records }],
    briefMs: 0,
  }
}

export function deployments(setup: Setup): Lasting {
  const deployed = ofConsumer('deployment', 'consumer', 'is restarted cleanly', restart, shortBacklogOf(setup))
  return [
    [brief(deployed), 0],
    [deployed, waitsOf(setup).absentMs],
    ...[...slowStops(setup), ...besideSlowPoll(setup, deployed, 0)].map((each) => [each, 0] as const),
  ]
}

/** The supervisor kills a consumer that has not finished the records of its poll in time. */
function slowStops({ shape: { workMs }, consumer }: Setup): readonly Named[] {
  const { maxPollRecords, maxPollIntervalMs } = consumer.planned
  const tooLongMs = GRACE_MS + BRIEF_MS
  const stop = (id: string, what: string, records: Backlog, step?: Parameters<typeof ofConsumer>[5]): Named => ({
    ...ofConsumer(
      'deployment',
      id,
      `is restarted, and killed because ${what} more than ${GRACE_MS / 1000} s`,
      restart,
      records,
      step,
    ),
    briefMs: 3 * GRACE_MS + records.workMs,
  })
  if (workMs > GRACE_MS) {
    const records = { count: 2, workMs: Math.min(workMs, tooLongMs) }
    return [
      stop('slow-record', 'its record takes', records, { step: 'effect', when: 'before', nth: 2 }),
      ...(commitsByTimer(consumer)
        ? [stop('slow-record-committed', 'the record during which it has committed takes', records, AFTER_COMMIT)]
        : []),
    ]
  }
  const restMs = Math.min((maxPollRecords - 1) * workMs, tooLongMs)
  if (restMs <= GRACE_MS || restMs >= maxPollIntervalMs) return []
  const rest = Math.min(maxPollRecords - 1, RECORDS_MAX)
  return [stop('slow-poll', "its poll's records take", { count: rest + 1, workMs: Math.ceil(restMs / rest) })]
}

/** Such a commit can come during any record. */
function commitsByTimer({ planned }: Setup['consumer']): boolean {
  return planned.commits === 'in-background' && planned.commitIntervalMs < UNLIMITED
}

const AFTER_COMMIT = { step: 'commit', when: 'after', nth: 1 } as const

/** The time for the records of a full poll, as far as the group waits for it. */
export function pollMsOf({ shape, consumer: { planned } }: Setup): number {
  return Math.min(planned.maxPollRecords * shape.workMs, planned.maxPollIntervalMs - POLL_MS_MIN)
}

/** A rebalance waits for every member's poll. The other consumer begins one just before the group misses the first, after `missedMs`. */
function besideSlowPoll(setup: Setup, first: Named, missedMs: number): readonly Named[] {
  const pollMs = Math.min(pollMsOf(setup), BACKLOG_MS_MAX)
  if (pollMs <= POLL_MS_MIN || setup.simulated.partitions === 1) return []
  const { maxPollRecords, heartbeatIntervalMs } = setup.consumer.planned
  const count = Math.min(maxPollRecords, RECORDS_MAX)
  const afterMs = Math.max(0, missedMs - heartbeatIntervalMs - POLL_MS_MIN)
  const slow = (atMs: number): Burst => ({
    kind: 'backlog',
    atMs: atMs + afterMs,
    partition: 1,
    count,
    workMs: Math.floor(pollMs / count),
  })
  return [
    {
      ...first,
      id: `${first.id}:busy-group`,
      words: `${first.words} while the other one has ${maxPollRecords === 1 ? 'begun a record' : 'begun a full poll'}`,
      bursts: (atMs) => [...first.bursts(atMs), slow(atMs)],
      briefMs: missedMs + BRIEF_MS,
    },
  ]
}

/** The handler is slow enough for a commit to finish during it, and fast enough for short runs. */
function shortBacklogOf({ shape }: Setup): Backlog {
  return { count: 3, workMs: Math.min(Math.max(shape.workMs, 20), 500) }
}

export function messageLosses(setup: Setup): readonly Named[] {
  const { commits, commitIntervalMs } = setup.consumer.planned
  const commitMs = commits.startsWith('in-') ? Math.min(commitIntervalMs, 60_000) : 0
  return [
    lostMessage('request', "a producer's request is lost", 'request', apis.produce),
    ...lostResponses(setup),
    lostMessage('commit', "a consumer's commit is lost", 'request', apis.offsetCommit, commitMs),
    ...(setup.producer.planned.transactionTimeoutMs === undefined
      ? []
      : [lostMessage('transaction', "the response to a transaction's commit is lost", 'response', apis.endTxn)]),
  ]
}

/** With kafkajs, further sends wait behind the one whose response is lost. */
export function lostResponses({ producer, shape }: Setup): readonly Named[] {
  if (producer.planned.acks === 0) return []
  const lost = lostMessage('response', 'a response to the producer is lost', 'response', apis.produce)
  return [shape.client === 'kafkajs' ? { ...lost, bursts: together } : lost]
}

/** If no producer with its id follows, the transaction stays open until its timeout, and consumers of committed records wait. */
export function producerKills({ producer, consumer, cluster }: Setup): readonly Named[] {
  const { transactionTimeoutMs } = producer.planned
  if (transactionTimeoutMs === undefined) return []
  const killed: Named = {
    ...lostMessage('transaction', 'the producer is killed inside a transaction', 'request', apis.endTxn),
    kind: 'client-failure',
    id: 'client-failure:producer',
    faults: (waitMs, downMs) => [
      {
        waitMs,
        trigger: { on: 'step', step: 'end-transaction', when: 'before', nth: 1 },
        client: PRODUCER,
        strike: kill(downMs),
      },
    ],
  }
  if (consumer.planned.isolationLevel !== 'read_committed' || transactionTimeoutMs > TRANSACTION_MS_MAX) return [killed]
  const abortMs = cluster.broker.value('transaction.abort.timed.out.transaction.cleanup.interval.ms')
  const words = `${killed.words}, and the next one has another transactional id`
  return [killed, { ...killed, id: `${killed.id}:replaced`, words, abandonedMs: transactionTimeoutMs + abortMs }]
}

export function consumerKills(setup: Setup): readonly Named[] {
  const records = shortBacklogOf(setup)
  const afterRecord = ofConsumer('client-failure', 'kill', 'is killed between a record and its commit', kill, records)
  const inRecord = ofConsumer(
    'client-failure',
    'kill-in-record',
    'is killed while it handles a record',
    kill,
    records,
    AFTER_COMMIT,
  )
  return commitsByTimer(setup.consumer) ? [afterRecord, inRecord] : [afterRecord]
}

/** The failures of a consumer besides the plain kills. */
export function consumerAbsences(setup: Setup): Lasting {
  const { absentMs } = waitsOf(setup)
  const records = shortBacklogOf(setup)
  const cut = (forMs: number): Strike => ({ kind: 'partition', direction: 'both', forMs })
  const killed = { ...consumerKills(setup)[0]!, words: 'a consumer is killed' }
  return [
    [ofConsumer('client-failure', 'pause', 'is paused', (forMs) => ({ kind: 'pause', forMs }), records), absentMs],
    [ofConsumer('client-failure', 'network', 'loses its network', cut, records), absentMs],
    ...besideSlowPoll(setup, killed, Math.min(setup.sessionMs, WAIT_MS_MAX)).map((each) => [each, 0] as const),
  ]
}
