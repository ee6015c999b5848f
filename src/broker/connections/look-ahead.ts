/**
 * Starts to decompress the Produce requests of a connection that wait behind another one. The threads then have work while the main
 * thread appends, and the requests that are ready together share one write for their responses.
 *
 * Each request is still authorised, validated and appended in its turn, and every error is left to that.
 */

import { apis } from '../../protocol/apis.ts'
import { decodeRequestBody, decodeRequestHeader } from '../../protocol/headers.ts'
import { ProtocolError } from '../../protocol/protocol-error.ts'
import { caught } from '../../world/caught.ts'
import type { Services } from '../handlers/services.ts'
import { type Decompression, decompressInBackground, isWorthAThread } from '../produce/background-decompression.ts'

export class LookAhead {
  readonly #services: Services
  /** By frame. The connection's limit on waiting requests bounds it. */
  readonly #started = new Map<Uint8Array, Decompression>()

  constructor(services: Services) {
    this.#services = services
  }

  /** Looks at the frame of a waiting Produce request. */
  begin(frame: Uint8Array): void {
    const { world, image, partitions, settings, observer } = this.#services
    const decoded = caught(ProtocolError, () => decode(frame))
    if (decoded === undefined || decoded instanceof ProtocolError) return
    const { apiVersion, request } = decoded
    if (!isWorthAThread(request, settings, world.background)) return
    const started = decompressInBackground({ world, image, partitions }, { apiVersion, request, observer })
    if (started !== undefined) this.#started.set(frame, started)
  }

  /** Returns and forgets the decompression of a request whose turn has come. */
  take(frame: Uint8Array): Decompression | undefined {
    if (this.#started.size === 0) return undefined
    const started = this.#started.get(frame)
    this.#started.delete(frame)
    return started
  }
}

function decode(frame: Uint8Array) {
  const { apiVersion, bodyStart } = decodeRequestHeader(frame)
  const { min, max } = apis.produce.versions
  if (apiVersion < min || apiVersion > max) return undefined
  return { apiVersion, request: decodeRequestBody(apis.produce, apiVersion, frame, bodyStart, frame.length) }
}
