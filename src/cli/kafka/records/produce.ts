/**
 * `samsa produce`: sends each line of standard input as a record. It ends when the input has ended and all records are acknowledged,
 * or as soon as one fails. A missing topic is created if the cluster allows that.
 *
 * The input is checked first, as far as `held-input.ts` holds it, so that a bad line stops the command before anything is sent. A
 * terminal and a pipe of plain values are sent line by line.
 */

import type { Client } from '../../../client/client.ts'
import { recordSizeBound } from '../../../client/record-size.ts'
import type { RecordInput } from '../../../protocol/record-batch-encode.ts'
import type { LineRecord } from '../../../record-files/record-json.ts'
import { CommandError, wrongUsage } from '../../command-error.ts'
import { ExitCode } from '../../exit-codes.ts'
import { sayFailure } from '../../process/log-lines.ts'
import { type BootstrapOptions, withClient } from '../connection.ts'
import { HeldInput, InputGoesOn } from './held-input.ts'
import { type InputLine, inputLines } from './input-lines.ts'
import { type InputForm, InputRecords } from './input-records.ts'
import { LineRouter, missingPartition, type RouteOptions, routeOf } from './line-router.ts'
import { IN_FLIGHT_BYTES_MAX, LineSender } from './line-sender.ts'
import { checkLineForm } from './record-text.ts'

export interface ProduceOptions extends BootstrapOptions, InputForm, RouteOptions {}

/** What is wrong, if anything. */
type Problem = string | undefined

/** The largest record that a broker accepts by default. */
const RECORD_BYTES_MAX = 1_048_576
/** JSON needs six bytes for a control character. */
const JSON_LINE_BYTES_MAX = 7 * RECORD_BYTES_MAX
/** The producer reserves up to three times the length of a header, and gets one more line after the sender is full. */
const BUFFER_BYTES = 4 * (IN_FLIGHT_BYTES_MAX + JSON_LINE_BYTES_MAX)

export function produce(options: ProduceOptions): Promise<ExitCode> {
  checkLineForm(options)
  if (options.topic === undefined && options.format !== 'json' && options.inputFormat === undefined) {
    throw wrongUsage('name a topic: samsa produce TOPIC. Only with --format json can each line name its own')
  }
  return withClient(
    options,
    async (client) => {
      const sender = new LineSender(client.producer({ maxBlockMs: 10_000, bufferBytes: BUFFER_BYTES }))
      const input = new HeldInput(process.stdin)
      const isChecked =
        input.isFile || (!process.stdin.isTTY && (hasFields(options) || options.keySeparator !== undefined))
      const problem = isChecked ? await checkLines(input, client, options) : undefined
      await sender.end(problem ?? (await sendLines(input, sender, options))).finally(() => process.stdin.destroy())
      return ExitCode.ok
    },
    { allowAutoCreateTopics: true },
  )
}

/** Returns what is wrong with the input, if anything. */
async function checkLines(input: HeldInput, client: Client, options: ProduceOptions): Promise<Problem> {
  const records = new InputRecords(options, () => undefined)
  /** By topic. It is infinite if the topic cannot be described, as before it is created. */
  const partitionCounts = new Map<string, number>()
  const check = (record: LineRecord): Problem | Promise<Problem> => {
    const route = routeOf(record, options)
    if (typeof route === 'string') return route
    const size = recordSizeBound(record as RecordInput)
    if (size > RECORD_BYTES_MAX) return `its record needs ${size} bytes, and the limit is ${RECORD_BYTES_MAX}`
    const { topic, partition, isRequired } = route
    if (!partition || !isRequired) return undefined
    const count = partitionCounts.get(topic)
    if (count !== undefined) return partition < count ? undefined : missingPartition(topic, partition)
    return client.describeTopics([topic]).then((outcome) => {
      partitionCounts.set(topic, outcome.kind === 'failed' ? Infinity : outcome.value[0]!.partitions.length)
      return check(record)
    })
  }
  try {
    return await eachRecord(input.toCheck(), records, options, (_line, record) => check(record))
  } catch (error) {
    if (error instanceof InputGoesOn) return records.problem(false)
    throw error
  }
}

/** Sends until the input ends or something fails. Returns what is wrong with the input, if anything. */
async function sendLines(input: HeldInput, sender: LineSender, options: ProduceOptions): Promise<Problem> {
  const router = new LineRouter(sender, options)
  const paced = (problem: Problem) =>
    problem === undefined && sender.isFull ? sender.room().then(() => undefined) : problem
  try {
    return await eachRecord(input.toSend(), new InputRecords(options, sayFailure), options, (line, record) => {
      // The sender reports its own failure.
      if (sender.hasFailed) return 'an earlier line failed'
      const sent = router.send(line, record)
      return sent instanceof Promise ? sent.then(paced) : paced(sent)
    })
  } catch (error) {
    if (!sender.hasFailed) throw error
    return undefined
  }
}

/** Passes each record to `take`, until the input ends or a line has a problem. Returns that problem. */
async function eachRecord(
  chunks: AsyncIterable<Buffer>,
  records: InputRecords,
  options: ProduceOptions,
  take: (line: InputLine, record: LineRecord) => Problem | Promise<Problem>,
): Promise<Problem> {
  const bytesMax = hasFields(options) ? JSON_LINE_BYTES_MAX : RECORD_BYTES_MAX
  try {
    for await (const lines of inputLines(chunks, { bytesMax, endsAtCr: hasFields(options) })) {
      for (const read of lines) {
        for (const { line, record } of records.read(read)) {
          const taken = typeof record === 'object' ? take(line, record) : record
          const problem = taken instanceof Promise ? await taken : taken
          if (problem !== undefined) return `line ${line.number} was not sent: ${problem}`
        }
      }
    }
  } catch (error) {
    if (error instanceof CommandError) return error.message
    throw error
  }
  return records.problem(true)
}

function hasFields({ format, inputFormat }: InputForm): boolean {
  return format === 'json' || inputFormat !== undefined
}
