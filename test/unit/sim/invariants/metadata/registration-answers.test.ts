import { describe, expect, test } from 'vitest'
import type { MetadataRecordInput } from '../../../../../src/protocol/metadata-records/table.ts'
import { parseUuid } from '../../../../../src/protocol/uuid.ts'
import { QuorumScript } from '../quorum-script.ts'

const uuid = (last: string) => parseUuid(`AAAAAAAAAAAAAAAAAAAA${last}`)!
const first = uuid('CA')
const second = uuid('DA')

const registration = (brokerEpoch: number, incarnationId = first): MetadataRecordInput => ({
  type: 'RegisterBrokerRecord',
  version: 3,
  brokerId: 3,
  incarnationId,
  brokerEpoch,
  fenced: true,
  endPoints: [],
  features: [],
  rack: null,
})
const removal: MetadataRecordInput = { type: 'UnregisterBrokerRecord', version: 0, brokerId: 3, brokerEpoch: 0 }

class Registering extends QuorumScript {
  #at = 0

  register(...records: MetadataRecordInput[]): void {
    this.replicate([1, 2], { at: this.#at, epoch: 1, records })
    this.#at += records.length
  }

  told(brokerEpoch: number): void {
    this.trace(3, { type: 'BrokerRegistered', brokerId: 3, brokerEpoch })
  }
}

describe('S21: the epoch that a broker receives', () => {
  test('is the committed one, and the same each time that it asks', () => {
    const cluster = new Registering()
    cluster.register(registration(0))
    cluster.told(0)
    cluster.register(registration(0))
    cluster.told(0)
    expect(cluster.found).toEqual([])
  })

  test('is another epoch for another incarnation', () => {
    const cluster = new Registering()
    cluster.register(registration(0))
    cluster.told(0)
    cluster.restart(3)
    cluster.register(registration(1, second))
    cluster.told(1)
    expect(cluster.found).toEqual([])
  })

  test.each<[string, readonly MetadataRecordInput[]]>([
    ['another incarnation had the id meanwhile', [registration(1, second)]],
    ['the broker was unregistered meanwhile', [removal]],
  ])('may be another epoch in the same incarnation if %s', (_why, between) => {
    const cluster = new Registering()
    cluster.register(registration(0))
    cluster.told(0)
    cluster.register(...between)
    cluster.register(registration(2))
    cluster.told(2)
    expect(cluster.found).toEqual([])
  })

  test('is a violation if no such registration is committed', () => {
    const cluster = new Registering()
    cluster.register(registration(0))
    cluster.told(7)
    expect(cluster.found).toEqual([
      'S21: broker 3 receives a registration response with epoch 7, but no such registration is committed',
    ])
  })

  test('is a violation if the same incarnation receives another epoch without having lost the first', () => {
    const cluster = new Registering()
    cluster.register(registration(0))
    cluster.told(0)
    cluster.register(registration(1))
    cluster.told(1)
    expect(cluster.found).toContain(
      'S21: broker 3 receives a registration response with epoch 1, but the same incarnation already has epoch 0, which is still valid',
    )
  })
})
