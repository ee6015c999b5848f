/** Defects of the two text files on which a start depends. */

import { decodeText } from '../../../broker/log/checkpoint-text.ts'
import { META_PROPERTIES } from '../../../broker/log/directory/file-names.ts'
import { encodeUtf8 } from '../../../protocol/utf8.ts'
import { type Defect, inMetadataDirectory } from './backup.ts'

const QUORUM_STATE = inMetadataDirectory('quorum-state')
const UNREADABLE_STATE = ['DirectoryError', 'quorum-state cannot be read']

export const textDefects = {
  'other-node': property('node.id', '77', 'belongs to node 77'),
  'other-cluster': property('cluster.id', 'b3RoZXItY2x1c3Rlci0wMQ', 'belongs to cluster b3RoZXItY2x1c3Rlci0wMQ'),
  'later-properties': property('version', '2', 'has version 2'),
  'no-cluster-id': property('cluster.id', '', 'has no cluster.id'),
  'invalid-node-id': property('node.id', 'one', 'has no valid node.id'),
  'binary-properties': {
    summary: `whose ${META_PROPERTIES} is not text`,
    apply: (backup) => void backup.set(META_PROPERTIES, Uint8Array.of(0xff, 0)),
    refusal: ['DirectoryError', `${META_PROPERTIES} is not text`],
  },
  'no-properties': {
    summary: `without ${META_PROPERTIES}`,
    apply: (backup) => {
      backup.delete(META_PROPERTIES)
      backup.set(QUORUM_STATE, encodeUtf8(state({})))
    },
    refusal: ['DirectoryError', `has no ${META_PROPERTIES}`],
  },
  'torn-quorum-state': quorumState('is not a JSON object', [state({}).slice(0, -1), 'null', ''], UNREADABLE_STATE),
  'invalid-quorum-state': quorumState(
    'has an invalid epoch, leader or vote',
    [{ leaderEpoch: -1 }, { leaderEpoch: 2 ** 31 }, { leaderId: -2 }, { leaderId: '1' }, { votedId: 0.5 }].map(state),
    UNREADABLE_STATE,
  ),
  'dynamic-quorum-state': quorumState(
    'has a later format',
    [state({ data_version: 2 })],
    ['DirectoryError', 'data_version 2'],
  ),
  'early-quorum-state': quorumState('is older than its log', [{}, { votedId: undefined }].map(state)),
} satisfies Readonly<Record<string, Defect>>

function property(name: string, value: string, problem: string): Defect {
  return {
    summary: `whose ${META_PROPERTIES} has ${name}=${value}`,
    apply: (backup) => {
      const lines = (decodeText(backup.get(META_PROPERTIES)!) ?? '').split('\n')
      const changed = lines.map((line) => (line.startsWith(`${name}=`) ? `${name}=${value}` : line))
      backup.set(META_PROPERTIES, encodeUtf8(changed.join('\n')))
    },
    refusal: ['DirectoryError', problem],
  }
}

function quorumState(summary: string, texts: readonly string[], refusal?: readonly string[]): Defect {
  return {
    summary: `whose quorum-state ${summary}`,
    apply: (backup, at) => void backup.set(QUORUM_STATE, encodeUtf8(texts[at % texts.length]!)),
    ...(refusal === undefined ? {} : { refusal }),
  }
}

function state(fields: object): string {
  return JSON.stringify({ leaderId: -1, leaderEpoch: 0, votedId: -1, data_version: 0, ...fields })
}
