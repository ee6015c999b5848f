import { describe, expect, test } from 'vitest'
import { apis } from '../../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import type { MetadataRecordInput } from '../../../../../src/protocol/metadata-records/table.ts'
import { parseUuid, type Uuid } from '../../../../../src/protocol/uuid.ts'
import { QuorumScript } from '../quorum-script.ts'

const topicId = parseUuid('AAAAAAAAAAAAAAAAAAAABA')!

/** Brokers 1, 2 and 3, registered with the epochs 0, 1 and 2, and `orders-0`, which 1 leads with 2 in sync. */
class Cluster extends QuorumScript {
  #end = 0
  readonly #heartbeat = { api: apis.brokerHeartbeat.key, request: { brokerId: 3, brokerEpoch: 2 } }

  constructor(eligibleLeaders = 1) {
    super()
    for (const id of [1, 2, 3]) this.register(id)
    this.decide(
      {
        type: 'FeatureLevelRecord',
        version: 0,
        name: 'eligible.leader.replicas.version',
        featureLevel: eligibleLeaders,
      },
      { type: 'TopicRecord', version: 0, name: 'orders', topicId },
      {
        type: 'ConfigRecord',
        version: 0,
        resourceType: 2,
        resourceName: 'orders',
        name: 'min.insync.replicas',
        value: '2',
      },
      {
        type: 'PartitionRecord',
        version: 2,
        partitionId: 0,
        topicId,
        replicas: [1, 2, 3],
        isr: [1, 2],
        leader: 1,
        removingReplicas: [],
        addingReplicas: [],
        leaderEpoch: 0,
        partitionEpoch: 0,
        directories: [],
      },
    )
  }

  decide(...records: readonly MetadataRecordInput[]): void {
    this.replicate([1, 2], { at: this.#end, epoch: 1, records })
    this.#end += records.length
  }

  /** A new incarnation of a broker registers; returns its epoch. */
  register(brokerId: number): number {
    const brokerEpoch = this.#end
    const rest = { endPoints: [], features: [], rack: null, fenced: false, inControlledShutdown: false, logDirs: [] }
    const incarnationId = `AAAAAAAAAAAAAAAAAAA${10 + brokerEpoch}A` as Uuid
    this.decide({ type: 'RegisterBrokerRecord', version: 3, brokerId, brokerEpoch, incarnationId, ...rest })
    this.trace(brokerId, { type: 'BrokerRegistered', brokerId, brokerEpoch })
    return brokerEpoch
  }

  change(change: object, ...others: readonly MetadataRecordInput[]): void {
    this.decide({ type: 'PartitionChangeRecord', version: 2, partitionId: 0, topicId, ...change }, ...others)
  }

  /** The leader asks for broker 3 to join. */
  ask(partitionEpoch: number, brokerEpoch: number): void {
    const isr = [0, 1, brokerEpoch].map((epoch, at) => ({ brokerId: at + 1, brokerEpoch: epoch }))
    const role = { role: 'leader', leaderEpoch: 0, highWatermark: 0 } as const
    this.trace(1, { type: 'ReplicaRoleChanged', partition: 'orders-0', topicId, ...role })
    this.trace(1, { type: 'IsrChangeAsked', partition: 'orders-0', topicId, leaderEpoch: 0, partitionEpoch, isr })
  }

  heartbeatArrives(): void {
    this.trace(1, { type: 'ControllerRequestStarted', ...this.#heartbeat, version: 1 })
  }

  heartbeatAnswered(code: number): void {
    this.trace(1, { type: 'ControllerRequestAnswered', ...this.#heartbeat, response: { errorCode: code } })
  }
}

describe('S8: a request from an earlier incarnation of a broker', () => {
  test('is refused', () => {
    const cluster = new Cluster()
    const epoch = cluster.register(3)
    for (const code of [errorCode.STALE_BROKER_EPOCH, errorCode.NONE]) {
      cluster.heartbeatArrives()
      cluster.heartbeatAnswered(code)
    }
    expect(cluster.found).toEqual([
      `S8: node 1 accepted BrokerHeartbeat from broker 3 in epoch 2; that broker has restarted, and is registered with epoch ${epoch}`,
    ])
  })

  test('may be accepted if it arrived before the next incarnation had registered', () => {
    const cluster = new Cluster()
    cluster.heartbeatArrives()
    cluster.register(3)
    cluster.heartbeatAnswered(errorCode.NONE)
    expect(cluster.found).toEqual([])
  })
})

describe('S21: a follower joins an ISR', () => {
  const found = (before: (cluster: Cluster) => void): readonly string[] => {
    const cluster = new Cluster()
    before(cluster)
    cluster.change({ isr: [1, 2, 3] })
    return cluster.found.map((message) => message.replace(/^S21: node 3 joins the ISR of orders-0 in .*?; /, ''))
  }

  test('if its leader asked for that', () => {
    expect(found((cluster) => cluster.ask(0, 2))).toEqual([])
    expect(found(() => undefined)).toEqual(['no leader requested that'])
  })

  test('only in the state of the partition that its leader knew', () => {
    expect(
      found((cluster) => {
        cluster.ask(0, 2)
        cluster.change({ replicas: [1, 3, 2] })
      }),
    ).toEqual(['the leader requested that in partition epoch 0, but the partition has changed since'])
  })

  test('only in the incarnation in which it caught up', () => {
    expect(
      found((cluster) => {
        cluster.ask(0, 2)
        cluster.register(3)
      }),
    ).toEqual(["the leader's request had its broker epoch 2, but it has registered again with 7"])
  })

  test('without a request if it is elected', () => {
    const cluster = new Cluster()
    cluster.change({ isr: [3], leader: 3 })
    expect(cluster.found).toEqual([])
  })
})

describe('S21: the last replica in sync, when it is fenced', () => {
  const found = (eligibleLeaders: number): readonly string[] => {
    const cluster = new Cluster(eligibleLeaders)
    cluster.change(
      { isr: [1], leader: -1 },
      { type: 'BrokerRegistrationChangeRecord', version: 0, brokerId: 1, brokerEpoch: 0, fenced: 1 },
    )
    return cluster.found
  }

  test('leaves the ISR', () => expect(found(1)).toEqual([expect.stringContaining('broker 1 is fenced')]))
  test('stays in a cluster without eligible leader replicas', () => expect(found(0)).toEqual([]))
})

describe('S23: a broker that registers again', () => {
  /** Broker 2 has left the ISR and is eligible to lead. */
  const eligible = (): Cluster => {
    const cluster = new Cluster()
    cluster.change({ isr: [1], eligibleLeaderReplicas: [2] })
    return cluster
  }

  test('is not eligible after an unclean stop', () => {
    const cluster = eligible()
    cluster.register(2)
    expect(cluster.found).toEqual([
      'S23: node 2 has registered again after an unclean shutdown, but is still eligible to lead in orders-0',
    ])
  })

  test('stays eligible after it closed its logs', () => {
    const cluster = eligible()
    cluster.trace(2, { type: 'LogsClosing' })
    cluster.register(2)
    expect(cluster.found).toEqual([])
  })
})
