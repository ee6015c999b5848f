/**
 * Checks the advertised address of every broker from this machine.
 *
 * A client gets the list of brokers from its bootstrap address, and then connects to the addresses in that list. If one of them is
 * the name of a container, or the `localhost` of another machine, the first connection works and every later one fails.
 *
 * A broker that has just died also stays in the list, until its session times out. So the configuration is blamed only if the
 * evidence points to it.
 */

import { endpointOf } from '../../cluster/endpoint.ts'
import type { MetadataResponse } from '../../protocol/messages/03-metadata.ts'
import { counted } from '../../render/figures.ts'
import type { Address } from '../../world/network.ts'
import type { Silence, Surroundings } from './conversation.ts'
import type { Finding } from './finding.ts'
import { identifyListener, type OpenBroker } from './listener.ts'

type Broker = MetadataResponse['brokers'][number]

/** The result of connecting to an advertised address. Without a `problem`, a broker of the same cluster responded. */
interface Probe {
  readonly problem?: string
  /** Set if a broker that is down or paused would look the same. */
  readonly silence?: Silence | undefined
}

/** The list comes from the network, so the number of connections is bounded. */
const BROKERS_MAX = 100

const SETTING = 'advertised.listeners (in a container KAFKA_ADVERTISED_LISTENERS)'

/** Returns one finding for each broker. `bootstrap` is the address at which this machine reached the cluster. */
export async function checkAdvertised(
  bootstrap: Address,
  open: OpenBroker,
  around: Surroundings,
): Promise<readonly Finding[]> {
  const { brokers } = open.cluster
  const probes = await Promise.all(brokers.slice(0, BROKERS_MAX).map((broker) => probe(broker, open, around)))
  // At least one broker is running, because it sent the list. If no address works, its address is wrong.
  const doesAnyWork = probes.some(({ problem }) => problem === undefined)
  const findings = probes.map(({ problem, silence }, index): Finding => {
    const broker = brokers[index]!
    const check = `broker ${broker.nodeId}`
    const isOwnHost = isLoopback(broker.host) && !isLoopback(bootstrap.host)
    const advertises = `advertises ${endpointOf(broker)}${isOwnHost ? ", which is the client's own host" : ''}`
    if (problem === undefined) {
      const scope = isLoopback(broker.host) ? ', but not from other machines' : ''
      return { check, result: 'ok', message: `${advertises}, which works from here${scope}` }
    }
    const message = `${advertises}; ${problem}`
    if (silence !== undefined && doesAnyWork && !isOwnHost) {
      return { check, result: 'wrong', message, next: adviceIfDown(broker, silence, open.cluster) }
    }
    const example = brokers.length === 1 ? `, such as ${endpointOf(bootstrap)}` : ''
    const next = `set ${SETTING} to an address that clients can reach${example}, or run the clients where this one works`
    return { check, result: 'wrong', message, next }
  })
  const omitted = brokers.length - findings.length
  if (omitted > 0) findings.push({ check: 'brokers', result: 'note', message: `${omitted} more were not checked` })
  return findings
}

async function probe(broker: Broker, { cluster, conversation }: OpenBroker, around: Surroundings): Promise<Probe> {
  const twin = cluster.brokers.find((other) => other !== broker && endpointOf(other) === endpointOf(broker))
  if (twin !== undefined) return { problem: `broker ${twin.nodeId} advertises the same address` }
  if (WILDCARDS.has(broker.host)) return { problem: 'clients cannot connect to a wildcard address' }
  const found = await identifyListener(broker, around, conversation.transport)
  if (found.kind === 'other') return found
  found.conversation.close()
  const { clusterId } = found.cluster
  return clusterId === cluster.clusterId ? {} : { problem: `another cluster responds there (${clusterId})` }
}

function adviceIfDown({ nodeId }: Broker, silence: Silence, { topics }: MetadataResponse): string {
  const led = topics.flatMap(({ partitions }) => partitions).filter(({ leaderId }) => leaderId === nodeId).length
  const effect = led === 0 ? '' : `, and the cluster still lists it as the leader of ${counted(led, 'partition')}`
  if (silence === 'SILENT') return `the broker may be paused or overloaded${effect}; check its process and its log`
  return `the broker may be down${effect}; check that it runs, and if it does, that clients can reach this address`
}

const WILDCARDS: ReadonlySet<string> = new Set(['0.0.0.0', '::', '0:0:0:0:0:0:0:0'])

function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || host.startsWith('127.')
}
