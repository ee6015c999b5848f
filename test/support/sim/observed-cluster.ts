/** A model and some invariants without a simulation. A test feeds in the facts by hand, and reads the violations. */

import type { BrokerEvent } from '../../../src/broker/observe/events.ts'
import { crc32c } from '../../../src/compression/crc32c.ts'
import type { Api } from '../../../src/protocol/apis.ts'
import { encodeMetadataRecord, type MetadataRecordInput } from '../../../src/protocol/metadata-records/table.ts'
import { readBatchHeader } from '../../../src/protocol/record-batch.ts'
import { encodeBatch } from '../../../src/protocol/record-batch-encode.ts'
import type { DurableFile, ViewedDisk } from '../../../src/sim/facts/disk-view.ts'
import type { SeenRequest } from '../../../src/sim/facts/wire-tap.ts'
import type { AnyInvariant } from '../../../src/sim/invariants/invariant.ts'
import { watch } from '../../../src/sim/invariants/watch.ts'
import { UndisturbedClock } from '../../../src/sim/model/clock.ts'
import type { Excuse } from '../../../src/sim/model/excuses.ts'
import { type ModelOptions, ModelState } from '../../../src/sim/model/model.ts'
import type { NodeOptions } from '../../../src/sim/model/nodes/node.ts'

export const METADATA = '__cluster_metadata-0'
/** The machine of the client in `request`. */
export const CLIENT = 10

export interface ObservedOptions {
  readonly invariants: readonly AnyInvariant[]
  /** Each is a broker and a controller. Default: one node, with the id 1. */
  readonly nodes?: readonly number[]
  /** Those of the nodes that are no controllers. Default: none. */
  readonly observers?: readonly number[]
  readonly initialVoters?: ModelOptions['initialVoters']
  readonly isBeyondContract?: boolean
  readonly isStrictAboutTransactions?: boolean
  readonly settings?: Readonly<Record<string, string>>
}

export class ObservedCluster {
  /** Each as `invariant: message`. */
  readonly violations: string[] = []
  /** The names of the invariants whose condition has arisen. */
  readonly checked = new Set<string>()
  /** The excuses that have applied, in order. */
  readonly excuses: Excuse[] = []
  /** The paths of the files that were read. */
  readonly reads: string[] = []
  /** The files that every node has open. */
  readonly openFiles: { readonly path: string }[] = []
  /** The nodes whose directory is locked. */
  readonly locks = new Set<number>()
  /** What would survive a power loss, by directory. */
  readonly durableFiles = new Map<string, ReadonlyMap<string, DurableFile>>()
  readonly clock = new UndisturbedClock(() => this.nowUs)
  readonly model: ModelState
  /** The free space on every disk. */
  freeBytes = Infinity
  nowUs = 0
  /** The wall time at virtual time 0. */
  epochMs = 0
  readonly #files = new Map<number, Map<string, Uint8Array>>()
  #correlationId = 0

  constructor({ invariants, nodes = [1], observers = [], settings = {}, ...options }: ObservedOptions) {
    const wallMs = () => this.epochMs + Math.floor(this.nowUs / 1000)
    const usual = { settings, syncUs: 0, timersLateUs: 0, wallMs, wallAtEventMs: wallMs }
    const rolesOf = (id: number): NodeOptions['roles'] =>
      observers.includes(id) ? ['broker'] : ['broker', 'controller']
    this.model = new ModelState({
      nodes: nodes.map((id) => ({ ...usual, id, roles: rolesOf(id), disk: this.#diskOf(id) })),
      isCluster: nodes.length > 1,
      ...options,
      nowUs: () => this.nowUs,
      clock: this.clock,
      latencyUs: 500,
      onExcused: (excuse) => this.excuses.push(excuse),
    })
    watch(this.model, invariants, ({ name }) => ({
      checked: () => this.checked.add(name),
      violated: ({ message }) => this.violations.push(`${name}: ${message}`),
      excused: () => undefined,
    }))
  }

  /** The files of a node, by path. */
  filesOf(node: number): Map<string, Uint8Array> {
    if (!this.#files.has(node)) this.#files.set(node, new Map())
    return this.#files.get(node)!
  }

  /** A node emits a trace event, and the simulation's event ends. */
  trace(node: number, event: BrokerEvent): void {
    this.model.applyTrace(node, event)
    this.model.applyEventEnd()
  }

  appendBatch(node: number, partition: string, batch: Uint8Array): void {
    const { baseOffset, lastOffset } = readBatchHeader(batch, 0)
    this.trace(node, { type: 'BatchAppended', partition, baseOffset, endOffset: lastOffset + 1, batch })
  }

  /** Every node appends, flushes and commits one batch of metadata, and applies it. */
  commitMetadata(...records: readonly MetadataRecordInput[]): void {
    const baseOffset = this.model.metadata.endOffset
    const endOffset = baseOffset + records.length
    const batch = metadataBatch(records, baseOffset)
    for (const { id } of this.model.nodes) {
      this.appendBatch(id, METADATA, batch)
      this.trace(id, { type: 'LogFlushed', partition: METADATA, endOffset })
    }
    for (const { id } of this.model.nodes) {
      this.model.applyTrace(id, { type: 'MetadataCommitted', endOffset })
      this.trace(id, { type: 'ImageApplied', endOffset, hash: '' })
    }
  }

  /** A client sends a request at the newest version. Returns the function that sends the response. */
  request(server: number, api: Api, body: unknown, fields: Partial<SeenRequest> = {}): (response: unknown) => void {
    const usual = { connection: 1, client: CLIENT, clientId: null, version: api.versions.max, atUs: this.nowUs }
    const request: SeenRequest = { ...usual, server, api, body, correlationId: ++this.#correlationId, ...fields }
    this.model.applyRequest(request)
    return (response) => {
      this.model.applyResponse({ request, body: response })
      this.model.applyEventEnd()
    }
  }

  /** Time passes, with an event every 100 ms. */
  pass(ms: number): void {
    for (const endUs = this.nowUs + ms * 1000; this.nowUs < endUs; ) {
      this.nowUs = Math.min(endUs, this.nowUs + 100_000)
      this.model.applyEventEnd()
    }
  }

  /** Lets the timers of every node fire this late. The allowance for a few timers in `slackUs` stays as it is. */
  delayTimers(timersLateUs: number): void {
    for (const { options } of this.model.nodes) Object.assign(options, { timersLateUs })
  }

  #diskOf(node: number): ViewedDisk {
    const files = this.filesOf(node)
    const paths = () => [...files.keys()].sort()
    const filesIn = (directory: string) =>
      paths().flatMap((path) => (path.startsWith(`${directory}/`) ? [path.slice(directory.length + 1)] : []))
    const durableFile = (directory: string, name: string) => this.durableFiles.get(directory)?.get(name)
    const { openFiles, locks } = this
    const freeBytes = () => this.freeBytes
    return {
      openFiles,
      get freeBytes() {
        return freeBytes()
      },
      get isLocked() {
        return locks.has(node)
      },
      directories: () => [...new Set(paths().map((path) => path.slice(0, path.indexOf('/'))))],
      filesIn: (directory) => filesIn(directory).map((name) => ({ name })),
      durableNamesIn: (directory) => [...(this.durableFiles.get(directory)?.keys() ?? [])],
      durableFile,
      unsyncedIn: (directory) =>
        filesIn(directory).filter(
          (name) => (durableFile(directory, name)?.currentBytes ?? 0) < files.get(`${directory}/${name}`)!.length,
        ),
      look: (directory, name) => {
        const path = directory === '' ? name : `${directory}/${name}`
        if (files.has(path)) this.reads.push(path)
        // Tests change files in place, and a view may assume that the same array has the same content.
        return files.get(path)?.subarray()
      },
    }
  }
}

export function metadataBatch(
  records: readonly MetadataRecordInput[],
  baseOffset: number,
  leaderEpoch = 1,
): Uint8Array {
  const values = records.map((record) => ({ timestamp: 5, key: null, value: encodeMetadataRecord(record) }))
  return encodeBatch({ baseOffset, leaderEpoch, records: values }, crc32c)
}

/** The record that sets a config of a topic, or the cluster's default if there is no topic. Null deletes it. */
export function configRecord(name: string, value: string | number | null, topic?: string): MetadataRecordInput {
  const resource =
    topic === undefined ? { resourceType: 4, resourceName: '' } : { resourceType: 2, resourceName: topic }
  return { type: 'ConfigRecord', version: 0, ...resource, name, value: value === null ? null : String(value) }
}
