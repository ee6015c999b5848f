/**
 * Collects the results of partitions that complete at different times into one response, grouped by topic and in the
 * order of the request.
 */

import { assert } from '../../world/assert.ts'
import { getOrInsert } from '../../world/maps.ts'

/** The entries of a request, by topic name and partition index. */
export type AskedOfPartitions<Asked> = Map<string, Map<number, Asked>>

/** The results for the partitions of a topic. */
export interface AnsweredTopic<Answered> {
  readonly name: string
  readonly partitions: Answered[]
}

/**
 * Groups partitions by topic. `merge` combines repeated entries for a partition. Topics without partitions are left
 * out.
 */
export function byPartition<Topic extends { readonly name: string }, Partition, Asked>(
  topics: readonly (Topic & { readonly partitions: readonly Partition[] })[],
  indexOf: (partition: Partition) => number,
  merge: (partition: Partition, before: Asked | undefined) => Asked,
): AskedOfPartitions<Asked> {
  const asked: AskedOfPartitions<Asked> = new Map()
  for (const { name, partitions } of topics) {
    if (partitions.length === 0) continue
    const ofTopic = getOrInsert(asked, name, () => new Map())
    for (const partition of partitions) {
      const index = indexOf(partition)
      ofTopic.set(index, merge(partition, ofTopic.get(index)))
    }
  }
  return asked
}

/** Starts the work for each partition, and calls `done` once with all results; within this call if nothing has to wait. */
export function answerEach<Asked, Answered>(
  asked: AskedOfPartitions<Asked>,
  answer: (topic: string, index: number, asked: Asked, answered: (one: Answered) => void) => void,
  done: (topics: readonly AnsweredTopic<Answered>[]) => void,
): void {
  const answers = [...asked].map(([name, { size }]) => ({ name, partitions: new Array<Answered>(size) }))
  let open = 1
  const close = (): void => {
    open--
    if (open === 0) done(answers)
  }
  for (const [at, [topic, partitions]] of [...asked].entries()) {
    for (const [place, [index, one]] of [...partitions].entries()) {
      open++
      answer(topic, index, one, (answered) => {
        assert(!(place in answers[at]!.partitions), 'a partition has one result')
        answers[at]!.partitions[place] = answered
        close()
      })
    }
  }
  close()
}
