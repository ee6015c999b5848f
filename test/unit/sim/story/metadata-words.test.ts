import { expect, test } from 'vitest'
import { metadataWords } from '../../../../src/sim/story/metadata-words.ts'
import { replicated } from '../invariants/replicas/replicas-judge.ts'

test('committed metadata is told as who leads, who is in sync, and who else may lead', () => {
  const judge = replicated()
  judge.register([1, 1], [2, 2], [3, 3])
  const told = (change: Parameters<typeof judge.change>[0]): readonly string[] => {
    judge.change(change)
    const about = { topicId: judge.topicId, partitionId: 0 }
    return metadataWords(judge.state, [{ type: 'PartitionChangeRecord', version: 2, ...about } as never])
  }
  expect(told({ isr: [1] })).toEqual(['node 1 leads orders-0 in epoch 0; ISR: 1'])
  expect(told({ leader: 3, isr: [3], eligibleLeaderReplicas: [1] })).toEqual([
    'node 3 leads orders-0 in epoch 1; ISR: 3; eligible leaders: 1',
  ])
  expect(told({ leader: -1, isr: [], eligibleLeaderReplicas: [] })).toEqual([
    'no node leads orders-0 in epoch 2; the ISR is empty',
  ])
})
