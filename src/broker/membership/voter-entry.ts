/**
 * Keeps this controller's entry in the voter set of a dynamic quorum up to date, so that a voter can move to another address.
 * It does nothing in a static quorum. KIP-853.
 */

import { apis } from '../../protocol/apis.ts'
import type { Encodable } from '../../protocol/schema.ts'
import { assert } from '../../world/assert.ts'
import { isPendingIfSet, type Timer } from '../../world/clock.ts'
import type { World } from '../../world/world.ts'
import { type ClusterPlace, isOnlyController } from '../config/cluster-settings.ts'
import type { LogDirectory } from '../log/directory/log-directory.ts'
import type { Observer } from '../observe/observer.ts'
import { KRAFT_VERSIONS } from '../quorum/kraft-version.ts'
import type { Quorum, QuorumListener } from '../quorum/quorum.ts'
import { endpointsOf, isUnchanged, type VoterSet } from '../quorum/voters/voter-set.ts'
import type { ControllerChannel } from './controller-channel.ts'

export interface VoterEntryOptions {
  readonly world: World
  readonly observer: Observer
  readonly place: ClusterPlace
  readonly directory: LogDirectory
  readonly quorum: Pick<Quorum, 'leader' | 'voterSet'>
  readonly channel: Pick<ControllerChannel, 'request'>
}

/** The timeout of a request, and the time from its end to the next one, in ms. */
const REQUEST_MS = 1000

export class VoterEntry implements QuorumListener {
  readonly #options: VoterEntryOptions
  /** The last set that needed no update. */
  #checked: VoterSet | undefined
  #mayRequest = false
  /** Set from the decision to request an update until the request has ended. */
  #sending: Timer | undefined
  #pause: Timer | undefined
  #isStopped = false
  #hasWarned = false

  constructor(options: VoterEntryOptions) {
    this.#options = options
  }

  /** Call it once the node has caught up and opened its controller listeners. */
  start(): void {
    const { quorum, directory, observer } = this.#options
    const { nodeId, directoryId } = directory.meta
    const { directories } = quorum.voterSet
    const listed = directories?.get(nodeId)
    if (directories !== undefined && listed !== directoryId) {
      const first = listed === undefined ? '' : `remove the voter ${nodeId} with its former directory ${listed}, and `
      observer.info(`this controller is not a voter; to make it one, ${first}add it with kafka-metadata-quorum`)
    }
    this.#resume()
  }

  advanced(): void {
    const { world, place, directory, quorum } = this.#options
    const { voterSet, leader } = quorum
    if (voterSet === this.#checked || !this.#mayRequest) return
    this.#warnIfAlone(voterSet)
    const { clusterId, nodeId: voterId, directoryId: voterDirectoryId } = directory.meta
    const endpoints = endpointsOf(place.listeners.controller)
    const own = { voterId, voterDirectoryId, endpoints, kRaftVersionFeature: KRAFT_VERSIONS }
    const stored = voterSet.members.find((voter) => voter.voterId === voterId)
    if (stored?.voterDirectoryId !== voterDirectoryId || isUnchanged(stored, own)) {
      this.#checked = voterSet
      return
    }
    assert(this.#sending === undefined && this.#pause === undefined, 'a voter requests one update at a time')
    this.#mayRequest = false
    const body = { clusterId, currentLeaderEpoch: leader.epoch, listeners: endpoints, ...own }
    // The leader may be this node, which is in the middle of a delivery.
    this.#sending = world.clock.setTimer(0, () => this.#request(body))
  }

  stop(): void {
    this.#isStopped = true
    this.#pause?.cancel()
    this.#pause = undefined
  }

  /** Call it only after `start`. */
  checkBetweenEvents(): void {
    const states = [this.#mayRequest, this.#sending !== undefined, this.#pause !== undefined].filter(Boolean)
    assert(this.#isStopped || states.length === 1, 'a voter watches its entry, requests an update, or waits to retry')
    assert(isPendingIfSet(this.#pause), 'the pause between two updates ends')
    assert(!this.#mayRequest || this.#checked !== undefined, 'a voter looks at its entry when it starts')
  }

  checkStopped(): void {
    assert(this.#isStopped && this.#pause === undefined, 'a stopped voter does not retry its update')
  }

  #request(body: Encodable<typeof apis.updateRaftVoter.request>): void {
    const { world, channel } = this.#options
    channel.request(apis.updateRaftVoter, body, REQUEST_MS, () => {
      this.#sending = undefined
      // An idle quorum commits nothing that would prompt the next attempt.
      if (!this.#isStopped) this.#pause = world.clock.setTimer(REQUEST_MS * 1000, () => this.#resume())
    })
  }

  #resume(): void {
    this.#pause = undefined
    this.#mayRequest = true
    this.advanced()
  }

  #warnIfAlone({ voters }: VoterSet): void {
    const { place, observer } = this.#options
    if (this.#hasWarned || !isOnlyController(place) || voters.every((id) => id === place.nodeId)) return
    this.#hasWarned = true
    observer.warn(
      'the quorum has other voters, but the settings of this controller name none of them. After the loss of its disk it could ' +
        'start a second quorum; list all controllers in controller.quorum.bootstrap.servers, and remove controller.quorum.voters',
      { cause: 'configuration' },
    )
  }
}
