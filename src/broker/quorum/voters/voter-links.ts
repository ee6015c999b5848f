/**
 * Finds the controllers by their ids, and sends them the quorum's requests.
 *
 * A static voter is at its address in the settings, and a dynamic one at that in the voter set. This node's log may be too old
 * to have the leader, so the address that came with the last news of a leader counts too, until its epoch is over. KIP-853.
 */

import { apis } from '../../../protocol/apis.ts'
import type { Peers } from '../../../wire/peers.ts'
import type { Clock } from '../../../world/clock.ts'
import type { Address } from '../../../world/network.ts'
import type { BrokerSettings } from '../../config/broker-settings.ts'
import type { ClusterPlace } from '../../config/cluster-settings.ts'
import { controllerListenerNames } from '../../config/node-listeners.ts'
import type { Observer } from '../../observe/observer.ts'
import { KRAFT_VERSION } from '../kraft-version.ts'
import type { Quorum, QuorumLeader } from '../quorum.ts'
import type { PeerAnswer, PeerRequest } from '../raft/raft-events.ts'
import { askForPiece, sendToVoter } from '../raft-wire.ts'
import type { QuorumRules } from '../rules.ts'
import type { SnapshotPiece } from '../snapshot-download.ts'
import type { PieceRequest } from '../snapshot-replacement.ts'
import { endpointsOf, type Voter } from './voter-set.ts'

export interface VoterLinksOptions {
  readonly clock: Clock
  readonly observer: Observer
  readonly settings: BrokerSettings
  readonly rules: QuorumRules
  readonly place: ClusterPlace
  readonly clusterId: string
  readonly peers: Peers
  readonly quorum: () => Pick<Quorum, 'leader' | 'voterSet'>
}

export class VoterLinks {
  /** The listener on which nodes connect to controllers. */
  readonly listenerName: string
  /** They count down from −2, as in Kafka. */
  readonly bootstrapIds: readonly number[]
  readonly #options: VoterLinksOptions
  readonly #timeoutMs: number
  readonly #prefersSettings: boolean
  readonly #logged = new Set<string>()
  /** The last address at which each voter has not responded. */
  readonly #unreachable = new Map<number, string>()
  #leader: (QuorumLeader & { readonly address: Address }) | undefined

  constructor(options: VoterLinksOptions) {
    this.#options = options
    this.listenerName = controllerListenerNames(options.settings)[0]!
    this.bootstrapIds = options.place.bootstrapServers.map((_, index) => -2 - index)
    this.#timeoutMs = options.settings.value('controller.quorum.request.timeout.ms')
    this.#prefersSettings = options.settings.value('internal.controller.quorum.voters.moved')
  }

  /** Returns undefined if the address is unknown. A single node may have none. */
  addressOf(id: number): Address | undefined {
    const { place, quorum, rules } = this.#options
    if (id < 0) return place.bootstrapServers[-2 - id]
    const { directories, members } = quorum().voterSet
    if ((directories === undefined || this.#prefersSettings) && place.voters.has(id)) return place.voters.get(id)
    if (id === place.nodeId) return this.addressIn(endpointsOf(place.listeners.controller))
    const heard = id === this.#leader?.leaderId ? this.#leader : undefined
    if (heard !== undefined && rules.isLeaderAddressValid(heard.epoch, quorum().leader.epoch)) return heard.address
    return this.addressIn(members.find(({ voterId }) => voterId === id)?.endpoints ?? [])
  }

  /** The endpoint to which this node would connect. */
  addressIn(endpoints: Voter['endpoints']): Address | undefined {
    const found = endpoints.find(({ name }) => name.toUpperCase() === this.listenerName)
    return found && { host: found.host, port: found.port }
  }

  /** Whether the voter set has this address for a voter already, or it is that of this node's own listener. */
  isKnownAddress(id: number, { host, port }: Address): boolean {
    const { place, quorum } = this.#options
    const stored = quorum().voterSet.members.find(({ voterId }) => voterId === id)?.endpoints ?? []
    const own = id === place.nodeId ? endpointsOf(place.listeners.controller) : []
    return [this.addressIn(stored), this.addressIn(own)].some((known) => known?.host === host && known.port === port)
  }

  /** Logs that a voter has not responded at the address that it reports. The voter retries, so this is logged once for each address. */
  noteUnreachable(id: number, { host, port }: Address): void {
    const address = `${host}:${port}`
    if (this.#unreachable.get(id) === address) return
    this.#unreachable.set(id, address)
    this.#options.observer.info(
      `controller ${id} reports the address ${address} but does not respond there, so the voters keep its former address for now. ` +
        'If that lasts, check its advertised.listeners',
    )
  }

  /** The `nodeEndpoints` of a response that names this leader. */
  nodeEndpoints(leaderId: number): readonly (Address & { readonly nodeId: number })[] {
    const address = this.addressOf(leaderId)
    return address === undefined ? [] : [{ nodeId: leaderId, ...address }]
  }

  /** Keeps the address of a leader, unless its epoch is over. */
  heardOf({ leaderId, epoch }: QuorumLeader, address: Address | undefined): void {
    const { place, quorum } = this.#options
    if (address === undefined || leaderId === place.nodeId || epoch < quorum().leader.epoch) return
    this.#leader = { leaderId, epoch, address }
  }

  /** See `SendToPeer`. */
  send(to: number, request: PeerRequest, done: (answer: PeerAnswer | undefined) => void): void {
    const { clock, observer, peers, clusterId, place, quorum } = this.#options
    const address = this.addressOf(to)
    if (address === undefined) return void clock.setTimer(0, () => done(undefined))
    const electorate = quorum().voterSet
    if (observer.watching && request.kind !== 'fetch' && electorate.directories !== undefined) {
      observer.tell({ type: 'VoterCalled', voterId: to, port: address.port })
    }
    const call = {
      clusterId,
      electorate,
      timeoutMs: this.#timeoutMs,
      leaderEndpoints: electorate.directories === undefined ? [] : endpointsOf(place.listeners.controller),
      onForeign: () => this.#logOnce('error', this.#foreignText(to, address)),
      onDenied: () => this.#logOnce('warn', deniedText(to)),
    }
    sendToVoter(peers, address, call, request, (answer) => {
      if (answer !== undefined) this.heardOf(answer, answer.leaderAddress)
      done(answer)
    })
  }

  /** See `AskVoterForPiece`. */
  askForPiece(to: number, asked: PieceRequest, done: (piece: SnapshotPiece) => void): void {
    const { clock, peers, clusterId } = this.#options
    const address = this.addressOf(to)
    if (address === undefined) clock.setTimer(0, () => done(undefined))
    else askForPiece(peers, address, clusterId, this.#timeoutMs, asked, done)
  }

  /** Asks a controller for its levels of `kraft.version`. `done` receives undefined if it does not respond. */
  askForLevels(address: Address, done: (levels: Voter['kRaftVersionFeature'] | undefined) => void): void {
    const body = () => ({ clientSoftwareName: 'samsa', clientSoftwareVersion: 'unknown' })
    this.#options.peers.request(address, apis.apiVersions, body, this.#timeoutMs, (_error, response) => {
      const range = response?.supportedFeatures.find(({ name }) => name === KRAFT_VERSION)
      done(response && { minSupportedVersion: range?.minVersion ?? 0, maxSupportedVersion: range?.maxVersion ?? 0 })
    })
  }

  #logOnce(level: 'warn' | 'error', text: string): void {
    if (!this.#logged.has(text)) this.#options.observer[level](text, { cause: 'configuration' })
    this.#logged.add(text)
  }

  #foreignText(id: number, { host, port }: Address): string {
    const { clusterId, place } = this.#options
    const what = `${nameOf(id)} at ${host}:${port} belongs to another cluster than this node (cluster ${clusterId})`
    const setting = place.voters.has(id) ? 'controller.quorum.voters' : 'controller.quorum.bootstrap.servers'
    return `${what}; its responses are ignored. Check ${setting}, and that this node uses the right data directory`
  }
}

function deniedText(id: number): string {
  return `${nameOf(id)} denies this node's requests. Add this node's principal, which that controller logs, to its super.users`
}

function nameOf(id: number): string {
  return id < 0 ? 'a bootstrap server' : `controller ${id}`
}
