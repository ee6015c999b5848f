/**
 * `meta.properties`, which identifies a directory's cluster and node. It is a Java properties file with `version`,
 * `cluster.id`, `node.id` and `directory.id`. Formatting writes it, and every start checks it.
 */

import { encodeUtf8 } from '../../../protocol/utf8.ts'
import { parseUuid, type Uuid, ZERO_UUID } from '../../../protocol/uuid.ts'
import { promised } from '../../../world/promises.ts'
import type { World } from '../../../world/world.ts'
import { decodeText } from '../checkpoint-text.ts'
import { readWhole, replaceFile } from '../files.ts'
import { JOINING_MARKER, META_PROPERTIES, SYNC_FILE } from './file-names.ts'
import { newUuid } from './uuids.ts'

/** What operating systems put into a new folder or volume. */
const SYSTEM_FILE =
  /^(lost\+found|\.DS_Store|\._.+|\.fseventsd|\.Spotlight-V100|\.Trashes|desktop\.ini|Thumbs\.db|System Volume Information|\$RECYCLE\.BIN)$/i

export interface MetaProperties {
  readonly clusterId: string
  readonly nodeId: number
  /** The zero id if the directory has none. */
  readonly directoryId: Uuid
}

/** The directory cannot be used. The message says what to do. */
export class DirectoryError extends Error {
  override readonly name = 'DirectoryError'
}

/** The node and cluster to which a directory must belong. */
export interface Belonging {
  readonly nodeId: number
  /** If absent, any cluster id is accepted. */
  readonly clusterId?: string
  /** Whether an empty directory may start a new cluster if no cluster id is given. Default: true. */
  readonly mayFound?: boolean
}

/** The properties of the directory. An empty directory is formatted, after `beforeFormat`. @throws {DirectoryError} */
export async function openMetaProperties(
  world: World,
  belonging: Belonging,
  beforeFormat?: (properties: MetaProperties) => Promise<void>,
): Promise<MetaProperties> {
  const { nodeId, clusterId, mayFound = true } = belonging
  const found = await readMetaProperties(world)
  if (found !== undefined) {
    checkBelonging(found, belonging)
    if (found.directoryId !== ZERO_UUID) return found
    // A broker cannot register without a directory id. Kafka also adds one to a directory that has none (KIP-858).
    return renewDirectoryId(world, found)
  }
  refuseForeignFiles(world)
  if (clusterId === undefined && !mayFound) {
    throw new DirectoryError('the directory is empty, and no cluster id is set: give every node the same cluster id')
  }
  const properties = { clusterId: clusterId ?? newUuid(world.random), nodeId, directoryId: newUuid(world.random) }
  await beforeFormat?.(properties)
  await writeMetaProperties(world, properties)
  return properties
}

/** Gives the directory a new id, durably. @throws {DiskError} */
export async function renewDirectoryId(world: World, properties: MetaProperties): Promise<MetaProperties> {
  const renewed = { ...properties, directoryId: newUuid(world.random) }
  await writeMetaProperties(world, renewed)
  return renewed
}

/**
 * Reads the properties, or returns undefined if the directory is not formatted. @throws {DirectoryError} if they are
 * invalid.
 */
export async function readMetaProperties(world: World): Promise<MetaProperties | undefined> {
  const bytes = await readWhole(world, META_PROPERTIES)
  if (bytes === undefined) return undefined
  const properties = parseMetaProperties(bytes)
  if (typeof properties === 'string')
    throw new DirectoryError(
      `${META_PROPERTIES} ${properties}; if this is a Kafka log directory, see "Damaged metadata" in docs/running/recovery.md`,
    )
  return properties
}

/** @throws {DirectoryError} if the directory belongs to another node or cluster. */
export function checkBelonging(properties: MetaProperties, { nodeId, clusterId }: Belonging): void {
  if (properties.nodeId !== nodeId) {
    throw new DirectoryError(
      `the directory belongs to node ${properties.nodeId}, not to node ${nodeId}; set node.id=${properties.nodeId} or use another directory`,
    )
  }
  if (clusterId !== undefined && properties.clusterId !== clusterId) {
    throw new DirectoryError(
      `the directory belongs to cluster ${properties.clusterId}, not to ${clusterId}; use another directory, or the cluster it belongs to`,
    )
  }
}

/** Parses the properties, or returns a description of the problem. */
export function parseMetaProperties(bytes: Uint8Array): MetaProperties | string {
  const text = decodeText(bytes)
  if (text === undefined) return 'is not text'
  const values = new Map<string, string>()
  for (const line of text.split(/\r?\n/)) {
    const match = /^\s*([^#!\s=:][^=:\s]*)\s*[=:]\s*(.*?)\s*$/.exec(line)
    if (match !== null) values.set(match[1]!, match[2]!)
  }
  if (values.get('version') !== '1')
    return `has version ${values.get('version') ?? '(none)'}, but only version 1 is supported`
  const clusterId = values.get('cluster.id')
  const nodeId = values.get('node.id')
  const directoryId = values.get('directory.id')
  if (!clusterId) return 'has no cluster.id'
  if (nodeId === undefined || !/^\d{1,9}$/.test(nodeId)) return 'has no valid node.id'
  return { clusterId, nodeId: Number(nodeId), directoryId: parseUuid(directoryId ?? '') ?? ZERO_UUID }
}

export function encodeMetaProperties(properties: MetaProperties): Uint8Array {
  const { clusterId, nodeId, directoryId } = properties
  return encodeUtf8(`#\nversion=1\ncluster.id=${clusterId}\nnode.id=${nodeId}\ndirectory.id=${directoryId}\n`)
}

/** Writes the properties durably: from now on the directory counts as formatted. @throws {DiskError} */
export async function writeMetaProperties(world: World, properties: MetaProperties): Promise<void> {
  await promised<void>(world.promises, (done) =>
    replaceFile(world.disk, '', META_PROPERTIES, encodeMetaProperties(properties), (error) => done(error, undefined)),
  )
}

/** @throws {DirectoryError} if the directory has files other than those of an interrupted formatting. */
export function refuseForeignFiles(world: World, known: readonly string[] = []): void {
  const expected = ['.lock', SYNC_FILE, JOINING_MARKER, `${META_PROPERTIES}.tmp`, ...known]
  const strangers = world.disk.list('').filter(({ name }) => !expected.includes(name) && !SYSTEM_FILE.test(name))
  if (strangers.length === 0) return
  throw new DirectoryError(
    `the directory has no ${META_PROPERTIES} and is not empty (${strangers[0]!.name}); use an empty directory, or one that Kafka formatted`,
  )
}
