/** The options of `samsa format` that choose a dynamic quorum and its first voters, as in Kafka's storage tool. KIP-853. */

import { hostname } from 'node:os'
import type { BrokerSettings } from '../../broker/config/broker-settings.ts'
import { type ClusterPlace, isOnlyController } from '../../broker/config/cluster-settings.ts'
import { controllerListenerNames } from '../../broker/config/node-listeners.ts'
import type { InitialVoter } from '../../broker/format.ts'
import { endpointsOf } from '../../broker/quorum/voters/voter-set.ts'
import { isReservedUuid, parseUuid, type Uuid } from '../../protocol/uuid.ts'
import { wrongUsage } from '../command-error.ts'

export interface QuorumFlags {
  /** Whether the node is the only controller of a new cluster. */
  readonly standalone?: boolean
  /** `ID@HOST:PORT:DIRECTORY_ID,…`, or false for a node that joins a quorum. */
  readonly initialControllers?: string | false
}

/** Returns no voters for a node that joins a dynamic quorum, and undefined for a static quorum. @throws {CommandError} */
export function initialVotersOf(
  { standalone, initialControllers }: QuorumFlags,
  settings: BrokerSettings,
  place: ClusterPlace,
  newId: () => Uuid,
): readonly InitialVoter[] | undefined {
  const isStatic = settings.value('controller.quorum.voters') !== ''
  if (standalone === true) return standaloneVoters(place, isStatic, newId)
  if (typeof initialControllers === 'string') {
    if (isStatic)
      throw wrongUsage(
        '--initial-controllers is for a dynamic quorum; replace controller.quorum.voters by controller.quorum.bootstrap.servers',
      )
    return listedVoters(initialControllers, controllerListenerNames(settings)[0]!, place)
  }
  if (isStatic) return undefined
  if (isOnlyController(place)) {
    if (initialControllers === undefined) return undefined
    throw wrongUsage(
      '--no-initial-controllers is for a node that joins other controllers; list them in controller.quorum.bootstrap.servers',
    )
  }
  if (initialControllers === false || !place.isController) return []
  throw wrongUsage(
    'a controller without controller.quorum.voters needs --standalone or --initial-controllers to start a cluster, or --no-initial-controllers to join one',
  )
}

/** The quorum stays static if the settings list its voter, or if no other controller could connect to it. */
function standaloneVoters(place: ClusterPlace, isStatic: boolean, newId: () => Uuid): InitialVoter[] | undefined {
  const { nodeId, voters, listeners } = place
  if (isStatic ? !isOnlyController(place) : !place.isController) {
    const why = isStatic
      ? `controller.quorum.voters of node ${nodeId} lists ${[...voters.keys()].join(', ')}`
      : `node ${nodeId} is only a broker`
    throw wrongUsage(`--standalone is for a node that is the only controller, but ${why}; remove --standalone`)
  }
  const endpoints = endpointsOf(listeners.controller).map((each) => ({ ...each, host: each.host || hostname() }))
  return isStatic || endpoints.length === 0 ? undefined : [{ voterId: nodeId, voterDirectoryId: newId(), endpoints }]
}

function listedVoters(text: string, name: string, { nodeId, isController, listeners }: ClusterPlace): InitialVoter[] {
  const voters = text.split(',').map((entry) => parseVoter(entry.trim(), name))
  const ids = voters.map(({ voterId }) => voterId)
  const repeated = ids.find((id, index) => ids.indexOf(id) < index)
  if (repeated !== undefined) throw wrongUsage(`--initial-controllers names node ${repeated} twice`)
  if (ids.includes(nodeId) && listeners.controller.length === 0) {
    throw wrongUsage(
      `--initial-controllers lists node ${nodeId}, which has no controller listener; use --config with its process.roles and listeners`,
    )
  }
  if (isController && !ids.includes(nodeId)) {
    throw wrongUsage(`--initial-controllers does not list node ${nodeId}; add it, or use --no-initial-controllers`)
  }
  return voters
}

function parseVoter(entry: string, name: string): InitialVoter {
  const [, id, host, port, directory = ''] = /^(\d{1,9})@\[?([^@\s\]]{1,255}?)\]?:(\d{1,5}):([\w-]+)$/.exec(entry) ?? []
  const voterDirectoryId = parseUuid(directory)
  const isPort = Number(port) > 0 && Number(port) <= 65_535
  if (host === undefined || !isPort || voterDirectoryId === undefined || isReservedUuid(voterDirectoryId)) {
    throw wrongUsage(
      `--initial-controllers: ${entry || 'an empty entry'} is not of the form ID@HOST:PORT:DIRECTORY_ID; samsa random-uuid prints a directory id`,
    )
  }
  return { voterId: Number(id), voterDirectoryId, endpoints: [{ name, host, port: Number(port) }] }
}
