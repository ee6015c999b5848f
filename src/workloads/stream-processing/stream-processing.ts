/**
 * The workload *stream processing*: sources send clicks, some out of order or late, and processors (`src/services/streams`) collect them in
 * windows of event time while they start, stop and crash. At the end one more processor finishes the input. In half of the
 * plans the processors use transactions, and no window may be repeated.
 *
 * Operations: `send` (`count` clicks), `start`, `stop`, `crash`. Oracle: `window-contents.ts`.
 */

import type { Client } from '../../client/client.ts'
import type { ConsumedRecord } from '../../client/fetched-records.ts'
import { decodeUtf8 } from '../../protocol/utf8.ts'
import { Processor } from '../../services/streams/processor.ts'
import { ProcessorError } from '../../services/streams/processor-error.ts'
import { windowed } from '../../services/streams/windowed.ts'
import { scramble } from '../../world/scramble.ts'
import { Actor, keyOf } from '../actor/actor.ts'
import { protocolOf } from '../actor/group-worker.ts'
import { readAll } from '../actor/read-all.ts'
import { decodeContent, recordValue } from '../actor/record-content.ts'
import { polledRecord } from '../actor/record-times.ts'
import { batchBytes, partitionsOf } from '../choices/topic-choices.ts'
import type { MemberProfile, PolledRecord } from '../history/operation.ts'
import type { ActorSession, PlannedOperation, Workload } from '../workload.ts'
import { UnknownOperationKind, WorkloadStuck } from '../workload-errors.ts'
import { EXACT_OUTPUT, GROUP, INPUT, outputIn, planStreamProcessing } from './plan.ts'
import { awaitGroup, readToEnd } from './processor-results.ts'
import { eventTimeOf, GRACE_MS, WINDOW_MS, type WindowResult, wrongWindows } from './window-contents.ts'

const name = 'stream-processing'
/** How long the last processor may take to finish the input. */
const FINISH_MS = 90_000
const TRANSACTION_TIMEOUT_MS = 10_000

export const streamProcessing: Workload = {
  name,
  summary: 'Processors collect events in windows while they stop and crash; every window must match the input log.',
  operationKinds: ['send', 'start', 'stop', 'crash'],
  writesRecords: true,
  needsDurableCluster: true,
  generate: planStreamProcessing,
  act,
  readAll: async (session) => {
    const output = outputOf(session)
    if (output !== undefined && session.topics.some((topic) => topic.name === INPUT)) await finish(session, output)
    await readAll({ ...session, topics: session.topics.filter((topic) => topic.name !== output) })
  },
  judge: wrongWindows,
}

const clickOf = (record: ConsumedRecord) => polledRecord(keyOf(record), record)
const outputOf = ({ topics }: ActorSession) => outputIn(topics.map((topic) => topic.name))

function collectClicks(topic: string) {
  const recordOf = (result: WindowResult) => ({ topic, key: result.group, value: JSON.stringify(result) })
  return windowed<PolledRecord[]>({
    sizeMs: WINDOW_MS,
    graceMs: GRACE_MS,
    keyOf,
    timeOf: (record) => eventTimeOf(decodeContent(record)),
    aggregate: (clicks, record) => [...(clicks ?? []), clickOf(record)],
    onClose: ({ startMs, value }, emit) => emit(recordOf({ group: `window ${startMs}`, value })),
    onLate: (record, emit) => emit(recordOf({ group: 'late', value: [clickOf(record)] })),
  })
}

async function act(session: ActorSession, operations: readonly PlannedOperation[]): Promise<void> {
  const actor = new Actor(session)
  const producer = session.client.producer({
    batchBytes,
    deliveryTimeoutMs: 30_000,
    maxBlockMs: 10_000,
    ...session.producerOptions,
  })
  let end: ReturnType<typeof startCounter> | undefined
  for (const operation of operations) {
    const { atMs, kind, topic, partition, member } = operation
    await actor.until(atMs)
    if (kind === 'send') {
      const records = clicksOf(operation, actor.nowMs())
      await actor.send(producer, { topic, partition, acks: 'all', idempotent: true, records })
    } else if (kind === 'start') end ??= startCounter(session, outputOf(session) ?? topic, member)
    else if (kind === 'stop' || kind === 'crash') {
      await end?.(kind)
      end = undefined
    } else throw new UnknownOperationKind(name, kind)
  }
  await end?.('stop')
  producer.close()
}

/** One click in four happened up to two windows before it is sent. */
function clicksOf({ id, atMs, count, partition }: PlannedOperation, timestampMs: number) {
  return Array.from({ length: count }, (_, index) => {
    const drawn = scramble(scramble(id) + index)
    const eventMs = Math.max(0, atMs - (drawn % 4 === 0 ? (drawn >>> 2) % (2 * WINDOW_MS) : 0))
    return { value: recordValue(id, index, { timestampMs: eventMs }), timestampMs, key: `page-${partition}` }
  })
}

/** Returns the function that ends the processor. It throws `WorkloadStuck` if the processor had failed. */
function startCounter(
  session: ActorSession,
  output: string,
  member?: MemberProfile,
): (how: 'stop' | 'crash') => Promise<void> {
  let client: Client | undefined
  const connect = (): Client => {
    client = session.connect()
    return client
  }
  const consumer = member === undefined ? {} : { ...protocolOf(member), maxPollIntervalMs: member.pollMs }
  const options = {
    applicationId: GROUP,
    input: INPUT,
    process: collectClicks(output),
    exactlyOnce: output === EXACT_OUTPUT,
    transactionTimeoutMs: TRANSACTION_TIMEOUT_MS,
    consumer: { ...consumer, ...(session.cleanup.deletes && { autoOffsetReset: 'earliest' as const }) },
    restartsMax: 1000,
  }
  const processor = new Processor({ world: session.world, connect }, options)
  const settled = Promise.allSettled([processor.done])
  return async (how) => {
    if (how === 'crash') client?.close()
    await Promise.allSettled([processor.stop()])
    const [outcome] = await settled
    if (outcome.status === 'rejected') throw stuck(outcome.reason)
  }
}

/** Processes the remaining input, and adds the output to the history. */
async function finish(session: ActorSession, output: string): Promise<void> {
  const partitions = (wanted: string) => partitionsOf(session.topics).filter(({ topic }) => topic === wanted)
  const { cleanup } = session
  const actor = new Actor(session)
  const client = session.connect()
  const deadline = session.world.clock.setTimer(FINISH_MS * 1000, () => client.close())
  const end = startCounter(session, output)
  try {
    await awaitGroup(session.world, client, GROUP, partitions(INPUT), cleanup.deletes || cleanup.compacts)
    for (const record of await readToEnd(client, partitions(output))) {
      const { group, value }: WindowResult = JSON.parse(decodeUtf8(record.value!, 0, record.value!.length)!)
      actor.processed(group, value)
    }
  } catch (error) {
    throw stuck(error)
  } finally {
    deadline.cancel()
    client.close()
    await end('stop')
  }
}

function stuck(error: unknown): unknown {
  return error instanceof ProcessorError
    ? new WorkloadStuck(`The processors did not finish their input: ${error.message}`)
    : error
}
