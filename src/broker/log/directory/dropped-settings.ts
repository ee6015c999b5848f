/**
 * The file in which `samsa drop-setting` lists the dynamic settings that a node must delete at its next start. The settings are in the
 * replicated metadata log, which a stopped node cannot change.
 *
 * It contains `{"version":0,"own":[NAME,…],"allBrokers":[NAME,…]}`.
 */

import { encodeUtf8 } from '../../../protocol/utf8.ts'
import { caught } from '../../../world/caught.ts'
import { promised } from '../../../world/promises.ts'
import type { World } from '../../../world/world.ts'
import { decodeText } from '../checkpoint-text.ts'
import { readWhole, replaceFile, syncDirectory } from '../files.ts'
import { DROPPED_SETTINGS } from './file-names.ts'
import { DirectoryError } from './meta-properties.ts'

/** Names of settings: the node's own values, and the defaults for all brokers. */
export interface DroppedSettings {
  readonly own: readonly string[]
  readonly allBrokers: readonly string[]
}

/** Returns undefined if there is no such file. @throws {DirectoryError | DiskError} */
export async function readDroppedSettings(world: World): Promise<DroppedSettings | undefined> {
  const bytes = await readWhole(world, DROPPED_SETTINGS)
  if (bytes === undefined) return undefined
  const { version, own, allBrokers } = caught(SyntaxError, () => JSON.parse(decodeText(bytes) ?? '')) ?? {}
  const areNames = (list: unknown) => Array.isArray(list) && list.every((name) => typeof name === 'string')
  if (version === 0 && areNames(own) && areNames(allBrokers)) return { own, allBrokers }
  throw new DirectoryError(`${DROPPED_SETTINGS} is damaged; delete it, and run samsa drop-setting again`)
}

/** Replaces the file durably. @throws {DiskError} */
export function writeDroppedSettings(world: World, { own, allBrokers }: DroppedSettings): Promise<void> {
  const bytes = encodeUtf8(`${JSON.stringify({ version: 0, own, allBrokers })}\n`)
  return promised<void>(world.promises, (done) =>
    replaceFile(world.disk, '', DROPPED_SETTINGS, bytes, (error) => done(error, undefined)),
  )
}

/** Removes the file durably, so that it cannot drop a value that is set later. @throws {DiskError} */
export function removeDroppedSettings(world: World): Promise<void> {
  world.disk.remove(DROPPED_SETTINGS)
  return syncDirectory(world, '')
}
