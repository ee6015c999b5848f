/** The network between brokers of a cluster in one process keeps the contract, and holds everything back while it is cut. */

import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { NetworkCuts } from '../../src/cluster/brokers/network-cuts.ts'
import { bytesOf, textOf } from '../support/worlds/answers.ts'
import type { Arm, ArmKind, Machine } from '../support/worlds/arm.ts'
import { connect, connectedPair, openPort } from '../support/worlds/peer.ts'
import { realArm } from '../support/worlds/real-arm.ts'
import { networkSuite } from './network.ts'

const real = realArm({ disk: 'memory', reading: 'direct' })

/** A client that connects is in the group `CONNECTING`, and reaches broker 9. */
const brokerOn: Readonly<Record<Machine, number>> = { a: 1, b: 2 }
const CONNECTING = Object.values(brokerOn)
const LISTENING = 9

/** As the real one, with every connection over a link of the cluster. */
function linkArm(cuts: () => NetworkCuts): ArmKind {
  const begin: ArmKind['begin'] = (options): Arm => {
    const arm = real.begin(options)
    const linked = cuts()
    return {
      ...arm,
      world: (machine = 'a') => {
        const world = arm.world(machine)
        const { network, clock } = world
        return Object.assign(world, { network: linked.networkOf(brokerOn[machine], { network, clock }) })
      },
    }
  }
  return { ...real, begin }
}

const newCuts = (): NetworkCuts => new NetworkCuts([...CONNECTING, LISTENING], () => LISTENING)

describe('links between brokers', () => networkSuite(linkArm(newCuts)))

describe('a link that is cut', () => {
  let arm: Arm
  let cuts: NetworkCuts
  beforeEach(() => {
    cuts = newCuts()
    arm = linkArm(() => cuts).begin()
  })
  afterEach(() => arm.end())

  it('delivers nothing in either direction, and everything in order once it is healed', async () => {
    const { client, server } = await connectedPair(arm)
    client.send(bytesOf('one '))
    await arm.until('the first bytes', () => server.receivedBytes === 4)
    cuts.cut(CONNECTING, LISTENING)
    expect(client.send(bytesOf('two '))).toBe(false)
    client.send(bytesOf('three'))
    server.send(bytesOf('answer'))
    await arm.settle()
    expect([textOf(server.bytes), textOf(client.bytes)]).toEqual(['one ', ''])
    cuts.heal()
    await arm.until('all bytes', () => server.receivedBytes === 13 && client.receivedBytes === 6)
    expect([textOf(server.bytes), textOf(client.bytes)]).toEqual(['one two three', 'answer'])
    await arm.until('room for more', () => client.writables === 1)
  })

  it('allows no connection until it is healed', async () => {
    const port = await openPort(arm, arm.world('a'), 'a')
    cuts.cut(CONNECTING, LISTENING)
    const client = connect(arm.world('b'), port.address)
    client.send(bytesOf('hello'))
    await arm.settle()
    expect([client.told, port.accepted]).toEqual([[], []])
    cuts.heal()
    await arm.until('the greeting', () => port.accepted[0]?.receivedBytes === 5)
    expect(client.told[0]).toBe('connected')
  })

  it('delays the end of a connection until it is healed', async () => {
    const { client, server } = await connectedPair(arm)
    cuts.cut(CONNECTING, LISTENING)
    server.send(bytesOf('last words'))
    server.call((connection) => connection.end())
    client.call((connection) => connection.end())
    await arm.settle()
    expect([client.told, server.told]).toEqual([['connected'], []])
    cuts.heal()
    await arm.until('both ends', () => client.isClosed && server.isClosed)
    expect([textOf(client.bytes), client.error, server.error]).toEqual(['last words', undefined, undefined])
  })

  it('delivers a reset from one side only once it is healed', async () => {
    const { client, server } = await connectedPair(arm)
    cuts.cut(CONNECTING, LISTENING)
    client.send(bytesOf('lost'))
    client.call((connection) => connection.reset())
    await arm.until('this side closed', () => client.isClosed)
    await arm.settle()
    expect([client.told, server.told]).toEqual([['connected', 'closed'], []])
    cuts.heal()
    await arm.until('the other side closed', () => server.isClosed)
    expect([server.receivedBytes, server.error?.code]).toEqual([0, 'RESET'])
  })
})
