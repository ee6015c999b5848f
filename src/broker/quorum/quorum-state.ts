/**
 * The file `quorum-state`: this node's epoch, vote and known leader, which must survive any crash. It is one line of
 * JSON, with data_version 0 for static voters and 1 for dynamic ones. It is replaced atomically and durably before the node
 * acts on the new state. samsa adds a checksum of the election, which Kafka ignores. Raft §5.2, KIP-595, KIP-853.
 */

import { METADATA_PARTITION } from '../../protocol/constants.ts'
import { encodeUtf8 } from '../../protocol/utf8.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import { ZERO_UUID } from '../../protocol/uuid.ts'
import { jsonIn } from '../../world/caught.ts'
import type { DiskError } from '../../world/disk.ts'
import type { World } from '../../world/world.ts'
import { decodeText } from '../log/checkpoint-text.ts'
import { DirectoryError } from '../log/directory/meta-properties.ts'
import { joinPath, readWhole, replaceFile } from '../log/files.ts'
import { laterQuorumAdvice } from './kraft-version.ts'
import type { ElectionState } from './raft/raft-state.ts'
import type { Electorate } from './raft/raft-surroundings.ts'

const FILE = 'quorum-state'

/**
 * Reads the state. Returns undefined if this node has never joined a quorum.
 * @throws {DirectoryError} if the file is unreadable or has a later format.
 */
export async function readQuorumState(world: World): Promise<ElectionState | undefined> {
  const bytes = await readWhole(world, joinPath(METADATA_PARTITION, FILE))
  if (bytes === undefined) return undefined
  const fields = parse(decodeText(bytes) ?? '')
  const version = fields?.['data_version']
  if (isId(version, 2)) {
    throw new DirectoryError(laterQuorumAdvice(`${METADATA_PARTITION}/${FILE} has the unknown data_version ${version}`))
  }
  const epoch = fields?.['leaderEpoch']
  const leaderId = fields?.['leaderId']
  const votedId = fields?.['votedId']
  if (!isId(epoch, 0) || !isId(leaderId, -1) || !isId(votedId ?? -1, -1)) throw unreadable()
  const directoryId =
    typeof fields?.['votedDirectoryId'] === 'string' ? (fields['votedDirectoryId'] as Uuid) : ZERO_UUID
  const voted = (votedId ?? -1) as number
  const election = { epoch, leaderId, votedFor: voted < 0 ? undefined : { id: voted, directoryId } }
  if ((fields?.['crc32c'] ?? checksumOf(world, election)) !== checksumOf(world, election)) throw unreadable()
  return election
}

function unreadable(): DirectoryError {
  return new DirectoryError(
    `${METADATA_PARTITION}/${FILE} cannot be read; without it this voter could vote twice in one epoch; see "Damaged metadata" in docs/running/recovery.md`,
  )
}

function checksumOf({ codecs }: World, { epoch, leaderId, votedFor }: ElectionState): number {
  const bytes = encodeUtf8(`${epoch} ${leaderId} ${votedFor?.id ?? -1}`)
  return codecs.crc32c(bytes, 0, bytes.length)
}

/** Replaces the state and calls `done` once it is durable. */
export function writeQuorumState(
  world: World,
  clusterId: string,
  { voters, directories }: Electorate,
  { epoch, leaderId, votedFor }: ElectionState,
  done: (error: DiskError | undefined) => void,
): void {
  const election = { leaderId, leaderEpoch: epoch, votedId: votedFor?.id ?? -1 }
  const crc32c = checksumOf(world, { epoch, leaderId, votedFor })
  const currentVoters = voters.map((voterId) => ({ voterId }))
  const state =
    directories === undefined
      ? { clusterId, ...election, appliedOffset: 0, currentVoters, data_version: 0 }
      : { ...election, votedDirectoryId: votedFor?.directoryId ?? ZERO_UUID, data_version: 1 }
  replaceFile(world.disk, METADATA_PARTITION, FILE, encodeUtf8(JSON.stringify({ ...state, crc32c })), done)
}

function parse(text: string): Readonly<Record<string, unknown>> | undefined {
  const value = jsonIn(text)
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : undefined
}

function isId(value: unknown, min: number): value is number {
  return typeof value === 'number' && Number.isInteger(value) && value >= min && value <= 0x7fff_ffff
}
