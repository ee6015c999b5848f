/**
 * A starting node's own dynamic settings, as far as its snapshot and its metadata log have them. The image gets the log's records only
 * from a leader's high watermark, but the connections to that leader need these settings. The last ones may be uncommitted.
 */

import { CONFIG_RESOURCE } from '../../protocol/constants.ts'
import { caught } from '../../world/caught.ts'
import { DirectoryError } from '../log/directory/meta-properties.ts'
import { committedIn } from '../quorum/committed-records.ts'
import type { MetadataImage } from './image.ts'

export class StoredSettings {
  readonly #resource: string
  /** The last change of each setting. */
  readonly #changes = new Map<string, { readonly offset: number; readonly value: string | null }>()

  constructor(nodeId: number) {
    this.#resource = String(nodeId)
  }

  /** Takes the next batch of the log. An unreadable one stops the node when it is delivered. */
  read(bytes: Uint8Array, at: number): void {
    const batch = caught(DirectoryError, () => committedIn(bytes, at))
    if (batch instanceof DirectoryError) return
    for (const record of batch.records) {
      if (record.type !== 'ConfigRecord' || record.resourceType !== CONFIG_RESOURCE.broker) continue
      if (record.resourceName === this.#resource)
        this.#changes.set(record.name, { offset: batch.baseOffset, value: record.value })
    }
  }

  /** The settings of an image that has loaded the snapshot, with the later changes that the log has kept. */
  after(image: MetadataImage, logEndOffset: number): ReadonlyMap<string, string> {
    const settings = new Map(image.settings(CONFIG_RESOURCE.broker, this.#resource))
    for (const [name, { offset, value }] of this.#changes) {
      if (offset < image.endOffset || offset >= logEndOffset) continue
      if (value === null) settings.delete(name)
      else settings.set(name, value)
    }
    return settings
  }
}
