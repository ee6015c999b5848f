/** Where a search would spread nodes or replicas over racks, although the described cluster need not be spread like that. */

import { type Gap, gap } from '../gap.ts'
import type { ClusterDescription, Settings, TopicDescription } from './description.ts'
import { racksOf, type SourcedShape, USUAL_BROKERS } from './shape.ts'

interface Shapes {
  /** What the search takes. */
  readonly shape: SourcedShape
  /** What the user's options say. */
  readonly typed: SourcedShape
  /** Of the brokers, from their files and from options. */
  readonly settings: Settings
}

export function gapsOfRacks(
  cluster: ClusterDescription,
  topic: TopicDescription | undefined,
  shapes: Shapes,
): readonly Gap[] {
  const { shape, typed } = shapes
  if ((shape.racks ?? shape.brokerRacks) === undefined) return []
  const option = (typed.racks ?? typed.brokerRacks)?.at
  const reasons = [option && ofReplicas(cluster, topic, shapes, option), ofControllers(cluster, shapes)]
  return reasons.flatMap((reason) =>
    reason === undefined ? [] : [{ ...gap(reason, { level: 'one' }), kinds: ['rack-outage'] as const }],
  )
}

/** `option` has given the racks. */
function ofReplicas(
  cluster: ClusterDescription,
  topic: TopicDescription | undefined,
  shapes: Shapes,
  option: string,
): string | undefined {
  const { shape, typed, settings } = shapes
  if (racksOf(cluster) > 0)
    return `Not modelled: the racks that the brokers have, because ${option} replaces them. Omit it, or change their files.`
  const racks = shape.racks?.value ?? new Set(shape.brokerRacks!.value).size
  const described = cluster.nodes.filter(({ id, roles }) => id !== undefined && roles.includes('broker')).length
  const brokers = Math.max(described, shape.brokers?.value ?? shape.brokerRacks?.value.length ?? USUAL_BROKERS)
  // If each broker has a rack of its own, any placement is spread.
  if (brokers <= racks) return undefined
  if (topic?.assignment !== undefined && typed.replicas === undefined)
    return `Not modelled: the racks of the topic's replicas, because ${option} names no broker's id. In its place, give the output of kafka-configs --describe --all --entity-type brokers.`
  const hasFiles = cluster.nodes.some((node) => node.roles.includes('broker') && node.settings !== undefined)
  if (!hasFiles || Object.hasOwn(settings, 'broker.rack')) return undefined
  return 'Not modelled: replicas that share a rack. Without broker.rack, Kafka does not spread them; set it, with Strimzi by spec.kafka.rack.'
}

/** Only `--racks` says that the controllers are spread too. */
function ofControllers({ nodes }: ClusterDescription, { shape, typed }: Shapes): string | undefined {
  const areAllBrokers = shape.combined?.value === true && shape.controllers?.value === shape.brokers?.value
  const isKnown = (shape.controllerRacks ?? typed.racks) !== undefined || areAllBrokers
  return isKnown || nodes.length === 0 ? undefined : 'Not read: the racks of the controllers. Give --controller-racks.'
}
