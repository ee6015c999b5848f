import { apis } from '../../../../protocol/apis.ts'
import { errorCode } from '../../../../protocol/errors.ts'
import { exchangeOf } from '../../../model/controller/controllers.ts'
import type { PastState } from '../../../model/metadata/metadata-history.ts'
import { protocolRule } from '../../invariant.ts'
import { checkEquals } from '../codes.ts'

export const listedReassignments = protocolRule('S31 listed reassignments', {
  statement: 'The controller lists exactly the requested partitions that a committed reassignment is moving.',
  source: 'KIP-455',
  on: {
    ControllerResponded(_, fact) {
      const exchange = exchangeOf(fact, apis.listPartitionReassignments)
      if (exchange?.answer.errorCode !== errorCode.NONE) return undefined
      const { asked, answer } = exchange
      const idle = answer.topics.find(({ partitions }) => partitions.length === 0)
      if (idle !== undefined) return `ListPartitionReassignments lists the topic "${idle.name}" without a partition`
      const listed = answer.topics.flatMap(({ name, partitions }) =>
        partitions.map((one) =>
          describe(`${name}-${one.partitionIndex}`, [one.replicas, one.addingReplicas, one.removingReplicas]),
        ),
      )
      const movingIn = (state: PastState) =>
        [...state.partitions.values()].flatMap((partition) => {
          const { topicId, index, replicas, adding, removing } = partition
          const isAsked = asked.topics?.some(
            ({ name, partitionIndexes }) => state.topicId(name) === topicId && partitionIndexes.includes(index),
          )
          return isAsked === false || adding.length + removing.length === 0
            ? []
            : describe(state.nameOf(partition), [replicas, adding, removing])
        })
      return checkEquals(
        'ListPartitionReassignments',
        listed.sort(),
        fact.committed.map((state) => movingIn(state).sort()),
      )
    },
  },
})

function describe(name: string, [replicas, adding, removing]: readonly (readonly number[])[]): string {
  return `${name} on [${replicas}], adding [${adding}], removing [${removing}]`
}
