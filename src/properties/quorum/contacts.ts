/** What a controller knows of the other voters, with a model of where and when it must call them. */

import { BrokerSettings } from '../../broker/config/broker-settings.ts'
import type { ClusterPlace } from '../../broker/config/cluster-settings.ts'
import { Observer } from '../../broker/observe/observer.ts'
import type { SendToPeer } from '../../broker/quorum/outbox.ts'
import type { QuorumLeader } from '../../broker/quorum/quorum.ts'
import type { QuorumNodeOptions } from '../../broker/quorum/quorum-node-options.ts'
import type { RaftState, ReplicaProgress } from '../../broker/quorum/raft/raft-state.ts'
import { Announcements } from '../../broker/quorum/voters/announcements.ts'
import { VoterHistory } from '../../broker/quorum/voters/voter-history.ts'
import { VoterLinks } from '../../broker/quorum/voters/voter-links.ts'
import type { Voter } from '../../broker/quorum/voters/voter-set.ts'
import type { BeginQuorumEpochRequest } from '../../protocol/messages/53-begin-quorum-epoch.ts'
import type { Peers } from '../../wire/peers.ts'
import type { Address } from '../../world/network.ts'
import { silentTrace } from '../../world/trace.ts'
import { ManualClock } from '../harness/manual-clock.ts'
import { type Context, ensure } from '../harness/property.ts'

export const SELF = 1
export const IDS = [0, SELF, 2]
export const HALF_FETCH_TIMEOUT_MS = 100
export const OWN_PORT = 9093
const BOOTSTRAP_PORT = 7000
export const addressAt = (port: number): Address => ({ host: 'host', port })
const staticPortOf = (id: number): number => 8000 + id

interface Call {
  readonly port: number
  readonly body: Partial<BeginQuorumEpochRequest>
  end(response: object | undefined): void
}

export class Contacts {
  readonly clock = new ManualClock()
  readonly history: VoterHistory
  readonly links: VoterLinks
  readonly announcements: Announcements
  readonly leader = { leaderId: -1, epoch: 1 }
  readonly replicas = new Map<string, ReplicaProgress>()
  readonly calls: Call[] = []
  readonly lines: string[] = []
  /** The voters of each record in the log. Other records have none. */
  readonly log: (readonly Voter[])[] = []
  snapshotEnd = 0
  heard: (QuorumLeader & { readonly port: number }) | undefined
  /** The ends of the announcements in flight, by voter. */
  readonly announced = new Map<number, () => void>()
  readonly setup: { readonly isStatic: boolean; readonly prefersSettings: boolean }
  readonly context: Context

  constructor(setup: Contacts['setup'], context: Context) {
    const { clock, leader, replicas } = this
    const ids = setup.isStatic ? IDS : []
    const history = new VoterHistory(ids)
    const node = {
      leader,
      highWatermark: 0,
      get voterSet() {
        return history.latest
      },
      get state() {
        return {
          election: leader,
          role: { kind: leader.leaderId === SELF ? 'leader' : 'follower', replicas },
        } as unknown as RaftState
      },
    }
    const place = {
      nodeId: SELF,
      bootstrapServers: [addressAt(BOOTSTRAP_PORT)],
      voters: new Map(ids.map((id) => [id, addressAt(staticPortOf(id))])),
      listeners: { controller: [{ name: 'UNADVERTISED' }, { name: 'CONTROLLER', advertised: addressAt(OWN_PORT) }] },
    } as unknown as ClusterPlace
    const request: Peers['request'] = ({ port }, api, body, _, done) =>
      this.calls.push({
        port,
        body: body(api.versions.max) as never,
        end: (response) => done((response ? undefined : {}) as never, response as never),
      })
    const send: SendToPeer = (id, _, done) => {
      ensure(!this.announced.has(id), `voter ${id} is called again before it has responded`)
      this.announced.set(id, () => done(undefined))
    }
    this.setup = setup
    this.context = context
    this.history = history
    this.links = new VoterLinks({
      clock,
      place,
      clusterId: 'cluster',
      rules: context.rules.quorum,
      peers: { request } as Peers,
      quorum: () => node,
      observer: new Observer(silentTrace, (_, line) => this.lines.push(line)),
      settings: new BrokerSettings({ 'internal.controller.quorum.voters.moved': `${setup.prefersSettings}` }),
    })
    const options = {
      send,
      world: { clock },
      timeouts: { fetchUs: 2000 * HALF_FETCH_TIMEOUT_MS },
      directory: { meta: { nodeId: SELF } },
    }
    this.announcements = new Announcements(options as unknown as QuorumNodeOptions, node)
  }

  get isDynamic(): boolean {
    return !this.setup.isStatic || this.votersBelow().length > 0
  }

  votersBelow(endOffset = Infinity): readonly Voter[] {
    return this.log.findLast((voters, offset) => offset < endOffset && voters.length > 0) ?? []
  }

  portOf(id: number): number | undefined {
    const { setup, heard, leader } = this
    if (id < 0) return id === -2 ? BOOTSTRAP_PORT : undefined
    if (setup.isStatic && (setup.prefersSettings || !this.isDynamic)) return staticPortOf(id)
    if (id === SELF) return OWN_PORT
    if (heard?.leaderId === id && heard.epoch >= leader.epoch) return heard.port
    if (heard?.leaderId === id) this.context.reach('leader-address-outdated')
    return this.votersBelow().find(({ voterId }) => voterId === id)?.endpoints[1]?.port
  }

  pass(ms: number): void {
    this.clock.nowUs += ms * 1000
    while (this.clock.nextUs <= this.clock.nowUs) this.clock.fireNext()
  }
}
