/**
 * Checks whether `samsa up` could use a directory: write permission, the node it belongs to, use by another process,
 * and free space. A formatted directory is locked briefly, but nothing is written.
 */

import { accessSync, constants, existsSync, statfsSync, statSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { takeDirectory } from '../../broker/log/directory/directory-lock.ts'
import {
  DirectoryError,
  type MetaProperties,
  readMetaProperties,
  refuseForeignFiles,
} from '../../broker/log/directory/meta-properties.ts'
import { levelProblem, METADATA_VERSION, RELEASES, SUPPORTED_FEATURES } from '../../broker/metadata/features.ts'
import { readQuorumState } from '../../broker/quorum/quorum-state.ts'
import { systemCodeOf } from '../../real/system-errors.ts'
import { createRealWorld, type RealWorld } from '../../real/world.ts'
import { DiskError } from '../../world/disk.ts'
import { messageOf } from '../../world/message-of.ts'
import { metadataVersionOf } from './directory-level.ts'
import type { Finding } from './finding.ts'

const check = 'directory'
const another = 'choose another with --dir'

/** Reports which node the directory belongs to, or why it cannot be used. */
export async function checkDirectory(dir: string): Promise<Finding> {
  const path = resolve(dir)
  const isThere = existsSync(path)
  const place = isThere ? path : nearest(path)
  if (!statSync(place).isDirectory()) {
    return { check, result: 'wrong', message: `${place} is a file`, next: another }
  }
  const refusal = writingRefused(place)
  if (refusal !== undefined) {
    return { check, result: 'wrong', message: `${place} cannot be written: ${refusal}`, next: another }
  }
  if (!isThere) return { check, result: 'ok', message: `${path} does not exist yet; samsa up creates it` }
  let world: RealWorld | undefined
  try {
    world = createRealWorld({ directory: path, onHalt: () => undefined })
    return await ownerOf(world, path)
  } catch (error) {
    if (!(error instanceof DirectoryError || error instanceof DiskError)) throw error
    // The message of a `DirectoryError` already includes advice.
    const advice = error instanceof DiskError ? { next: another } : {}
    return { check, result: 'wrong', message: `${path}: ${messageOf(error)}`, ...advice }
  } finally {
    world?.close()
  }
}

/** @throws {DirectoryError} if it is not a Kafka data directory. */
async function ownerOf(world: RealWorld, path: string): Promise<Finding> {
  const found = await readMetaProperties(world)
  if (found === undefined) {
    refuseForeignFiles(world)
    return { check, result: 'ok', message: `${path} is empty; samsa up formats it` }
  }
  if (await isInUse(world, path)) {
    const message = `${path} is in use by another process, as node ${found.nodeId} of cluster ${found.clusterId}`
    return { check, result: 'wrong', message, next: `stop that process, or ${another}` }
  }
  // Throws if the file is damaged or has a later format.
  await readQuorumState(world)
  return formattedFor(found, metadataVersionOf(path), path)
}

async function isInUse(world: RealWorld, path: string): Promise<boolean> {
  // Without a lock file the directory is not in use, and locking it would create the file.
  if (!existsSync(join(path, '.lock'))) return false
  try {
    const lock = await takeDirectory(world)
    lock?.release()
    return false
  } catch (error) {
    if (error instanceof DirectoryError) return true
    throw error
  }
}

function formattedFor({ nodeId, clusterId }: MetaProperties, level: number | undefined, path: string): Finding {
  const owner = `${path} is formatted for node ${nodeId} of cluster ${clusterId}`
  if (level === undefined) return { check, result: 'ok', message: owner }
  const message = `${owner}, with metadata.version ${level}`
  const problem = levelProblem(SUPPORTED_FEATURES, METADATA_VERSION, level)
  if (problem !== undefined) {
    return {
      check,
      result: 'wrong',
      message: `${owner}: ${problem}`,
      next: `use the Kafka that wrote it, or ${another}`,
    }
  }
  const release = [...RELEASES].find(([, known]) => known === level)?.[0]
  const whole = `${message} (Kafka ${release})`
  if (nodeId === 1) return { check, result: 'ok', message: whole }
  return { check, result: 'ok', message: whole, next: `start it with --node-id ${nodeId}` }
}

/** A full disk rejects appends, and a broker in use soon writes this much. */
const FREE_BYTES_MIN = 100e6
/** The default size of one log segment (`log.segment.bytes`). */
const SEGMENT_BYTES = 2 ** 30

/** Checks the free space on the directory's disk. */
export function checkSpace(dir: string): Finding {
  const path = nearest(resolve(dir))
  const { bavail, bsize } = statfsSync(path)
  return spaceFinding(bavail * bsize)
}

/** The finding for this many free bytes. */
export function spaceFinding(bytes: number): Finding {
  const message = `${bytes < 1e9 ? `${Math.floor(bytes / 1e6)} MB` : `${(bytes / 1e9).toFixed(1)} GB`} are free`
  if (bytes >= SEGMENT_BYTES) return { check: 'disk', result: 'ok', message }
  const next = 'free some space, or choose a directory on another disk with --dir; a full disk rejects all writes'
  return { check: 'disk', result: bytes < FREE_BYTES_MIN ? 'wrong' : 'note', message, next }
}

/** The path if it exists, or else its nearest existing ancestor. */
function nearest(path: string): string {
  return existsSync(path) ? path : nearest(dirname(path))
}

function writingRefused(path: string): string | undefined {
  try {
    accessSync(path, constants.W_OK | constants.X_OK)
    return undefined
  } catch (error) {
    const code = systemCodeOf(error)
    if (code === 'EROFS') return 'the file system is read-only'
    return code === 'EACCES' ? 'this user has no write permission' : messageOf(error)
  }
}
