/**
 * The messages between a benchmark and the process of a client. A job is one line of the process's standard input. A reply is a
 * line of its output that has `REPLY_MARK` and then JSON, because clients write their logs there too. The first reply is a
 * `DriverCard`, and each further one a `DriverOutcome`. Either may be `{ failure }` instead.
 */

import type { ClientConfig } from '../../cluster/security/client-config.ts'
import type { ClientDriver, ProducerSetting } from './client-driver.ts'

export const REPLY_MARK = 'samsa-reply '

export type DriverCard = Pick<ClientDriver, 'codecs' | 'hasLinger' | 'version' | 'note'>

/** A run first sends `primingRecords` and waits for them, so that connecting is not measured. */
export interface DriverLoad {
  readonly primingRecords: number
  /** With 0, the client sends as fast as it can. */
  readonly recordsPerSecond: number
  /** The sending ends after this time or this many records. */
  readonly sendMs: number
  readonly recordsMax: number
  readonly unacknowledgedMax: number
  /** The records `[timedFrom, timedTo)` have their latency measured. Others follow until those are acknowledged, and fill their batches. */
  readonly timedFrom: number
  readonly timedTo: number
}

export interface DriverJob {
  readonly setting: ProducerSetting
  readonly topic: string
  readonly config: ClientConfig
  readonly load: DriverLoad
}

export interface DriverOutcome {
  /** Without the priming records. */
  readonly records: number
  /** From the first send to the last acknowledgement. */
  readonly tookUs: number
  /** Of all threads of the process, in that time. */
  readonly cpuUs: number
  /** From the time at which a record was due to its acknowledgement. */
  readonly latenciesUs: readonly number[]
  readonly snippet: string
}

/** The file from which a process takes its values in order, starting again after the last: `[length i32][bytes]` for each. */
export function encodeValues(values: readonly Uint8Array[]): Buffer {
  return Buffer.concat(
    values.flatMap((value) => {
      const length = Buffer.alloc(4)
      length.writeInt32BE(value.length)
      return [length, value]
    }),
  )
}

export function decodeValues(file: Buffer): readonly Buffer[] {
  const values: Buffer[] = []
  for (let at = 0; at < file.length; at += 4 + values.at(-1)!.length) {
    values.push(file.subarray(at + 4, at + 4 + file.readInt32BE(at)))
  }
  return values
}
