/** What a driver file exports as `driver`: how to produce with one client library. The benchmark does the pacing and the timing. */

import type { ClientConfig } from '../../cluster/security/client-config.ts'
import type { Compression } from '../../protocol/record-batch.ts'

/** One point of the sweep. */
export interface ProducerSetting {
  /** 0 means one record for each batch. */
  readonly batchBytes: number
  /** The number of records that fit in `batchBytes`, and at least 1. */
  readonly batchRecords: number
  /** Always 0 for a client without a linger time. */
  readonly lingerMs: number
  readonly codec: Compression
  readonly acks: 1 | -1
}

export interface DriverProducer {
  /** Sends one record for each value, unchanged. Resolves when the broker has acknowledged all of them. */
  send(values: Uint8Array[]): Promise<unknown>
  /** Sends incomplete batches at once. Without it, the last linger time of a run counts against the rate. */
  flush?(): Promise<unknown>
  close(): Promise<unknown>
}

export interface ClientDriver {
  readonly codecs: readonly Compression[]
  /**
   * If true, the client collects records into batches, and `send` gets one value at a time. If false, `send` gets the values
   * that are due, up to `batchRecords`, in up to five concurrent calls.
   */
  readonly hasLinger: boolean
  /** The library and its version, for the report. */
  readonly version?: string
  /** What a reader of the figures must know about this client. */
  readonly note?: string
  /** Called for each run. The topic exists. */
  connect(setting: ProducerSetting, topic: string, config: ClientConfig): Promise<DriverProducer>
  /** The setting in the client's own names, to paste. Default: the setting as JSON. */
  snippet?(setting: ProducerSetting): string
}
