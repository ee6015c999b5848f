import { describe, expect, it } from 'vitest'
import { describeGroup, isSubscribed } from '../../../../../src/broker/groups/classic/group-description.ts'
import { consumerProtocolSubscription, encodeConsumerProtocol } from '../../../../../src/protocol/consumer-protocol.ts'
import { GroupScene } from './group-scene.ts'

function subscribedTo(...topics: readonly string[]) {
  return [{ name: 'range', metadata: encodeConsumerProtocol(consumerProtocolSubscription, 3, { topics }) }]
}

describe('a group that is described', () => {
  it('shows the metadata and assignments of its members once it is stable', () => {
    expect(describeGroup(GroupScene.stable(1).group!)).toEqual({
      groupState: 'Stable',
      protocolType: 'consumer',
      protocolData: 'range',
      members: [
        {
          memberId: 'id1',
          groupInstanceId: null,
          clientId: 'client',
          clientHost: '/127.0.0.1',
          memberMetadata: Uint8Array.of(5),
          memberAssignment: Uint8Array.of(1),
        },
      ],
    })
  })

  it('shows members without metadata before it is stable, and its protocol type when it is empty', () => {
    const scene = new GroupScene()
    scene.join()
    const description = describeGroup(scene.group!)
    expect(description).toMatchObject({ groupState: 'PreparingRebalance', protocolData: '' })
    expect(description.members).toMatchObject([{ memberMetadata: new Uint8Array(0) }])
    scene.leave({ memberId: 'id1', instanceId: null })
    scene.timeOut('rebalance')
    expect(describeGroup(scene.group!)).toMatchObject({ groupState: 'Empty', protocolType: 'consumer', members: [] })
  })
})

describe('a topic', () => {
  it('is in use if a member subscribes to it', () => {
    const { group } = GroupScene.stable(2, {}, { protocols: subscribedTo('orders', 'payments') })
    expect(['orders', 'payments', 'others'].map((topic) => isSubscribed(group!, topic))).toEqual([true, true, false])
  })

  it('is read from a subscription that claims version 1 and has the fields of version 0, as kafka-go sends it', () => {
    const metadata = encodeConsumerProtocol(consumerProtocolSubscription, 0, { topics: ['orders'] })
    metadata[1] = 1
    const { group } = GroupScene.stable(1, {}, { protocols: [{ name: 'range', metadata }] })
    expect(['orders', 'others'].map((topic) => isSubscribed(group!, topic))).toEqual([true, false])
  })

  it('counts as in use if a subscription cannot be parsed', () => {
    expect(isSubscribed(GroupScene.stable(1).group!, 'orders')).toBe(true)
  })

  it('is not in use by groups without members, or of other types', () => {
    expect(isSubscribed(GroupScene.stable(1, {}, { protocolType: 'connect' }).group!, 'orders')).toBe(false)
    const scene = GroupScene.stable(1)
    scene.leave({ memberId: 'id1', instanceId: null })
    expect(isSubscribed(scene.group!, 'orders')).toBe(false)
  })
})
