import { expect, it } from 'vitest'
import type { Services } from '../../../../src/broker/handlers/services.ts'
import { topicIdOf } from '../../../../src/properties/fixtures/metadata-records.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { askHandler } from '../../../support/broker/handlers/ask-handler.ts'

const MINUTE_US = 60_000_000

it('observers that were silent for five minutes are omitted, but voters are not', async () => {
  const heardOf = (lastFetchUs: number) => ({
    directoryId: topicIdOf(1),
    endOffset: 7,
    lastFetchUs,
    lastCaughtUpUs: lastFetchUs,
  })
  const replicas = new Map([
    [2, heardOf(0)],
    [8, heardOf(4 * MINUTE_US)],
    [9, heardOf(6 * MINUTE_US)],
  ])
  const role = { kind: 'leader', replicas }
  const services = {
    quorum: {
      state: { role, election: { epoch: 3 }, highWatermark: 7 },
      voterSet: { voters: [1, 2], members: [] },
      logEndOffset: 7,
    },
    world: { clock: { monotonicUs: () => 10 * MINUTE_US, wallMs: () => 1_000_000_000 } },
    nodeId: 1,
    voters: { addressOf: () => undefined },
  } as unknown as Services
  const run = (start: (done: (answer: unknown) => void) => void) => new Promise(start)
  const asked = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]
  const answer = await askHandler({ services, listener: 'controller', run }, apis.describeQuorum, 2, { topics: asked })
  const { currentVoters, observers } = answer.topics[0]!.partitions[0]!
  expect([currentVoters, observers].map((all) => all.map(({ replicaId }) => replicaId))).toEqual([[1, 2], [9]])
})
