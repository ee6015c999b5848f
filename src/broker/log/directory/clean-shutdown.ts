/**
 * `.kafka_cleanshutdown`, the last file that a clean shutdown writes. It lets the next start skip recovery.
 *
 * It contains `{"version":0,"brokerEpoch":N}`. Recovery depends only on its presence. The epoch, or -1, shows the
 * controller that the broker has lost nothing since that registration (KIP-966).
 */

import { encodeUtf8 } from '../../../protocol/utf8.ts'
import { DiskError } from '../../../world/disk.ts'
import type { World } from '../../../world/world.ts'
import { decodeText } from '../checkpoint-text.ts'
import { readWhole, replaceFile } from '../files.ts'
import { CLEAN_SHUTDOWN_MARKER } from './file-names.ts'

/** The broker epoch in the marker, or -1 if it has none. Undefined if there is no marker. */
export async function readMarker(world: World): Promise<number | undefined> {
  const bytes = await readWhole(world, CLEAN_SHUTDOWN_MARKER)
  if (bytes === undefined) return undefined
  const epoch = /^\s*\{[^{}]*"brokerEpoch"\s*:\s*(\d{1,16})\b[^{}]*\}\s*$/.exec(decodeText(bytes) ?? '')?.[1]
  return epoch !== undefined && Number.isSafeInteger(Number(epoch)) ? Number(epoch) : -1
}

/** @throws {DiskError} */
export function removeMarker(world: World): void {
  try {
    world.disk.remove(CLEAN_SHUTDOWN_MARKER)
  } catch (error) {
    if (!(error instanceof DiskError && error.code === 'NOT_FOUND')) throw error
  }
}

/** Writes the marker durably. `brokerEpoch` is the current one, or -1. */
export function writeMarker(world: World, brokerEpoch: number, done: (error: DiskError | undefined) => void): void {
  replaceFile(world.disk, '', CLEAN_SHUTDOWN_MARKER, encodeUtf8(`{"version":0,"brokerEpoch":${brokerEpoch}}`), done)
}
