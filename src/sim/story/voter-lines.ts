/** Describes the changes of a dynamic quorum's voters, and which voters a node counts. */

import { METADATA_PARTITION } from '../../protocol/constants.ts'
import type { FactOf } from '../model/facts.ts'
import { listed } from '../model/metadata/node-lists.ts'
import type { Model } from '../model/model.ts'
import { isStatic } from '../model/quorum/voter-sets.ts'
import type { Line } from './entry.ts'
import type { Narration } from './narration.ts'

const partition = METADATA_PARTITION

export const voterLines: Narration = {
  VotersAdopted: ({ node, ids, members }, { voterSets, quorum }) => {
    // A leader's change has a line of its own.
    if (!voterSets.isDynamic || quorum.partOf(node)?.role === 'leader') return undefined
    const source = members.length === 0 ? ', as its settings say' : ''
    const what = ids.length === 0 ? 'knows no voters' : `counts the voters ${listed(ids)}${source}`
    return { what, kind: 'routine', partition }
  },
}

/** The line of a leader's batch that changes the voters. */
export function voterChangeLine({ node, replica, batch }: FactOf<'BatchAppended'>, model: Model): Line | undefined {
  const next = replica.isMetadata ? model.voterSets.in(batch) : undefined
  if (next === undefined || replica.endOffset === 0 || !model.quorum.leads(node, batch.header.leaderEpoch))
    return undefined
  const last = model.voterSets.at(node)
  const moved = last.ids.find((id) => next.ports.has(id) && next.ports.get(id) !== last.ports.get(id))
  const change = isStatic(last)
    ? `makes the voters ${listed(next.ids)} dynamic`
    : moved === undefined
      ? `changes the voters from ${listed(last.ids)} to ${listed(next.ids)}`
      : `changes the port of voter ${moved} from ${last.ports.get(moved)} to ${next.ports.get(moved)}`
  const what = `${change} at offset ${next.offset}; its high watermark is ${model.node(node).deliveredEnd}`
  return { what, kind: 'decision', partition, offsets: [next.offset, next.offset + 1] }
}

/** How far each controller has flushed the metadata log, and which of them `node` counts. */
export function flushedEnds(model: Model, node: number): string {
  const { voterSets } = model
  const ends = model.voters.map((id) => `${model.node(id).metadataLog.flushedEnd} at node ${id}`).join(', ')
  return `${voterSets.isDynamic ? `voters: ${listed(voterSets.at(node).ids)}; ` : ''}flushed: ${ends}`
}

/** A clause that says if `node` has another directory than the voter for which `candidate` takes it. */
export function directoryClause({ voterSets, voters }: Model, node: number, candidate: number): string {
  const listedAs =
    voterSets.isDynamic && voters.includes(candidate) ? voterSets.at(candidate).directories.get(node) : undefined
  const own = listedAs && voterSets.directoryOf(node)
  return own === listedAs ? '' : `; the voter has the directory ${listedAs}, but its own is ${own}`
}
