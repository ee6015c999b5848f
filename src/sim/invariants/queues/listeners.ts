/** Turns findings about a share partition into outcomes. A violation names the group and the partition. */

import type { QueueEvent } from '../../../broker/observe/queue-events.ts'
import { apis } from '../../../protocol/apis.ts'
import { errorName } from '../../../protocol/errors.ts'
import type { AtNode } from '../../facts/facts.ts'
import type { Model } from '../../model/model.ts'
import type { LoadedQueue } from '../../model/queues/loaded-queue.ts'
import type { Queue } from '../../model/queues/queue.ts'
import type { ShareCall } from '../../model/queues/share-call.ts'
import { type OffsetRange, offsetsIn } from '../../model/queues/share-state.ts'
import { type Finding, outcomeOf } from '../findings.ts'
import { checkEach, type Outcome } from '../invariant.ts'

/** `partition` is the log that the finding depends on, if it is not the one that the group reads. */
export function inQueue({ group, name }: Queue, finding: Finding, partition = name): Outcome {
  return outcomeOf(finding, (problem) => ({
    message: `in the share group ${group} and ${name}, ${problem}`,
    partition,
  }))
}

/** Checks each offset of the ranges. A finding continues `offset 7 of jobs-0`. */
export function eachOffset<Range extends OffsetRange>(
  { group, name }: Queue,
  ranges: readonly Range[],
  check: (offset: number, range: Range) => Finding,
): Outcome {
  return checkEach(offsetsIn(ranges), ([offset, range]) =>
    outcomeOf(check(offset, range), (what) => ({
      message: `in the share group ${group}, offset ${offset} of ${name} ${what}`,
      partition: name,
      offset,
    })),
  )
}

/** Makes a listener for an event of a loaded share partition. */
export function ofLoaded<Fact extends QueueEvent & AtNode>(
  check: (loaded: LoadedQueue, fact: Fact, model: Model) => Outcome,
) {
  return (_: unknown, fact: Fact, model: Model): Outcome => {
    const loaded = model.queues.loadedIn(fact)
    return loaded && check(loaded, fact, model)
  }
}

/** Makes a listener that checks each share partition that the fact's node has loaded. */
export function eachLoaded(check: (loaded: LoadedQueue, model: Model) => Finding) {
  return (_: unknown, { node }: AtNode, model: Model): Outcome =>
    checkEach(model.queues.leaderAt(node).loaded.values(), (loaded) => inQueue(loaded.queue, check(loaded, model)))
}

/** `the ShareFetch of worker-0`. */
export function nameOf({ fetch, clientId }: ShareCall): string {
  return `the ${(fetch ? apis.shareFetch : apis.shareAcknowledge).name} of ${clientId}`
}

export function errorNames(errors: readonly number[]): string {
  return errors.map(errorName).join(' or ')
}
