/** What the changes of partitions depend on, as the controller knows it now. */

import { isActive } from '../../metadata/broker-image.ts'
import { ELIGIBLE_LEADER_REPLICAS } from '../../metadata/features.ts'
import type { PartitionImage } from '../../metadata/partition-image.ts'
import type { Controller } from '../controller.ts'
import { directoryOf, isOnlineDirectory } from '../directories.ts'
import type { PartitionChange } from '../records.ts'
import { mayBeUnclean, minInSyncOf } from '../topic-defaults.ts'
import { changeTowards, type PartitionGoal } from './partition-change.ts'

/** Whether a broker serves; the one that comes or goes is not on record yet as it will be. */
export type Serves = (brokerId: number) => boolean

/**
 * Takes partitions of one topic to goals. Where the topic allows it, an election that a change brings about may be unclean.
 * `serves` says which brokers may lead. Default: those that are unfenced and do not want to stop.
 */
export function changesOfTopic(
  controller: Controller,
  topic: string,
  serves: Serves = (brokerId) => isActive(controller.state.broker(brokerId)),
): (partition: PartitionImage, goal: PartitionGoal) => PartitionChange | undefined {
  const { state, options } = controller
  const shared = {
    rules: options.rules,
    directoryOf: (brokerId: number) => directoryOf(state, brokerId),
    minInSync: minInSyncOf(controller, topic),
    tracksEligible: state.featureLevel(ELIGIBLE_LEADER_REPLICAS) > 0,
  }
  const election = mayBeUnclean(controller, topic) ? ('unclean' as const) : ('online' as const)
  return (partition, goal) => {
    const mayLead = (replica: number): boolean => serves(replica) && isOnline(controller, partition, goal, replica)
    return changeTowards(partition, { election, ...goal }, { ...shared, mayLead })
  }
}

/** Whether the directory in which a replica lies can be used; a new replica has none yet. */
function isOnline(
  { state }: Controller,
  { replicas, directories }: PartitionImage,
  goal: PartitionGoal,
  replica: number,
): boolean {
  const registration = state.broker(replica)
  const directory = goal.directories?.get(replica) ?? directories[replicas.indexOf(replica)]
  return registration !== undefined && (directory === undefined || isOnlineDirectory(directory, registration))
}
