/** How changes of ISRs travel to the controller, and what becomes of its answers. */

import { beforeEach, describe, expect, it } from 'vitest'
import type { AskController } from '../../../../src/broker/replication/ask-controller.ts'
import { type IsrAnswer, type IsrChange, IsrChanges } from '../../../../src/broker/replication/isr-changes.ts'
import { topicIdOf } from '../../../../src/properties/fixtures/metadata-records.ts'
import { SimulatedMachine } from '../../../../src/properties/fixtures/simulated-machine.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import type { AlterPartitionRequest } from '../../../../src/protocol/messages/56-alter-partition.ts'

interface Request {
  readonly body: AlterPartitionRequest
  readonly done: (response: unknown, attempts?: number) => void
}

let machine: SimulatedMachine
let changes: IsrChanges
let requests: Request[]

beforeEach(() => {
  machine = new SimulatedMachine()
  requests = []
  const askController = ((_api: unknown, body: unknown, done: Request['done']) => {
    requests.push({ body: body as AlterPartitionRequest, done: (response, attempts = 1) => done(response, attempts) })
  }) as unknown as AskController
  changes = new IsrChanges({ world: machine.world, nodeId: 1, brokerEpoch: () => 10, askController })
})

const change = (index: number, rest: Partial<IsrChange> = {}): IsrChange => ({
  topicId: topicIdOf(1),
  index,
  leaderEpoch: 3,
  partitionEpoch: 7,
  isr: [{ brokerId: 1, brokerEpoch: 10 }],
  ...rest,
})

const indexesOf = ({ body }: Request): number[] =>
  body.topics.flatMap(({ partitions }) => partitions.map(({ partitionIndex }) => partitionIndex))

/** Answers a request with a code for each of its partitions. */
async function answer(request: Request, ...codes: readonly number[]): Promise<void> {
  const partitions = indexesOf(request).map((partitionIndex, at) => ({
    partitionIndex,
    errorCode: codes[at] ?? 0,
    leaderId: 1,
    leaderEpoch: 3,
    partitionEpoch: 8,
    isr: [1],
  }))
  request.done({ errorCode: errorCode.NONE, topics: [{ topicId: topicIdOf(1), partitions }] })
  await machine.runAll()
}

describe('changes of ISRs', () => {
  it('that arrive together are sent together, and later ones in the next request', async () => {
    const answers: IsrAnswer[] = []
    for (const index of [0, 1]) changes.ask(change(index), (one) => answers.push(one))
    await machine.runAll()
    changes.ask(change(2), (one) => answers.push(one))
    await machine.runAll()
    expect(requests.map(indexesOf)).toEqual([[0, 1]])
    await answer(requests[0]!)
    expect(answers).toEqual([0, 1].map(() => ({ kind: 'committed', leaderEpoch: 3, partitionEpoch: 8, isr: [1] })))
    expect(requests.map(indexesOf)).toEqual([[0, 1], [2]])
  })

  it.each([
    ['nothing was changed', errorCode.INELIGIBLE_REPLICA, 'refused'],
    ['the outcome will arrive with the image', errorCode.INVALID_UPDATE_VERSION, 'unknown'],
    ['another broker leads by now', errorCode.NEW_LEADER_ELECTED, 'unknown'],
  ])('are answered if the controller says that %s', async (_what, code, expected) => {
    const answers: string[] = []
    changes.ask(change(0), ({ kind }) => answers.push(kind))
    await machine.runAll()
    await answer(requests[0]!, code)
    expect([answers, requests.length]).toEqual([[expected], 1])
  })

  it.each([
    ['once', [1], false],
    ['twice by the channel', [2], true],
    ['again after a time-out', [1, 1], true],
  ])('report a refusal with whether the change was retried: sent %s', async (_, attempts, wasRetried) => {
    const answers: IsrAnswer[] = []
    changes.ask(change(0), (one) => answers.push(one))
    const partitions = [{ partitionIndex: 0, errorCode: errorCode.INELIGIBLE_REPLICA }]
    const refusal = { errorCode: errorCode.NONE, topics: [{ topicId: topicIdOf(1), partitions }] }
    for (const [index, count] of attempts.entries()) {
      await machine.runAll()
      requests[index]!.done(index === attempts.length - 1 ? refusal : undefined, count)
    }
    expect(answers).toEqual([{ kind: 'refused', wasRetried }])
  })

  it('are retried until they are answered', async () => {
    const answers: string[] = []
    changes.ask(change(0), ({ kind }) => answers.push(kind))
    await machine.runAll()
    requests[0]!.done(undefined)
    await machine.runAll()
    requests[1]!.done({ errorCode: errorCode.STALE_BROKER_EPOCH, topics: [] })
    await machine.runAll()
    await answer(requests[2]!, errorCode.NOT_CONTROLLER)
    await answer(requests[3]!)
    expect([answers, requests.length]).toEqual([['committed'], 4])
  })

  it('of a partition that proposes again are sent in their last form, and answered once', async () => {
    const answers: string[] = []
    changes.ask(change(0), () => answers.push('first'))
    await machine.runAll()
    changes.ask(change(0, { partitionEpoch: 9 }), () => answers.push('second'))
    await answer(requests[0]!)
    expect(requests[1]!.body.topics[0]!.partitions[0]!.partitionEpoch).toBe(9)
    await answer(requests[1]!)
    expect(answers).toEqual(['second'])
  })

  it('are no longer sent by a broker that stops', async () => {
    changes.ask(change(0), () => undefined)
    changes.stop()
    await machine.runAll()
    expect(requests).toEqual([])
  })
})

it.each([
  ['a committed', errorCode.NONE],
  ['an outdated', errorCode.INVALID_UPDATE_VERSION],
])('repeating %s change fails an assertion', async (which, code) => {
  changes.ask(change(0), () => changes.ask(change(0), () => undefined))
  await machine.runAll()
  await expect(answer(requests[0]!, code)).rejects.toThrow(`${which} ISR change is not repeated`)
})
