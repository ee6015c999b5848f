/** The voters of a quorum at one point of its log, and the control records that store them. KIP-853. */

import type { QuorumControlRecord, QuorumControlRecordInput } from '../../../protocol/quorum-control-records.ts'
import type { NodeListener } from '../../config/node-listeners.ts'
import type { Electorate } from '../raft/raft-surroundings.ts'

/** A voter of a dynamic quorum, as it is stored. */
export type Voter = Extract<QuorumControlRecord, { type: 'KRAFT_VOTERS' }>['voters'][number]

export interface VoterSet extends Electorate {
  /** The offset of its record, or the last one that its snapshot covers. −1 if it comes from the settings or from formatting. */
  readonly offset: number
  /** Empty if the voters are static or unknown. */
  readonly members: readonly Voter[]
}

export function dynamicVoterSet(members: readonly Voter[], offset: number): VoterSet {
  const directories = new Map(members.map(({ voterId, voterDirectoryId }) => [voterId, voterDirectoryId]))
  return { voters: [...directories.keys()].sort((a, b) => a - b), directories, offset, members }
}

/** The level of `kraft.version` that goes with a voter set. */
export function kraftVersionOf({ members }: VoterSet): number {
  return members.length > 0 ? 1 : 0
}

/** The records of the first voter set in a log or a snapshot. A static quorum has none. */
export function firstVoterRecords(voters: readonly Voter[]): readonly QuorumControlRecordInput[] {
  return voters.length === 0
    ? []
    : [
        { type: 'KRAFT_VERSION', kRaftVersion: 1 },
        { type: 'KRAFT_VOTERS', voters },
      ]
}

/** The advertised addresses of a controller's listeners. */
export function endpointsOf(listeners: readonly NodeListener[]): Voter['endpoints'] {
  return listeners.flatMap(({ name, advertised }) => (advertised === undefined ? [] : [{ name, ...advertised }]))
}

/** Whether two entries for a voter have the same endpoints, in any order, and support the same levels. */
export function isUnchanged(one: Voter, other: Voter): boolean {
  const fingerprint = ({ endpoints, kRaftVersionFeature: levels }: Voter): string => {
    const addresses = endpoints.map(({ name, host, port }) => `${name}://${host}:${port}`).sort()
    return [levels.minSupportedVersion, levels.maxSupportedVersion, ...addresses].join()
  }
  return fingerprint(one) === fingerprint(other)
}
