/** Whole brokers and the client's members of a group, some of either protocol, that come and go as chance has it. */

import fc from 'fast-check'
import { expect, it } from 'vitest'
import type { GroupConsumerOptions } from '../../../src/client/group/group-options.ts'
import { amount } from '../../support/amount.ts'
import { GroupOnCluster, type Member } from '../../support/broker/group-on-cluster.ts'

const SETTINGS = {
  'group.initial.rebalance.delay.ms': '0',
  'group.consumer.min.heartbeat.interval.ms': '100',
  'group.consumer.heartbeat.interval.ms': '200',
  'group.consumer.min.session.timeout.ms': '1000',
  'group.consumer.session.timeout.ms': '6000',
}
const PARTITIONS = [0, 1, 2, 3]

type Options = Partial<GroupConsumerOptions>

/** In each run members of the classic protocol share in one of the two ways. */
const optionsOf = (isNew: boolean, isCooperative: boolean): Options =>
  isNew
    ? { protocol: 'consumer' }
    : {
        heartbeatIntervalMs: 200,
        sessionTimeoutMs: 6000,
        assignors: [isCooperative ? 'cooperative-sticky' : 'range'],
      }

/** One member after the other is replaced; `rounds`: how long the others go on before the next one is. */
const change = fc.record({
  place: fc.nat(2),
  isNew: fc.boolean(),
  /** It is gone without a word, and its session must end. */
  isSilent: fc.boolean(),
  rounds: fc.nat(6),
  restartsBroker: fc.integer({ min: 0, max: 9 }).map((drawn) => drawn === 0),
})

function overlapOf(members: readonly Member[]): readonly number[] {
  const all = members.flatMap(({ partitions }) => partitions)
  return PARTITIONS.filter((partition) => all.filter((each) => each === partition).length > 1)
}

it('a group never gives a partition to two members while it changes its protocol, and finally assigns them all', async () => {
  const property = fc.asyncProperty(
    fc.record({ isCooperative: fc.boolean(), areStatic: fc.boolean() }),
    fc.array(change, { minLength: 2, maxLength: 8 }),
    async ({ isCooperative, areStatic }, changes) => {
      const group = await GroupOnCluster.start(SETTINGS, {})
      const join = (place: number, isNew: boolean): Member =>
        group.join({ ...optionsOf(isNew, isCooperative), ...(areStatic ? { groupInstanceId: `member-${place}` } : {}) })
      const members = [0, 1, 2].map((place) => join(place, false))
      const pollOn = async (rounds: number): Promise<void> => {
        for (let round = 0; round < rounds; round++) {
          await group.cluster.run(Promise.all(members.map((member) => member.poll(100))))
          expect(overlapOf(members)).toEqual([])
        }
      }
      await pollOn(5)
      for (const { place, isNew, isSilent, rounds, restartsBroker } of changes) {
        const { consumer } = members[place]!
        if (isSilent) consumer.close()
        else await group.cluster.run(consumer.leave())
        members[place] = join(place, isNew)
        if (restartsBroker) {
          group.cluster.end(1, 'kill')
          await group.cluster.restart(1)
        }
        await pollOn(rounds)
      }
      const owned = () => members.flatMap(({ partitions }) => partitions).sort()
      for (let round = 0; round < 200 && owned().length < PARTITIONS.length; round++) await pollOn(1)
      expect(owned()).toEqual(PARTITIONS)
    },
  )
  await fc.assert(property, { numRuns: amount(25, 10) })
})
