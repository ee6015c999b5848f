/**
 * Connects an image to the quorum: applies committed records, traces each update, and stops the node if one fails.
 *
 * An unsupported feature level also stops the node, before any record of its batch or snapshot takes effect, because
 * that level may change the meaning of records. KIP-584.
 */

import type { MetadataRecord } from '../../protocol/metadata-records/table.ts'
import type { World } from '../../world/world.ts'
import type { Observer } from '../observe/observer.ts'
import type { Quorum } from '../quorum/quorum.ts'
import { snapshotFileName } from '../quorum/snapshots/snapshot-id.ts'
import { refuseUnsupported } from './features.ts'
import { type MetadataImage, SnapshotState } from './image.ts'
import { MetadataError } from './metadata-error.ts'
import type { MetadataRules } from './rules.ts'

export interface FollowOptions {
  readonly world: World
  readonly observer: Observer
  readonly rules: MetadataRules
  /** Called before each record of a batch is applied. It can throw a `MetadataError` to make the apply fail. */
  readonly beforeApply?: (type: MetadataRecord['type']) => void
}

/** Subscribes the image to the quorum. Call it before the quorum starts. */
export function followQuorum(image: MetadataImage, quorum: Quorum, options: FollowOptions): void {
  const { world, observer, rules, beforeApply } = options
  image.onPublished(() => {
    if (!observer.watching) return
    observer.tell({ type: 'ImageApplied', endOffset: image.endOffset, hash: image.hash })
  })
  let isHalted = false
  const isApplied = (what: string, act: () => void): boolean => {
    // The quorum may deliver more batches before the node has stopped.
    if (isHalted) return false
    try {
      act()
      return true
    } catch (error) {
      if (!(error instanceof MetadataError)) throw error
      observer.error(`${what} cannot be applied: ${error.message}`)
      if (rules.afterFailedApply === 'stop') {
        isHalted = true
        world.halt(error)
      }
      return false
    }
  }
  quorum.listen({
    committed: (committed) => {
      const { baseOffset, endOffset } = committed
      isApplied(`the metadata records [${baseOffset}, ${endOffset})`, () => {
        for (const record of committed.records) refuseUnsupported(record)
        image.apply(committed, beforeApply)
        if (world.checksState) image.check()
      })
    },
    snapshotBegun: (id) => {
      const snapshot = new SnapshotState()
      let isWhole = true
      return {
        records: (records) => {
          if (!isWhole) return
          isWhole = isApplied(`the metadata snapshot ${snapshotFileName(id)}`, () => {
            for (const record of records) refuseUnsupported(record)
            snapshot.apply(records)
          })
        },
        complete: () => {
          if (isWhole) image.reset(snapshot.state, id)
        },
      }
    },
  })
}
