/** Three voters whose quorum events a test scripts by hand, observed by the invariants that check the committed metadata. */

import type { QuorumRole } from '../../../../src/broker/observe/events.ts'
import { crc32c } from '../../../../src/compression/crc32c.ts'
import { METADATA, ObservedCluster } from '../../../../src/properties/fixtures/observed-cluster.ts'
import type { Api } from '../../../../src/protocol/apis.ts'
import { encodeMetadataRecord, type MetadataRecordInput } from '../../../../src/protocol/metadata-records/table.ts'
import { encodeBatch } from '../../../../src/protocol/record-batch-encode.ts'
import type { AnyInvariant } from '../../../../src/sim/invariants/invariant.ts'
import {
  eligibleLeaders,
  isrsGrowAsAsked,
  uncleanStopsExclude,
} from '../../../../src/sim/invariants/metadata/candidates.ts'
import {
  answeredIsCommitted,
  openTransactions,
  topicsAreUnique,
} from '../../../../src/sim/invariants/metadata/changes.ts'
import {
  metadataConverges,
  metadataMatching,
  shownAsCommitted,
} from '../../../../src/sim/invariants/metadata/images.ts'
import {
  earlierIncarnationsAreRefused,
  registrationAnswers,
} from '../../../../src/sim/invariants/metadata/registrations.ts'
import { committedByMajority, leaderCompleteness } from '../../../../src/sim/invariants/quorum/commits.ts'
import { electionSafety, monotoneQuorumEpochs } from '../../../../src/sim/invariants/quorum/elections.ts'
import { quorumHasLeader } from '../../../../src/sim/invariants/quorum/failovers.ts'
import { logMatching } from '../../../../src/sim/invariants/quorum/log-matching.ts'
import { snapshots } from '../../../../src/sim/invariants/quorum/snapshots.ts'

/** Without records, the batch has one NoOpRecord. */
export interface ScriptedBatch {
  readonly at: number
  readonly epoch: number
  readonly records?: readonly MetadataRecordInput[]
}

/** The invariants about where batches come from are left out, because most tests append without an election or a fetch. */
const usual: readonly AnyInvariant[] = [
  logMatching,
  committedByMajority,
  electionSafety,
  leaderCompleteness,
  monotoneQuorumEpochs,
  snapshots,
  quorumHasLeader,
  metadataMatching,
  answeredIsCommitted,
  shownAsCommitted,
  openTransactions,
  earlierIncarnationsAreRefused,
  registrationAnswers,
  eligibleLeaders,
  isrsGrowAsAsked,
  topicsAreUnique,
  uncleanStopsExclude,
  metadataConverges,
]

export class QuorumScript extends ObservedCluster {
  constructor(invariants = usual, settings: Readonly<Record<string, string>> = {}) {
    super({ invariants, nodes: [1, 2, 3], settings })
  }

  /** The violations, each with only the code of its invariant: `S6: …`. */
  get found(): readonly string[] {
    return this.violations.map((violation) => violation.replace(/ .*?: /, ': '))
  }

  /** The violations without the names of their invariants. */
  get messages(): readonly string[] {
    return this.violations.map((violation) => violation.replace(/^.*?: /, ''))
  }

  role(node: number, role: QuorumRole, epoch: number, leaderId = role === 'leader' ? node : -1): void {
    this.trace(node, { type: 'QuorumRoleChanged', role, epoch, leaderId })
  }

  restart(node: number): void {
    this.trace(node, { type: 'BrokerStarting', clean: false })
  }

  append(node: number, batch: ScriptedBatch): void {
    this.appendBatch(node, METADATA, encoded(batch))
  }

  /** A restart finds a batch whose append was interrupted by a crash. */
  load(node: number, batch: ScriptedBatch): void {
    this.restart(node)
    this.filesOf(node).set(`${METADATA}/${String(batch.at).padStart(20, '0')}.log`, encoded(batch))
    const range = { startOffset: 0, endOffset: endOf(batch) }
    this.trace(node, { type: 'LogLoaded', partition: METADATA, ...range, recovered: true, truncatedBytes: 0 })
  }

  flush(node: number, endOffset: number): void {
    this.trace(node, { type: 'LogFlushed', partition: METADATA, endOffset })
  }

  truncate(node: number, endOffset: number): void {
    this.trace(node, { type: 'LogTruncated', partition: METADATA, endOffset })
  }

  storeSnapshot(node: number, endOffset: number): void {
    this.filesOf(node).set(
      `${METADATA}/${String(endOffset).padStart(20, '0')}-0000000001.checkpoint`,
      new Uint8Array(0),
    )
  }

  /** The node's metadata log restarts at the end of a snapshot. */
  begin(node: number, offset: number): void {
    this.storeSnapshot(node, offset)
    this.trace(node, { type: 'LogBegunAnew', partition: METADATA, offset })
  }

  commit(node: number, endOffset: number): void {
    this.trace(node, { type: 'MetadataCommitted', endOffset })
  }

  /** The nodes append and flush the batch, and the first reports it as committed. */
  replicate(nodes: readonly number[], batch: ScriptedBatch): void {
    for (const node of nodes) {
      this.append(node, batch)
      this.flush(node, endOf(batch))
    }
    this.commit(nodes[0]!, endOf(batch))
  }

  answered(server: number, api: Api, request: unknown, response: unknown, client = 10): void {
    this.request(server, api, request, { client })(response)
  }
}

/** The violations after these batches are committed. */
export function foundIn(...batches: readonly (readonly MetadataRecordInput[])[]): readonly string[] {
  const cluster = new QuorumScript()
  for (const records of batches) cluster.replicate([1, 2], { at: cluster.model.metadata.endOffset, epoch: 1, records })
  return cluster.found
}

function endOf({ at, records }: ScriptedBatch): number {
  return at + (records?.length ?? 1)
}

function encoded({ at, epoch, records = [{ type: 'NoOpRecord', version: 0 }] }: ScriptedBatch): Uint8Array {
  const values = records.map((record) => ({ timestamp: 5, key: null, value: encodeMetadataRecord(record) }))
  return encodeBatch({ baseOffset: at, leaderEpoch: epoch, records: values }, crc32c)
}
