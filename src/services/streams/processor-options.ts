/** The options of a processor, their defaults and their checks. */

import type { GroupConsumerOptions } from '../../client/group/group-options.ts'
import { checkedOptions } from '../../world/checked-options.ts'
import { type FieldKinds, textsProblem } from '../../world/field-problem.ts'
import type { Process } from './process.ts'
import type { ProcessorError } from './processor-error.ts'

/** What a stream processor reports to `onEvent`. */
export type ProcessorEvent =
  /** The partition's table now includes exactly the input below `offset`. */
  | { readonly kind: 'restored' | 'checkpointed'; readonly partition: number; readonly offset: number }
  | { readonly kind: 'restarting'; readonly error: ProcessorError }

export interface ProcessorOptions<Value = unknown> {
  /** Names the consumer group and the changelog. Instances with the same id share the input's partitions. */
  readonly applicationId: string
  /** The topic to process, from its earliest record. */
  readonly input: string
  readonly process: Process<Value>
  /**
   * Whether the output, the table's changes and the checkpoint of each batch are one transaction, so that `read_committed`
   * consumers see each result once. An application cannot change it later, because the changelogs differ. Default false.
   */
  readonly exactlyOnce?: boolean
  /** With `exactlyOnce`: how long the transaction of one batch may take, in ms. Default 60000. */
  readonly transactionTimeoutMs?: number
  /** Options of the group consumer. `maxPollRecords` is the most input that one checkpoint covers. */
  readonly consumer?: Omit<GroupConsumerOptions, 'groupId' | 'topics' | 'pattern' | 'startAt' | 'groupInstanceId'>
  /** Topic configurations for a new changelog, by Kafka's names. */
  readonly changelogConfigs?: Readonly<Record<string, string>>
  /** The processor fails after this many restarts in a row without progress. Default 20. */
  readonly restartsMax?: number
  readonly onEvent?: (event: ProcessorEvent) => void
}

export type ProcessorSettings = Required<ProcessorOptions>

export const processorFields: FieldKinds<ProcessorOptions> = {
  applicationId: 'text',
  input: 'text',
  process: 'a function',
  exactlyOnce: 'true or false',
  transactionTimeoutMs: 'a number',
  consumer: 'an object',
  changelogConfigs: 'an object',
  restartsMax: 'a number',
  onEvent: 'a function',
}

/** Fills in the defaults. @throws {TypeError} if an option is missing, unknown or invalid */
export function processorSettings(given: ProcessorOptions): ProcessorSettings {
  const defaults = {
    exactlyOnce: false,
    transactionTimeoutMs: 60_000,
    consumer: {},
    changelogConfigs: {},
    restartsMax: 20,
    onEvent: () => undefined,
  }
  const settings = { ...defaults, ...checkedOptions(given, 'the options object of a processor', processorFields) }
  const problem = problemOf(settings)
  if (problem !== undefined) throw new TypeError(problem)
  return settings
}

function problemOf(settings: ProcessorSettings): string | undefined {
  const invalid = (['applicationId', 'input'] as const).find((name) => !/^[\w.-]+$/.test(settings[name] ?? ''))
  if (invalid !== undefined) return `a processor needs an ${invalid} made of letters, digits, '.', '_' and '-'`
  if (settings.process === undefined) return 'a processor needs a process function'
  const { transactionTimeoutMs } = settings
  if (transactionTimeoutMs < 1 || (transactionTimeoutMs | 0) !== transactionTimeoutMs) {
    return `transactionTimeoutMs must be a positive 32-bit integer, not ${transactionTimeoutMs}`
  }
  const reserved = ['groupId', 'topics', 'pattern', 'startAt', 'groupInstanceId'].find(
    (name) => name in settings.consumer,
  )
  if (reserved !== undefined) return `the processor controls consumer.${reserved}; remove this option`
  if ((settings.changelogConfigs['cleanup.policy'] ?? 'compact') !== 'compact') {
    return 'a changelog needs cleanup.policy=compact, because retention would delete state'
  }
  return textsProblem(settings.changelogConfigs, 'changelogConfigs')
}
