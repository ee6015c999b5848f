/** Checks that a leader verifies a transaction when it opens one, so that no late request is needed to show the bug. */

import { isOffsetsPartition } from '../../model/groups/stored-group.ts'
import type { Model } from '../../model/model.ts'
import { producerOf } from '../../model/transactions/stored-state.ts'
import { protocolRule } from '../invariant.ts'

export const transactionsAreVerified = protocolRule('S14 transactions are verified', {
  statement:
    'A leader asks the coordinator before each first append of a transaction, unless transaction.partition.verification.enable is false.',
  source: 'KIP-890; KAFKA-14402',
  scope: 'process',
  /** `unused` counts, by partition, the verifications after which no transaction has been opened. */
  initial: () => ({ unused: new Map<string, number>(), wasDisabled: false }),
  ImageApplied(state, { node, endOffset }, model) {
    state.wasDisabled ||= isDisabled(model, node, endOffset)
  },
  StateEntered({ unused }, { state, partition }) {
    if (state === 'verifying-transaction') unused.set(partition!, (unused.get(partition!) ?? 0) + 1)
  },
  BatchAppended({ unused, wasDisabled }, { node, replica, batch: { header } }, model) {
    const { name, role, producers } = replica
    if (role !== 'leader' || !header.isTransactional || header.isControl || isOffsetsPartition(name)) return undefined
    // A log with a damaged marker keeps its transaction open.
    if (producers.get(header.producerId)?.openTransaction !== undefined || replica.node.rot.reaches(name))
      return undefined
    const count = unused.get(name) ?? 0
    unused.set(name, Math.max(count - 1, 0))
    if (count > 0) return true
    if (wasDisabled || isDisabled(model, node, Infinity)) return undefined
    const message = `${name} opens a transaction of ${producerOf(header)} without asking its coordinator`
    return { message, offset: header.baseOffset }
  },
})

function isDisabled({ settings }: Model, node: number, imageEnd: number): boolean {
  return settings.brokerValue(node, 'transaction.partition.verification.enable', imageEnd) !== 'true'
}
