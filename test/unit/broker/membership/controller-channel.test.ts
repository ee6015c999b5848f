import { beforeEach, describe, expect, it } from 'vitest'
import { ControllerChannel } from '../../../../src/broker/membership/controller-channel.ts'
import type { QuorumLeader, QuorumListener } from '../../../../src/broker/quorum/quorum.ts'
import { SimulatedMachine } from '../../../../src/properties/fixtures/simulated-machine.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import type { Peers } from '../../../../src/wire/peers.ts'

interface Asked {
  readonly host: string
  readonly connection: string
  readonly answer: (response: object | undefined) => void
}

let machine: SimulatedMachine
/** What was asked of other nodes, oldest first. */
let asked: Asked[]
let listeners: QuorumListener[]
let quorum: { leader: QuorumLeader; listen: (listener: QuorumListener) => void }
let channel: ControllerChannel

beforeEach(() => {
  machine = new SimulatedMachine()
  asked = []
  listeners = []
  quorum = { leader: { leaderId: 1, epoch: 1 }, listen: (listener) => void listeners.push(listener) }
  const requestOn =
    (connection: string) =>
    ({ host }: { host: string }, _api: unknown, _body: unknown, timeoutMs: number, done: unknown) => {
      const answer = done as (error: undefined, response: object | undefined) => void
      const timer = machine.world.clock.setTimer(timeoutMs * 1000, () => answer(undefined, undefined))
      const answered = (response: object | undefined): void => {
        timer.cancel()
        answer(undefined, response)
      }
      asked.push({ host, connection, answer: answered })
    }
  channel = new ControllerChannel({
    world: machine.world,
    nodeId: 9,
    quorum,
    createPool: (use) => ({ request: requestOn(use), close: () => undefined }) as unknown as Peers,
    attemptMs: 5000,
    addressOf: (id) => (id < 0 ? undefined : { host: `node-${id}`, port: 9093 }),
    callLocally: () => undefined,
  })
})

/** Asks for a block of producer ids; the error codes of answers go to the list. */
function ask(): (number | undefined)[] {
  const answers: (number | undefined)[] = []
  channel.request(apis.allocateProducerIds, { brokerId: 9, brokerEpoch: 1 }, 30_000, (response) =>
    answers.push(response?.errorCode),
  )
  return answers
}

function lead(leaderId: number, epoch: number): void {
  quorum.leader = { leaderId, epoch }
  for (const listener of listeners) listener.leaderChanged?.(quorum.leader)
}

/** Lets virtual time pass. */
function pass(ms: number): Promise<void> {
  const { clock, promises } = machine.world
  return machine.run(
    new Promise<void>((resolve) => {
      clock.setTimer(ms * 1000, () => resolve(promises.mark()))
    }),
  )
}

describe('a request to the active controller', () => {
  it('that hangs at a node goes to another as soon as that is known to lead', async () => {
    const answers = ask()
    lead(-1, 2)
    await pass(200)
    expect(asked.map(({ host }) => host)).toEqual(['node-1'])
    lead(2, 3)
    await pass(100)
    expect(asked.map(({ host }) => host)).toEqual(['node-1', 'node-2'])
    asked[1]!.answer({ errorCode: errorCode.NONE })
    expect(answers).toEqual([errorCode.NONE])
    asked[0]!.answer({ errorCode: errorCode.NONE })
    await pass(60_000)
    expect([answers.length, asked.length, channel.pending]).toEqual([1, 2, 0])
  })

  it('counts only the attempts that were sent', async () => {
    const counts: number[] = []
    lead(-1, 2)
    channel.request(apis.allocateProducerIds, { brokerId: 9, brokerEpoch: 1 }, 30_000, (_, sent) => counts.push(sent))
    await pass(200)
    lead(2, 3)
    await pass(5_200)
    asked[1]!.answer({ errorCode: errorCode.NONE })
    expect(counts).toEqual([2])
  })

  it('that is forwarded and slow is sent only once more, on a connection of its own', async () => {
    const body = { requestData: new Uint8Array(), requestPrincipal: null, clientHostAddress: new Uint8Array() }
    const answers: (number | undefined)[] = []
    channel.request(apis.envelope, body, 30_000, (response) => answers.push(response?.errorCode))
    asked[0]!.answer({ errorCode: errorCode.NOT_CONTROLLER })
    await pass(25_000)
    expect(asked.map(({ connection }) => connection)).toEqual(['shared', 'shared', 'slow'])
    asked[2]!.answer({ errorCode: errorCode.NONE })
    expect(answers).toEqual([errorCode.NONE])
  })

  it('that is forwarded moves to that connection too if other requests close the shared one just before each timeout', async () => {
    const body = { requestData: new Uint8Array(), requestPrincipal: null, clientHostAddress: new Uint8Array() }
    channel.request(apis.envelope, body, 30_000, () => undefined)
    for (const index of [0, 1]) {
      await pass(4_900)
      asked[index]!.answer(undefined)
    }
    await pass(15_000)
    expect(asked.map(({ connection }) => connection)).toEqual(['shared', 'shared', 'slow'])
  })

  it('that is forwarded and large never uses the shared connection', async () => {
    const body = { requestData: new Uint8Array(5000), requestPrincipal: null, clientHostAddress: new Uint8Array() }
    channel.request(apis.envelope, body, 30_000, () => undefined)
    await pass(25_000)
    expect(asked.map(({ connection }) => connection)).toEqual(['slow'])
  })

  it('that keeps a session alive waits behind no other', () => {
    ask()
    const body = { brokerId: 9, brokerEpoch: 1, currentMetadataOffset: 1, wantFence: false, wantShutDown: false }
    channel.request(apis.brokerHeartbeat, body, 9000, () => undefined)
    expect(asked.map(({ connection }) => connection)).toEqual(['shared', 'session'])
  })

  it('waits for its answer if the same node leads in a later epoch', async () => {
    const answers = ask()
    lead(1, 2)
    await pass(200)
    asked[0]!.answer({ errorCode: errorCode.NONE })
    expect([asked.length, answers]).toEqual([1, [errorCode.NONE]])
  })

  it('is tried again if the node is not the controller, and at the latest after five seconds', async () => {
    const answers = ask()
    asked[0]!.answer({ errorCode: errorCode.NOT_CONTROLLER })
    await pass(100)
    expect(asked).toHaveLength(2)
    await pass(4_900)
    expect(asked).toHaveLength(2)
    await pass(200)
    expect(asked).toHaveLength(3)
    await pass(60_000)
    expect([answers, channel.pending]).toEqual([[undefined], 0])
  })
})
