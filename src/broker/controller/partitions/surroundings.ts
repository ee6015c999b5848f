/** Builds the inputs of partition changes from the current cluster state. */

import { NO_LEADER } from '../../../protocol/constants.ts'
import { isActive } from '../../metadata/broker-image.ts'
import type { PartitionImage } from '../../metadata/partition-image.ts'
import type { Decider } from '../decider.ts'
import { directoryOf, isOnlineDirectory } from '../directories.ts'
import type { PartitionChange } from '../records.ts'
import { mayBeUnclean, minInSyncOf } from '../topic-defaults.ts'
import { changeTowards, type PartitionGoal, type PartitionSurroundings } from './partition-change.ts'

/** Whether a broker is active. This can differ from the state for a broker that is being fenced or unfenced. */
export type Serves = (brokerId: number) => boolean

/**
 * Returns a function that computes changes for one topic's partitions. Elections may be unclean if the topic allows it.
 * `serves` says which brokers may lead. Default: those that are unfenced and not shutting down.
 */
export function changesOfTopic(
  controller: Decider,
  topic: string,
  serves: Serves = (brokerId) => isActive(controller.state.broker(brokerId)),
): (partition: PartitionImage, goal: PartitionGoal) => PartitionChange | undefined {
  const { state, options } = controller
  const shared = {
    rules: options.rules,
    directoryOf: (brokerId: number) => directoryOf(state, brokerId),
    minInSync: minInSyncOf(controller, topic),
    tracksEligible: state.tracksEligible,
    overrule: overrulingOf(controller, topic),
  }
  const election = mayBeUnclean(controller, topic) ? ('unclean' as const) : ('online' as const)
  const departing = departingBrokers(controller)
  return (partition, goal) => {
    const isElectable = (replica: number): boolean => replica === partition.leader || !departing.includes(replica)
    const mayLead = (replica: number): boolean =>
      serves(replica) && isElectable(replica) && isOnline(controller, partition, goal, replica)
    return changeTowards(partition, { election, ...goal }, { mayLead, ...shared })
  }
}

/** The rule may wait for something that the controller is not notified of, so an election without a winner is repeated. */
function overrulingOf(controller: Decider, topic: string): PartitionSurroundings['overrule'] {
  const { chooseLeader } = controller.options.rules
  if (chooseLeader === undefined) return undefined
  return (vacancy, elected) => {
    const leader = chooseLeader(topic, vacancy, elected)
    if (leader === NO_LEADER && vacancy.available.length > 0) controller.retryElections()
    return leader
  }
}

/** The brokers that are leaving their partitions slice by slice. The state still shows them as active. */
export function departingBrokers({ departures }: Decider): readonly number[] {
  return [...departures].flatMap((stillLeaving) => stillLeaving())
}

/** Whether the replica's directory is usable. A new replica has none yet. */
function isOnline(
  { state }: Decider,
  { replicas, directories }: PartitionImage,
  goal: PartitionGoal,
  replica: number,
): boolean {
  const registration = state.broker(replica)
  const directory = goal.directories?.get(replica) ?? directories[replicas.indexOf(replica)]
  return registration !== undefined && (directory === undefined || isOnlineDirectory(directory, registration))
}
