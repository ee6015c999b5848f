/** Log directory ids: the reserved ones, and the directory that a new replica gets. KIP-858. */

import { FULL_DIRECTORY, type Uuid } from '../../protocol/uuid.ts'
import type { ClusterState } from './cluster-state.ts'

/** Uuid(0, 1): the broker has not reported the replica's directory yet. */
const UNASSIGNED_DIRECTORY = 'AAAAAAAAAAAAAAAAAAAAAQ' as Uuid

/** Uuid(0, 0) to Uuid(0, 99) are reserved. */
export function isReservedDirectory(id: Uuid): boolean {
  return RESERVED.test(id)
}

// The last byte spans two base64 characters: 24 × 4 + 3 = 99.
const RESERVED = /^A{20}[A-Y][AQgw]$/

/** Uuid(0, 0): the directory is unknown because the replica predates KIP-858. */
const MIGRATING_DIRECTORY = 'AAAAAAAAAAAAAAAAAAAAAA' as Uuid

/** Whether the directory is usable according to the broker's registration. A full one still serves its records. */
export function isOnlineDirectory(directory: Uuid, { logDirs }: { readonly logDirs: readonly Uuid[] }): boolean {
  if (directory === UNASSIGNED_DIRECTORY || directory === MIGRATING_DIRECTORY || directory === FULL_DIRECTORY)
    return true
  return !isReservedDirectory(directory) && (logDirs.length === 0 || logDirs.includes(directory))
}

/** The directory of a new replica: the broker's directory if it has exactly one, otherwise unassigned. */
export function directoryOf(state: ClusterState, brokerId: number): Uuid {
  const directories = state.broker(brokerId)?.logDirs ?? []
  return directories.length === 1 ? directories[0]! : UNASSIGNED_DIRECTORY
}
