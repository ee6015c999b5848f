import { DYNAMIC_MARKER } from '../../../broker/log/directory/file-names.ts'
import { METADATA_PARTITION } from '../../../protocol/constants.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import type { AtNode } from '../../facts/facts.ts'
import { DefaultMap } from '../../model/default-map.ts'
import type { FactOf } from '../../model/facts.ts'
import type { Model } from '../../model/model.ts'
import { decodeSet, describeVoters, isStatic, membersOf, setOf, type VoterSet } from '../../model/quorum/voter-sets.ts'
import { type Outcome, protocolRule } from '../invariant.ts'
import { checkEquals, firstViolation } from '../responses/codes.ts'
import { atOffset } from './metadata-batches.ts'

interface Adopted {
  /** The voters that the node counts. */
  voters: VoterSet | undefined
  /** The directory with which it last had a role, and whether it has lost its metadata since. */
  directoryId: Uuid | undefined
  hasLostLog: boolean
}

export const voterViews = protocolRule('S6 nodes follow the voters in their logs', {
  statement:
    'A node counts the last voter set in its log, and its snapshots and feature levels have the committed one. It stands for election exactly if it is one of those voters, or does not know that its removal is committed. After losing its log it is another replica.',
  source: 'Raft thesis §4.1, §4.2.2; KIP-853',
  readsFiles: true,
  initial: () =>
    new DefaultMap<number, Adopted>(() => ({ voters: undefined, directoryId: undefined, hasLostLog: false })),
  VotersAdopted(nodes, fact, model) {
    nodes.of(fact.node).voters = { ...setOf(fact.members), ids: fact.ids }
    return checkCounted(nodes, fact, model)
  },
  QuorumHighWatermarkMoved: (nodes, fact, model) =>
    model.voterSets.isDynamic ? checkCounted(nodes, fact, model) : undefined,
  DiskReplaced: (nodes, { node }) => void Object.assign(nodes.of(node), { hasLostLog: true }),
  QuorumRoleChanged(nodes, fact, model) {
    if (!model.voterSets.isDynamic) return undefined
    const { directoryId: former, hasLostLog } = nodes.of(fact.node)
    const directoryId = model.voterSets.directoryOf(fact.node)
    Object.assign(nodes.of(fact.node), { directoryId, hasLostLog: false })
    if (hasLostLog && directoryId === former && model.voters.includes(fact.node))
      return `node ${fact.node} has lost its metadata log, but keeps the directory id ${former}`
    return firstViolation(checkCounted(nodes, fact, model), checkStanding(fact, model))
  },
  ProcessReady(_, { node: id }, model) {
    const node = model.node(id)
    if (isStatic(model.voterSets.first) || !model.voters.includes(id) || node.hasDiskFailed) return undefined
    const isMarked = node.disk().read('', DYNAMIC_MARKER) !== undefined
    return isMarked || `node ${id} has not marked its directory, so it might found a second quorum after losing its log`
  },
  SnapshotWritten(_, { node, endOffset }, model) {
    if (!model.voterSets.isDynamic) return undefined
    const disk = model.node(node).disk()
    const name = disk
      .withExtension(METADATA_PARTITION, 'checkpoint')
      .find((file) => Number.parseInt(file.name, 10) === endOffset)?.name
    if (name === undefined) return undefined
    const committed = model.voterSets.committedBelow(endOffset)
    const stored = describeVoters(decodeSet(disk.read(METADATA_PARTITION, name)!) ?? setOf([]))
    const expected = describeVoters(setOf(membersOf(committed)))
    const what = `the snapshot of node ${node} up to offset ${endOffset} has the voters ${stored} instead of ${expected}`
    return stored === expected || atOffset(endOffset, what)
  },
  ApiVersionsResponse(_, { node, body: { finalizedFeatures, finalizedFeaturesEpoch } }, { voterSets }) {
    if (finalizedFeaturesEpoch < 0) return undefined
    const level = finalizedFeatures.find(({ name }) => name === 'kraft.version')?.maxVersionLevel ?? 0
    const expected = isStatic(voterSets.committedBelow(finalizedFeaturesEpoch + 1)) ? 0 : 1
    return checkEquals(`ApiVersions of node ${node}, as the level of kraft.version,`, level, [expected])
  },
})

/** Only the first voters are formatted with the first set. */
function checkCounted(nodes: DefaultMap<number, Adopted>, { node }: AtNode, { voterSets }: Model): Outcome {
  const { voters } = nodes.of(node)
  if (voters === undefined) return undefined
  const last = voterSets.at(node)
  const isUnknown = last.offset < 0 && !voterSets.presentIn(last).includes(node) && !isStatic(last)
  const counted = describeVoters(voters)
  const expected = isUnknown ? 'none' : describeVoters(last)
  const what = `node ${node} counts the voters ${counted}, but its log has ${expected}`
  return counted === expected || atOffset(last.offset, what)
}

function checkStanding({ node, role, epoch }: FactOf<'QuorumRoleChanged'>, model: Model): Outcome {
  const { voterSets, quorum } = model
  const last = voterSets.at(node)
  const isVoter = voterSets.presentIn(last).includes(node)
  if (role === 'prospective' || role === 'candidate') {
    const isLeaving =
      last.offset >= model.node(node).deliveredEnd &&
      voterSets.presentIn(voterSets.at(node, last.offset)).includes(node)
    const stands = `node ${node} (${voterSets.directoryOf(node)}) stands for election`
    return (
      isVoter || isLeaving || atOffset(last.offset, `${stands}, but its log has the voters ${describeVoters(last)}`)
    )
  }
  const before = quorum.partOf(node)
  // A sole voter leads as soon as its vote is durable, and persists its leadership only before its first record.
  const mayBeUnpersisted = last.ids.length === 1 && quorum.flushedEpochOf(node) < epoch
  // A leader that restarts has lost its own leadership.
  const hasLostLeader =
    before === undefined
      ? quorum.leaderOf(epoch) === node && quorum.voteOf(node)?.epoch === epoch && !mayBeUnpersisted
      : before.epoch === epoch && (before.role === 'follower' || before.role === 'resigned')
  if (role !== 'unattached' || !hasLostLeader) return undefined
  const isLeaving =
    last.offset >= quorum.highWatermark && voterSets.presentIn(voterSets.at(node, last.offset)).includes(node)
  return (
    !(isVoter || isLeaving) ||
    `node ${node} has lost its leader but does not stand for election, although it may be needed`
  )
}
