/** `samsa transactions`: lists, shows and aborts transactions (KIP-664). */

import type { Client } from '../../client/client.ts'
import type { TransactionDescription } from '../../client/transactions/transaction-admin.ts'
import { printable } from '../../render/printable.ts'
import { operatingFailure, wrongUsage } from '../command-error.ts'
import { ExitCode } from '../exit-codes.ts'
import { type BootstrapOptions, resultOf, withClient } from './connection.ts'
import { findOpenTransactions } from './open-transactions.ts'
import { type FormatOptions, printRows } from './rows.ts'
import { transactionListing } from './whole-list.ts'

export interface ListTransactionsOptions extends BootstrapOptions, FormatOptions {
  readonly open?: boolean
}

export interface HangingOptions extends BootstrapOptions, FormatOptions {
  /** Default: all topics, including the internal ones. */
  readonly topic?: string
}

/** The three fields together identify a hanging transaction. */
export interface AbortOptions extends BootstrapOptions {
  readonly topic?: string
  readonly partition?: number
  readonly startOffset?: number
}

const OPEN_STATES = ['Ongoing', 'PrepareCommit', 'PrepareAbort']
const HEADINGS = { transactionalId: 'TRANSACTIONAL ID', state: 'STATE', producerId: 'PRODUCER' }

export function listTransactions(options: ListTransactionsOptions): Promise<ExitCode> {
  return withClient(options, async (client) => {
    const { listed, gap } = await transactionListing(client, options.open === true ? { states: OPEN_STATES } : {})
    printRows(options, { ...HEADINGS, coordinator: 'COORDINATOR' }, listed)
    if (gap !== undefined) throw gap
    return ExitCode.ok
  })
}

export function showTransaction(id: string, options: BootstrapOptions & FormatOptions): Promise<ExitCode> {
  return withClient(options, async (client) => {
    const { startTimeMs, partitions, ...found } = await describe(client, id)
    const isOpen = OPEN_STATES.includes(found.state) && startTimeMs !== undefined
    const row = {
      ...found,
      startedAt: isOpen ? timeOf(startTimeMs) : null,
      partitions: partitions.map(({ topic, partition }) => `${topic}-${partition}`),
    }
    const headings = { producerEpoch: 'EPOCH', coordinator: 'COORDINATOR', timeoutMs: 'TIMEOUT MS' }
    printRows(options, { ...HEADINGS, ...headings, startedAt: 'STARTED', partitions: 'PARTITIONS' }, [row])
    return ExitCode.ok
  })
}

export function listHanging({ topic, ...options }: HangingOptions): Promise<ExitCode> {
  return withClient(options, async (client) => {
    const topics = resultOf(await client.describeTopics(topic === undefined ? undefined : [topic]))
    const partitions = topics.flatMap(({ name, partitions }) =>
      partitions.map(({ partition }) => ({ topic: name, partition })),
    )
    const rows = (await findOpenTransactions(client, partitions))
      .filter(({ transactionalId }) => transactionalId === undefined)
      .map((each) => ({ ...each, lastWriteAt: timeOf(each.lastTimestampMs) }))
    const headings = { topic: 'TOPIC', partition: 'PARTITION', startOffset: 'START OFFSET', producerId: 'PRODUCER' }
    printRows(options, { ...headings, producerEpoch: 'EPOCH', lastWriteAt: 'LAST WRITE' }, rows)
    return ExitCode.ok
  })
}

export async function abortTransaction(id: string | undefined, options: AbortOptions): Promise<ExitCode> {
  const { topic, partition, startOffset } = options
  if (id !== undefined && (topic ?? partition ?? startOffset) === undefined) {
    await withClient(options, (client) => fence(client, id))
  } else if (id === undefined && topic !== undefined && partition !== undefined && startOffset !== undefined) {
    await withClient(options, (client) => abortHanging(client, { topic, partition, startOffset }))
  } else {
    throw wrongUsage(
      'name either a transactional id, or a hanging transaction with all of --topic, --partition and --start-offset',
    )
  }
  return ExitCode.ok
}

/** The id is described first, because fencing would create an unknown id, and would stop a producer that is idle. */
async function fence(client: Client, id: string): Promise<void> {
  const { state } = await describe(client, id)
  if (state !== 'Ongoing') {
    throw operatingFailure(`${printable(id)} has no transaction to abort: its state is ${printable(state)}`)
  }
  resultOf(await client.fenceProducer(id))
}

/** A marker for a transaction that its coordinator still manages would abort only one of its partitions. */
async function abortHanging(
  client: Client,
  target: Required<Omit<AbortOptions, keyof BootstrapOptions>>,
): Promise<void> {
  const { topic, partition, startOffset } = target
  const { length } = resultOf(await client.describeTopics([topic]))[0]!.partitions
  if (partition >= length) throw wrongUsage(`${topic} has the partitions 0 to ${length - 1}`)
  const where = `offset ${startOffset} of ${topic}-${partition}`
  const open = await findOpenTransactions(client, [{ topic, partition }])
  const found = open.find((each) => each.startOffset === startOffset)
  if (found === undefined) {
    throw operatingFailure(`no open transaction starts at ${where}; see samsa transactions hanging`)
  }
  if (found.transactionalId !== undefined) {
    throw operatingFailure(
      `the transaction at ${where} is not hanging, so nothing was changed; abort it by its id, ${printable(found.transactionalId)}`,
    )
  }
  resultOf(await client.abortTransaction(target))
}

async function describe(client: Client, id: string): Promise<TransactionDescription> {
  const outcome = await client.describeTransaction(id)
  if (outcome.kind === 'failed' && outcome.error === 'TRANSACTIONAL_ID_NOT_FOUND') {
    throw operatingFailure(`there is no transactional id ${printable(id)}; see samsa transactions`)
  }
  return resultOf(outcome)
}

/** Producers choose their timestamps, so one may be outside the range of a date. */
function timeOf(ms: number): string | null {
  return ms < 0 ? null : new Date(ms).toJSON()
}
