/** `partition.metadata` holds a partition directory's topic id, which distinguishes topics with the same name. */

import { encodeUtf8 } from '../../../protocol/utf8.ts'
import { parseUuid, type Uuid } from '../../../protocol/uuid.ts'
import type { DiskFile } from '../../../world/disk.ts'
import type { World } from '../../../world/world.ts'
import { decodeText } from '../checkpoint-text.ts'
import { asDiskError, joinPath, readWhole, syncNamed, writeFile } from '../files.ts'

const FILE = 'partition.metadata'

/**
 * Reads the topic id. Returns undefined if the file is missing or malformed. If only one byte differs from the file of the `expected`
 * id, that byte is damaged, because ids are random.
 */
export async function readTopicId(world: World, directory: string, expected?: Uuid): Promise<Uuid | undefined> {
  const bytes = await readWhole(world, joinPath(directory, FILE))
  const right = expected === undefined ? undefined : encodeTopicId(expected)
  if (
    bytes !== undefined &&
    bytes.length === right?.length &&
    bytes.filter((byte, at) => byte !== right[at]).length === 1
  )
    return expected
  const text = bytes === undefined ? undefined : decodeText(bytes)
  const match = text === undefined ? null : /^version: 0\ntopic_id: ([\w-]{22})\n?$/.exec(text)
  return match === null ? undefined : parseUuid(match[1]!)
}

/** Syncs the file, if it exists. */
export async function syncTopicId(world: World, directory: string): Promise<void> {
  try {
    await syncNamed(world, joinPath(directory, FILE))
  } catch (error) {
    if (asDiskError(error).code !== 'NOT_FOUND') throw error
  }
}

/** Writes the file to the page cache and returns it open, for the first flush to sync and close. @throws {DiskError} */
export function writeTopicId(world: World, directory: string, topicId: Uuid): DiskFile {
  return writeFile(world.disk, joinPath(directory, FILE), encodeTopicId(topicId))
}

function encodeTopicId(topicId: Uuid): Uint8Array {
  return encodeUtf8(`version: 0\ntopic_id: ${topicId}\n`)
}
