import { listed } from '../../model/metadata/node-lists.ts'
import type { Model } from '../../model/model.ts'
import { isStatic } from '../../model/quorum/voter-sets.ts'
import { protocolRule } from '../invariant.ts'
import { checkEquals } from '../responses/codes.ts'
import { atOffset, metadataFetchOf } from './metadata-batches.ts'

export const voterChanges = protocolRule('S6 voters change one at a time', {
  statement: 'A leader adds or removes one voter, and only after the previous change is committed.',
  source: 'Raft thesis §4.1; KIP-853',
  BatchAppended(_, { node, replica, batch }, { voterSets, quorum }) {
    const next = replica.isMetadata ? voterSets.in(batch) : undefined
    if (next === undefined || !quorum.leads(node, batch.header.leaderEpoch)) return undefined
    const last = voterSets.at(node)
    const what = `node ${node} changes the voters from ${listed(last.ids)} to ${listed(next.ids)}`
    if (last.offset >= quorum.highWatermark)
      return atOffset(next.offset, `${what}, although the change at offset ${last.offset} is not committed`)
    if (isStatic(last)) return undefined
    const changed = [...last.ids, ...next.ids].filter((id) => last.directories.get(id) !== next.directories.get(id))
    return changed.length <= 1 || atOffset(next.offset, `${what} in one step`)
  },
})

/** A wrong address shows only when that voter is needed for a majority. */
export const voterAddresses = protocolRule('S6 voters are called at their addresses', {
  statement:
    'A controller calls a voter at the address in its own voter set. Only the leader of the current epoch may be known at another. A node that names the leader of a dynamic quorum gives its address.',
  source: 'KIP-853',
  VoterCalled(_, { node, voterId, port }, { voterSets, quorum }) {
    const { ports, offset } = voterSets.at(node)
    const listed = ports.get(voterId)
    if (listed === undefined || quorum.hasLedSince(voterId, quorum.partOf(node)?.epoch ?? 0)) return undefined
    return (
      port === listed ||
      atOffset(offset, `node ${node} calls node ${voterId} at port ${port}, although its voter set has port ${listed}`)
    )
  },
  BeginQuorumEpochRequest(_, { request: { client }, body, isFromClient }, { voterSets }) {
    // The request may have waited for its connection, while the upgrade of the quorum was appended or removed.
    if (isFromClient || isStatic(voterSets.first)) return undefined
    const ports = body.leaderEndpoints.map(({ port }) => port)
    return checkEquals(`BeginQuorumEpoch of node ${client}, as its ports,`, ports, [[voterSets.portOf(client)]])
  },
  VoteResponse: (_, { node, body }, model) => checkNamed(model, node, body.topics[0]?.partitions[0], body),
  BeginQuorumEpochResponse: (_, { node, body }, model) => checkNamed(model, node, body.topics[0]?.partitions[0], body),
  FetchResponse(_, { node, request, body }, model) {
    const partition = body.responses[0]?.partitions[0]
    if (!partition?.errorCode || request.version < ENDPOINTS_SINCE || !metadataFetchOf(request.body)) return undefined
    return checkNamed(model, node, partition.currentLeader, body)
  },
})

/** The first version of Fetch whose response has the leader's address. */
const ENDPOINTS_SINCE = 16

type Endpoints = { readonly nodeEndpoints: readonly { readonly nodeId: number; readonly port: number }[] }

function checkNamed({ voterSets }: Model, node: number, named: { leaderId: number } | undefined, body: Endpoints) {
  const set = voterSets.at(node)
  if (named === undefined || set.offset < 0 || !set.ids.includes(named.leaderId)) return undefined
  const { leaderId } = named
  const port = body.nodeEndpoints.find(({ nodeId }) => nodeId === leaderId)?.port
  const isRight =
    port === voterSets.portOf(leaderId) || (port !== undefined && leaderId !== node && voterSets.hasMoved(leaderId))
  return (
    isRight ||
    `node ${node} names node ${leaderId} as the leader, ${port === undefined ? 'without its address' : `at port ${port}`}`
  )
}
