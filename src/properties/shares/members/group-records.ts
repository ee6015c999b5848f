/** Changes of a share group that the simulator's invariants accept, although they are needless. */

import { errorCode } from '../../../protocol/errors.ts'
import type { FactOf } from '../../../sim/model/facts.ts'
import { NODE } from '../../coordinator/stand-in-partition.ts'
import { ensure } from '../../harness/property.ts'
import { GROUP, type ShareBroker } from '../broker/share-broker.ts'
import { groupOf } from './group-states.ts'

export function watchRecords({ model }: ShareBroker): void {
  let isFenced = false
  model.listen({
    ShareStateCallAnswered: ({ result }) => {
      isFenced ||= result?.errorCode === errorCode.FENCED_STATE_EPOCH
    },
    GroupWritten: (fact) => {
      const { call, records, term } = fact
      const onlyRaisesEpoch = records.every(({ record }) => /^ShareGroup(TargetAssignment)?Metadata$/.test(record.type))
      ensure(call || !onlyRaisesEpoch || isFenced, 'the group takes a new epoch, although no state has fenced it')
      if (call?.api === 'ShareGroupHeartbeat') checkMoves(fact)
      if (call?.api !== 'AlterShareGroupOffsets' || call.waitsSinceUs < model.nowUs) return
      const exists = call.body.topics.some(({ topicName, partitions }) =>
        partitions.some(({ partitionIndex }) => term.catalog.topicNamed(topicName)?.keys[partitionIndex]),
      )
      ensure(exists, 'a reset of unknown partitions changes the group')
    },
  })
}

/** If the partitions cannot be divided evenly, the larger shares stay with members that have them. */
function checkMoves({
  term: { catalog },
  before: { share: before },
  after: { share: after },
}: FactOf<'GroupWritten'>): void {
  if (before === undefined || after === undefined || before.targetEpoch === after.targetEpoch) return
  const all = after.assignable(catalog)
  const isUniform = after.all.every((member) => after.assignable(catalog, [member]).length === all.length)
  for (const pool of isUniform ? [all] : catalog.topics.map(({ keys }) => keys.filter((key) => all.includes(key)))) {
    const inPool = (keys: readonly string[]) => keys.filter((key) => pool.includes(key))
    const loads = after.all.map((one) => ({
      id: one.id,
      old: inPool(before.targetOf(one)),
      size: inPool(after.targetOf(one)).length,
    }))
    const held = loads.flatMap(({ old }) => old)
    if (new Set(held).size < held.length) continue
    const loser = loads.find(({ old, size }) => size > 0 && size < old.length)
    const winner = loser && loads.find(({ old, size }) => size > old.length && size > loser.size)
    ensure(!winner, `${loser?.id} loses a partition, so that ${winner?.id} has more than it`)
  }
}

/** Apache Kafka could not delete a group whose record names a deleted topic. */
export function checkNoDeletedTopics(broker: ShareBroker): void {
  const term = broker.model.groups.termFor(NODE, GROUP)
  if (term === undefined || term.failedUs !== undefined) return
  for (const { id, name } of term.catalog.deleted)
    ensure(!groupOf(broker)?.mayHaveStateOf(id), `the group still lists the deleted topic ${name}`)
}
