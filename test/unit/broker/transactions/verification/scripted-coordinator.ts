/** A verifier on a `PartitionFixture`, whose coordinator is another broker that responds as a test says. */

import { Observer } from '../../../../../src/broker/observe/observer.ts'
import { verificationRules } from '../../../../../src/broker/transactions/verification/rules.ts'
import {
  TransactionVerifier,
  type VerifierOptions,
} from '../../../../../src/broker/transactions/verification/verifier.ts'
import { type ErrorCode, errorCode } from '../../../../../src/protocol/errors.ts'
import type { AddPartitionsToTxnRequest } from '../../../../../src/protocol/messages/24-add-partitions-to-txn.ts'
import type { PartitionFixture } from '../../handlers/partition-fixture.ts'

export class ScriptedCoordinator {
  /** The transactions of each request so far. */
  readonly requests: AddPartitionsToTxnRequest['transactions'][] = []
  /** The results of the next requests. After them, requests succeed. */
  results: (ErrorCode | 'no response')[] = []
  /** Runs while a response is on its way. */
  meanwhile: () => void = () => undefined
  /** −1: there is no coordinator. */
  brokerId = 2
  /** The coordinator's epoch according to the leader's metadata. */
  epoch = 3
  readonly verifier: TransactionVerifier

  constructor(broker: PartitionFixture) {
    const { clock, trace } = broker.machine.world
    const request = (
      _to: number,
      _api: unknown,
      body: AddPartitionsToTxnRequest,
      _ms: number,
      done: (response: unknown) => void,
    ) => {
      this.requests.push(body.transactions)
      const result = this.results.shift() ?? errorCode.NONE
      clock.setTimer(1000, () => {
        this.meanwhile()
        done(result === 'no response' ? undefined : responseTo(body, result))
      })
    }
    this.verifier = new TransactionVerifier({
      clock,
      observer: new Observer(trace),
      settings: broker.settings,
      rules: verificationRules,
      nodeId: 1,
      channel: { request, close: () => undefined } as VerifierOptions['channel'],
      coordinators: { leaderOf: () => this.brokerId, leaderEpochOf: () => this.epoch },
    })
    broker.services = { verifier: this.verifier }
  }
}

function responseTo({ transactions }: AddPartitionsToTxnRequest, partitionErrorCode: ErrorCode) {
  const resultsByTransaction = transactions.map(({ transactionalId, topics }) => ({
    transactionalId,
    topicResults: topics.map(({ name, partitions }) => ({
      name,
      resultsByPartition: partitions.map((partitionIndex) => ({ partitionIndex, partitionErrorCode })),
    })),
  }))
  return { errorCode: errorCode.NONE, resultsByTransaction }
}
