import { META_PROPERTIES } from '../../../broker/log/directory/file-names.ts'
import { decodeUtf8 } from '../../../protocol/utf8.ts'
import { partitionsOn } from '../../facts/log-files.ts'
import { innerCheck } from '../invariant.ts'

export const directoryIdentity = innerCheck<{ ids?: string | undefined }>('S20 the directory keeps its ids', {
  statement: 'The cluster, node and directory ids in meta.properties never change once the node has been ready.',
  source: 'KIP-853; KIP-858',
  scope: 'node',
  initial: () => ({}),
  on: {
    BrokerReady(first, fact, model) {
      const node = model.node(fact.node)
      // The file has no checksum, so the broker cannot notice a flipped bit in an id.
      if (node.damage.affects('')) return undefined
      const ids = node.disk().decoded('', META_PROPERTIES, idsIn)
      first.ids ??= ids
      if (first.ids === undefined) return undefined
      return ids === first.ids || `${META_PROPERTIES} had ${first.ids}, and now has ${ids || 'no ids'}`
    },
  },
})

function idsIn(bytes: Uint8Array): string {
  const lines = decodeUtf8(bytes, 0, bytes.length)?.match(/^\w+\.id=.*/gm) ?? []
  return lines.toSorted().join(', ')
}

export const logsHaveOwnDirectories = innerCheck('S20 a log has its own directory', {
  statement: 'Each log is in a directory with exactly its name, even on a disk that ignores case.',
  source: "Kafka's log directory layout",
  scope: 'node',
  on: {
    ReplicaConfigured(_, { node, partition }, model) {
      const names = partitionsOn(model.node(node).disk())
      if (names.includes(partition)) return true
      const other = names.find((name) => name.toLowerCase() === partition.toLowerCase())
      return other && `${partition} uses the directory of ${other}`
    },
  },
})
