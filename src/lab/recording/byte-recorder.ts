/**
 * Copies the frames of a scene's clients from the wire, and the first partition's batches from the broker's disk. It only
 * reads, so the run stays the same. The scene's limit of events and its small segments bound what it keeps.
 */

import type { BrokerEvent } from '../../broker/observe/events.ts'
import { apis } from '../../protocol/apis.ts'
import { joined } from '../../protocol/bytes.ts'
import type { FetchRequest, FetchResponse } from '../../protocol/messages/01-fetch.ts'
import { writeInt32 } from '../../protocol/record-batch-patch.ts'
import type { SimDisk } from '../../sim/devices/sim-disk/sim-disk.ts'
import type { SeenRequest, SeenResponse, Frame as TappedFrame } from '../../sim/facts/wire-tap.ts'
import type { SeenMessage } from '../../sim/run/arrivals.ts'
import type { Frame } from '../bytes/frame-fields.ts'
import { type Lookup, lookUp } from '../bytes/lookup.ts'
import { clientsOf, partitionName, type Scene } from '../scenes/scene.ts'

export interface RecordedFrame extends Frame {
  /** When the client sent the request, or received the response. */
  readonly atUs: number
  /** The same object in a request and its response. */
  readonly request: SeenRequest
}

export interface StoredBatch extends Lookup {
  readonly atUs: number
}

/** A fetch that returned records, at the time when the broker responded. */
export interface ServedFetch extends StoredBatch {
  /** The last request that named the offset. A fetch session omits an offset that has not changed. */
  readonly request: Frame
  readonly response: Frame
}

/** Each list is in time order. */
export interface RecordedBytes {
  readonly frames: readonly RecordedFrame[]
  readonly batches: readonly StoredBatch[]
  readonly fetches: readonly ServedFetch[]
}

export function bytesUntil({ frames, batches, fetches }: RecordedBytes, endUs: number): RecordedBytes {
  const isPast = ({ atUs }: { readonly atUs: number }): boolean => atUs <= endUs
  return { frames: frames.filter(isPast), batches: batches.filter(isPast), fetches: fetches.filter(isPast) }
}

export class ByteRecorder implements RecordedBytes {
  readonly frames: RecordedFrame[] = []
  readonly batches: StoredBatch[] = []
  readonly fetches: ServedFetch[] = []
  readonly #scene: Scene
  readonly #diskOf: (node: number) => SimDisk
  readonly #nowUs: () => number
  /** By connection. */
  readonly #wanted = new Map<number, { readonly offset: number; readonly request: Frame }>()
  readonly #inTransit = new Map<SeenMessage, RecordedFrame>()

  constructor(scene: Scene, diskOf: (node: number) => SimDisk, nowUs: () => number) {
    this.#scene = scene
    this.#diskOf = diskOf
    this.#nowUs = nowUs
  }

  onBroker(node: number, event: BrokerEvent): void {
    if (!this.#scene.keepsBytes || event.type !== 'BatchAppended' || event.partition !== partitionName(0)) return
    const lookup = lookUp(this.#diskOf(node), event.partition, event.baseOffset)
    if (lookup !== undefined) this.batches.push({ ...lookup, atUs: this.#nowUs() })
  }

  onRequest(request: SeenRequest, content: TappedFrame): void {
    const frame = this.#copy(request, content, false)
    if (frame === undefined) return
    this.frames.push(frame)
    if (request.api !== apis.fetch) return
    const asked = (request.body as FetchRequest).topics[0]?.partitions.find(({ partition }) => partition === 0)
    if (asked !== undefined) this.#wanted.set(request.connection, { offset: asked.fetchOffset, request: frame })
  }

  onResponse(seen: SeenResponse, content: TappedFrame): void {
    const { api, connection, server } = seen.request
    const response = this.#copy(seen.request, content, true)
    if (response === undefined) return
    this.#inTransit.set(seen, response)
    const wanted = this.#wanted.get(connection)
    if (api !== apis.fetch || wanted === undefined) return
    const served = (seen.body as FetchResponse).responses[0]?.partitions.find((each) => each.partitionIndex === 0)
    const lookup = served?.records?.length ? lookUp(this.#diskOf(server), partitionName(0), wanted.offset) : undefined
    if (lookup !== undefined) this.fetches.push({ ...lookup, atUs: response.atUs, request: wanted.request, response })
  }

  onArrived(seen: SeenMessage): void {
    const response = this.#inTransit.get(seen)
    if (response !== undefined) this.frames.push({ ...response, atUs: this.#nowUs() })
    this.#inTransit.delete(seen)
  }

  /** Restores the size, which the wire tap has removed. Returns undefined if the frame is not to be kept. */
  #copy(request: SeenRequest, content: TappedFrame, isResponse: boolean): RecordedFrame | undefined {
    if (!this.#scene.keepsBytes || !clientsOf(this.#scene).includes(request.clientId ?? '')) return undefined
    const bytes = joined([new Uint8Array(4), content.bytes.subarray(content.start, content.end)])
    writeInt32(bytes, 0, content.end - content.start)
    return { api: request.api, version: request.version, isResponse, bytes, request, atUs: this.#nowUs() }
  }
}
