/**
 * The differences that are accepted, each with its reason. Only one that ends its sequence may concern an error code.
 * The reason must say why no client can stumble over it.
 */

import { errorCode } from '../../src/protocol/errors.ts'
import { BROKER_IDS } from './cluster/nodes.ts'
import { ABSENT, type Difference } from './compare.ts'
import type { ApiName } from './request.ts'

/** What a difference was found in; `state` is what is read after a sequence. */
export interface Place extends Difference {
  readonly api: ApiName | 'state'
  readonly version: number
  /** The whole sequence, as JSON. */
  readonly sequence: string
  /** Whether an earlier transactional Produce of the same producer was refused, or repeated a sequence number. */
  readonly followsUnappendedWrite: boolean
}

export interface AcceptedDifference {
  readonly name: string
  readonly reason: string
  readonly covers: (place: Place) => boolean
  /** The brokers' states differ afterwards, so nothing more is compared. */
  readonly endsSequence?: true
}

export const acceptedDifferences: readonly AcceptedDifference[] = [
  {
    name: 'the sequence number after a batch that was not appended',
    reason:
      'Kafka keeps the verification of a refused or duplicate batch, even across epochs, and checks the next batch against it. samsa checks against the log.',
    endsSequence: true,
    covers: ({ api, path, samsa, apache, followsUnappendedWrite }) =>
      api === 'produce' &&
      followsUnappendedWrite &&
      path.endsWith('.errorCode') &&
      [samsa, apache].includes(errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER) &&
      // The transaction's state is checked after the sequence number.
      ([samsa, apache].includes(errorCode.NONE) || samsa === errorCode.INVALID_TXN_STATE),
  },
  {
    name: 'a new group whose offsets were all too large',
    reason:
      'Kafka keeps an empty group in memory until its next failover, and can delete it. samsa has only groups that are in the log.',
    endsSequence: true,
    covers: ({ api, path, samsa, apache, sequence }) =>
      (api === 'deleteGroups' || api === 'offsetDelete') &&
      path.endsWith('errorCode') &&
      samsa === errorCode.GROUP_ID_NOT_FOUND &&
      apache === errorCode.NONE &&
      /"committedMetadata":"[^"]{4097}/.test(sequence),
  },
  {
    name: 'the last stable offset after a deletion inside a batch',
    reason:
      'Kafka names the start of the batch, which is below the log start offset; samsa names the log start offset.',
    covers: ({ path, samsa, apache, sequence }) =>
      // Transactional batches have at most two records.
      path.endsWith('.lastStableOffset') && samsa === Number(apache) + 1 && sequence.includes('"deleteRecords"'),
  },
  {
    name: 'a fenced producer after a transaction of the old protocol',
    reason:
      'Kafka takes an EndTxn with the previous epoch for a retry even if the last transaction kept its epoch, and so gives a fenced producer the epoch of its successor. samsa fences it.',
    endsSequence: true,
    covers: ({ api, version, path, samsa, sequence }) =>
      api === 'endTxn' &&
      version >= 5 &&
      path.endsWith('errorCode') &&
      samsa === errorCode.PRODUCER_FENCED &&
      /"api":"endTxn","version":[0-4]\b/.test(sequence),
  },
  {
    name: 'settings of an unknown type of resource, sent to a controller',
    reason:
      "Both refuse them, and no client sends them. samsa's controllers use the code that the brokers of both use.",
    endsSequence: true,
    covers: ({ api, samsa, apache }) =>
      /alterConfigs/i.test(api) && samsa === errorCode.INVALID_REQUEST && apache === errorCode.UNSUPPORTED_VERSION,
  },
  {
    name: 'words of errors',
    reason: 'Texts are for people; programs go by codes. Where one says nothing the other says nothing.',
    covers: ({ path, samsa, apache }) =>
      /(^|\.)errorMessage$/.test(path) && typeof samsa === 'string' && typeof apache === 'string',
  },
  {
    name: 'the permission that is missing',
    reason: 'Beside the same code, samsa names the permission where Kafka has no text.',
    covers: ({ path, samsa, apache }) =>
      path.endsWith('errorMessage') && apache === null && String(samsa).startsWith('The request needs the'),
  },
  {
    name: 'what is said of a batch that is refused',
    reason: 'A text or none, beside the same code: Kafka has one for some of the wrong batches, samsa for others.',
    covers: ({ api, path, samsa, apache }) =>
      api === 'produce' && /\.(errorMessage|batchIndexErrorMessage)$/.test(path) && isText(samsa) && isText(apache),
  },
  {
    name: 'the bytes of what a broker compressed itself',
    reason: 'Another compressor writes other bytes; what they decompress to is compared, and is equal.',
    covers: ({ path, sequence }) => path.endsWith('].kept') && sequence.includes('"compression.type"'),
  },
  {
    name: 'the path of the log directory',
    reason: "samsa's disk is in memory here, so it has no such setting.",
    covers: ({ path }) => path.includes('configs[log.dirs].'),
  },
  {
    name: 'APIs that are not served',
    reason: 'ApiVersions tells which there are, and that is what clients go by.',
    covers: ({ api, path, samsa }) => api === 'apiVersions' && samsa === ABSENT && /apiKeys\[\d+\]$/.test(path),
  },
  {
    name: 'features that are not served',
    reason: 'ApiVersions tells which there are, and that is what clients go by.',
    covers: ({ api, path, samsa }) =>
      api === 'apiVersions' && samsa === ABSENT && /^answer\.(supported|finalized)Features\[[^\]]*\]$/.test(path),
  },
  {
    name: 'dead-letter queues of share groups',
    reason: 'samsa does not serve level 2 of share.version, and ApiVersions says so.',
    covers: ({ path, samsa, apache }) => path.includes('Features[share.version].') && samsa === 1 && apache === 2,
  },
  {
    name: 'levels of metadata.version that are not served',
    reason: 'samsa has none of Kafka 3; ApiVersions tells the range.',
    covers: ({ api, path }) =>
      api === 'apiVersions' && /^answer\.supportedFeatures\[metadata\.version\]\.minVersion$/.test(path),
  },
  {
    name: 'defaults of what a node is',
    reason: 'Kafka does not start without them; samsa does, as a node alone.',
    covers: ({ path, apache }) => /configs\[(node\.id|process\.roles)\]\.synonyms\[/.test(path) && apache === ABSENT,
  },
  {
    name: 'the addresses of the quorum',
    reason: 'A node alone needs no address of a controller to be started.',
    covers: ({ api, path, samsa }) =>
      path.includes('configs[controller.quorum.voters]') ||
      (api === 'describeQuorum' && /^answer\.nodes\[/.test(path) && samsa === ABSENT),
  },
  {
    name: 'the broker that stands for the controller',
    reason:
      'Every broker forwards requests to the controller. Kafka names one at random, and samsa the one that responds.',
    covers: ({ path, samsa, apache }) =>
      path === 'answer.controllerId' && [samsa, apache].every((id) => BROKER_IDS.includes(Number(id))),
  },
  {
    name: 'the ports of listeners',
    reason: 'Two brokers on one machine cannot have the same.',
    covers: ({ path, samsa, apache }) =>
      /configs\[(advertised\.)?listeners\]/.test(path) && withoutPorts(samsa) === withoutPorts(apache),
  },
  {
    name: 'the default of listeners',
    reason: 'Without the setting samsa listens where the program that starts it says, which is no default to tell.',
    covers: ({ path, samsa }) => path.endsWith('configs[listeners].synonyms[listeners#1]') && samsa === ABSENT,
  },
  {
    name: 'how far the metadata log is',
    reason: 'Each has its own, in which other records stand.',
    covers: ({ api, path }) => api === 'describeQuorum' && /\.(leaderEpoch|highWatermark|logEndOffset)$/.test(path),
  },
  {
    name: 'the largest timestamp of what is deleted',
    reason:
      'Kafka may name a record (-3) below the start of the log, which nobody can read any more; samsa one that is there.',
    covers: ({ api, path, samsa, apache, sequence }) =>
      api === 'listOffsets' &&
      (path.endsWith('.offset')
        ? samsa === -1 || Number(apache) < Number(samsa)
        : /\.(timestamp|leaderEpoch)$/.test(path)) &&
      sequence.includes('"timestamp":-3') &&
      sequence.includes('"deleteRecords"'),
  },
  {
    name: 'descriptions of settings',
    reason: 'They are worded differently, for people.',
    covers: ({ path, samsa, apache }) => /\]\.documentation$/.test(path) && isText(samsa) && isText(apache),
  },
]

function isText(value: unknown): boolean {
  return value === null || typeof value === 'string'
}

function withoutPorts(value: unknown): string {
  return JSON.stringify(value).replace(/:\d+/g, ':PORT')
}
