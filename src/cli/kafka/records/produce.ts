/**
 * `samsa produce`: sends each line of standard input as a record. It ends when the input has ended and all records are acknowledged,
 * or as soon as one fails. A missing topic is created if the cluster allows that.
 */

import { CommandError, wrongUsage } from '../../command-error.ts'
import { ExitCode } from '../../exit-codes.ts'
import { type BootstrapOptions, withClient } from '../connection.ts'
import { inputLines } from './input-lines.ts'
import { type InputForm, InputRecords } from './input-records.ts'
import { LineRouter, type RouteOptions } from './line-router.ts'
import { IN_FLIGHT_BYTES_MAX, LineSender } from './line-sender.ts'
import { checkLineForm } from './record-text.ts'

export interface ProduceOptions extends BootstrapOptions, InputForm, RouteOptions {}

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
      await sender.end(await sendLines(sender, options))
      return ExitCode.ok
    },
    { allowAutoCreateTopics: true },
  )
}

/** Sends until the input ends or something fails. Returns what is wrong with the input, if anything. */
async function sendLines(sender: LineSender, options: ProduceOptions): Promise<string | undefined> {
  const router = new LineRouter(sender, options)
  const input = new InputRecords(options)
  const bytesMax =
    options.format === 'json' || options.inputFormat !== undefined ? JSON_LINE_BYTES_MAX : RECORD_BYTES_MAX
  try {
    for await (const lines of inputLines(process.stdin, bytesMax)) {
      for (const read of lines) {
        for (const { line, record } of input.read(read)) {
          if (sender.hasFailed) return undefined
          const sent = typeof record === 'object' ? router.send(line, record) : record
          const problem = sent instanceof Promise ? await sent : sent
          if (problem !== undefined) return `line ${line.number} was not sent: ${problem}`
          if (sender.isFull) await sender.room()
        }
      }
    }
  } catch (error) {
    if (error instanceof CommandError) return error.message
    if (!sender.hasFailed) throw error
  }
  return input.end()
}
