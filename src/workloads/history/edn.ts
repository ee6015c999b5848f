/**
 * Writes a history in the format of Jepsen's Kafka checker: EDN, with one operation map per line.
 *
 * Grammar of a line:
 *   {:index n, :time ns, :type :invoke|:ok|:fail|:info, :process n, :f name, :value value[, :seek-to-beginning? true]
 *    [, :rebalance-log [{:keys [k …]}]][, :error :code|"text"]}
 *   send: [[:send k v] …], once offsets are known [[:send k [offset v]] …]; poll: [[:poll]] or [[:poll {k [[offset v] …]}]]
 *   assign, subscribe: [k …]; crash: nil; txn: the sends and polls of a transaction in one vector
 *
 * A transaction becomes one `:txn` operation with the transaction's outcome (`edn-transactions.ts`).
 *
 * Partitions become integers (`numberKeys`). Operations that Jepsen does not know are left out, and the rest are
 * renumbered. These are operations on topics and configurations, earliest offsets, record deletions, and everything
 * that group members do besides reading. The format has no place for acks, idempotence or append times, so they are
 * lost.
 *
 * Source: `jepsen.tests.kafka`, docstring and `op-reads`/`op-writes`.
 */

import { type FoldedTransaction, foldTransactions } from './edn-transactions.ts'
import type { Key, Operation, OperationOf, Send, Value } from './operation.ts'

/** Writes the history; the text ends with a line feed unless it is empty. */
export function toEdn(operations: readonly Operation[]): string {
  const numbers = numberKeys(operations)
  const exported = foldTransactions(operations).filter((entry): entry is Exported => !isOurs(entry))
  return exported.map((entry, index) => `${ednLine(entry, index, numbers)}\n`).join('')
}

/** The integer that stands for each partition in EDN: 0, 1, … in the order of first mention. */
export function numberKeys(operations: readonly Operation[]): ReadonlyMap<Key, number> {
  const numbers = new Map<Key, number>()
  const mention = (key: Key) => {
    if (!numbers.has(key)) numbers.set(key, numbers.size)
  }
  for (const operation of operations) {
    if (operation.f === 'assign' || operation.f === 'subscribe') for (const key of operation.value) mention(key)
    if (operation.f === 'send' || operation.f === 'poll') for (const { key } of operation.value) mention(key)
    if (operation.f === 'poll') for (const key of rebalancedIn(operation) ?? []) mention(key)
  }
  return numbers
}

const ours = [
  'create-topic',
  'delete-topic',
  'set-config',
  'describe-configs',
  'list-topics',
  'earliest-offsets',
  'delete-records',
  'process',
  'commit',
  'leave',
  'init-producer',
  'begin-transaction',
  'commit-transaction',
  'abort-transaction',
] as const

type Ours = OperationOf<(typeof ours)[number]>
type Exported = Exclude<Operation, Ours> | FoldedTransaction

function isOurs(operation: Operation | FoldedTransaction): operation is Ours {
  return ours.some((name) => name === operation.f)
}

function ednLine(operation: Exported, index: number, numbers: ReadonlyMap<Key, number>): string {
  const { timeUs, type, process, f, error } = operation
  // Wall-clock nanoseconds exceed 2^53, so the digits are concatenated instead of multiplied.
  const time = timeUs === 0 ? '0' : `${timeUs}000`
  const parts = [`:index ${index}`, `:time ${time}`, `:type :${type}`, `:process ${process}`, `:f :${f}`]
  parts.push(`:value ${ednValueOf(operation, numbers)}`)
  if (f === 'assign' && operation.seekTo === 'beginning') parts.push(':seek-to-beginning? true')
  const rebalanced = f === 'poll' || f === 'txn' ? rebalancedIn(operation) : undefined
  if (rebalanced !== undefined) parts.push(`:rebalance-log [{:keys ${ednKeys(rebalanced, numbers)}}]`)
  if (error !== undefined) parts.push(`:error ${/^[A-Za-z][A-Za-z0-9_-]*$/.test(error) ? `:${error}` : quoted(error)}`)
  return `{${parts.join(', ')}}`
}

function rebalancedIn(operation: OperationOf<'poll'> | FoldedTransaction): readonly Key[] | undefined {
  if (operation.f === 'poll') return operation.rebalancedKeys ?? operation.news?.keys
  const keys = operation.steps.flatMap((step) => (step.f === 'poll' ? (rebalancedIn(step) ?? []) : []))
  return keys.length === 0 ? undefined : keys
}

function ednValueOf(operation: Exported, numbers: ReadonlyMap<Key, number>): string {
  switch (operation.f) {
    case 'send':
    case 'poll':
      return `[${ednSteps(operation, numbers).join(' ')}]`
    case 'txn':
      return `[${operation.steps.flatMap((step) => ednSteps(step, numbers)).join(' ')}]`
    case 'assign':
    case 'subscribe':
      return ednKeys(operation.value, numbers)
    case 'crash':
      return 'nil'
  }
}

function ednSteps(operation: OperationOf<'send' | 'poll'>, numbers: ReadonlyMap<Key, number>): readonly string[] {
  if (operation.f === 'send') return operation.value.map((send) => `[:send ${numbers.get(send.key)} ${ednSent(send)}]`)
  return [operation.type === 'invoke' ? '[:poll]' : `[:poll ${ednPolled(operation, numbers)}]`]
}

function ednSent({ value, offset }: Send): string {
  return offset === undefined ? ednScalar(value) : `[${offset} ${ednScalar(value)}]`
}

function ednPolled(operation: OperationOf<'poll'>, numbers: ReadonlyMap<Key, number>): string {
  const pairs = new Map<Key, string[]>()
  for (const { key, offset, value } of operation.value) {
    const pair = `[${offset} ${ednScalar(value)}]`
    const ofKey = pairs.get(key)
    if (ofKey === undefined) pairs.set(key, [pair])
    else ofKey.push(pair)
  }
  return `{${[...pairs].map(([key, ofKey]) => `${numbers.get(key)} [${ofKey.join(' ')}]`).join(', ')}}`
}

function ednKeys(keys: readonly Key[], numbers: ReadonlyMap<Key, number>): string {
  return `[${keys.map((key) => numbers.get(key)).join(' ')}]`
}

function ednScalar(value: Value): string {
  return typeof value === 'number' ? `${value}` : quoted(value)
}

/** EDN strings are Java's; of the escapes that JSON knows, only those below are common to both. */
function quoted(text: string): string {
  const escaped = text.replace(/["\\]/g, '\\$&').replace(/\n/g, '\\n').replace(/\r/g, '\\r').replace(/\t/g, '\\t')
  return `"${escaped}"`
}
