/** A node with only its metadata log, its controller and its membership. They start and stop in the order of `Broker`. */

import type { BrokerOptions } from '../../broker/broker.ts'
import { BrokerSettings } from '../../broker/config/broker-settings.ts'
import { clusterPlace, isOnlyController, mayHaveFellowVoters } from '../../broker/config/cluster-settings.ts'
import { bootstrap, firstRecords } from '../../broker/controller/bootstrap.ts'
import { LogDirectory } from '../../broker/log/directory/log-directory.ts'
import { guardedDisk } from '../../broker/log/room/guarded-disk.ts'
import { Room } from '../../broker/log/room/room.ts'
import { VoterEntry } from '../../broker/membership/voter-entry.ts'
import { followQuorum } from '../../broker/metadata/follow-quorum.ts'
import { MetadataImage } from '../../broker/metadata/image.ts'
import { SnapshotKeeper } from '../../broker/metadata/snapshot-keeper.ts'
import type { TracedRequest } from '../../broker/observe/events.ts'
import { Observer } from '../../broker/observe/observer.ts'
import {
  controllerChannelOf,
  controllerOf,
  lifecycleOf,
  type Parts,
  type PartsOptions,
  quorumOf,
  registrationOf,
} from '../../broker/parts.ts'
import type { SimWorld } from '../../sim/devices/sim-node.ts'
import type { SeenRequest } from '../../sim/facts/wire-tap.ts'
import { promised } from '../../world/promises.ts'
import type { World } from '../../world/world.ts'
import { handleOnController } from '../harness/handlers.ts'
import type { Links } from './links.ts'

export class QuorumMember {
  readonly parts: Parts
  /** The world of the process. `parts.world` is a copy, whose `alive` stays true after the process has died. */
  readonly machine: SimWorld
  readonly #links: Links
  readonly #entry: VoterEntry | undefined
  readonly #snapshots: SnapshotKeeper

  static async open(machine: SimWorld, options: BrokerOptions, links: Links): Promise<QuorumMember> {
    const { rules, clusterId, isNewNode, beforeApply } = options as Required<BrokerOptions>
    const settings = new BrokerSettings(options.settings)
    const place = clusterPlace(settings, options)
    const observer = new Observer(machine.trace)
    const room = new Room({ reserveBytes: settings.value('internal.disk.reserve.bytes'), observer, ...machine })
    const world: World = { ...machine, disk: guardedDisk(machine.disk, room) }
    const identity = { nodeId: place.nodeId, clusterId }
    const directory = await LogDirectory.open({
      world,
      observer,
      room,
      rules: rules.log,
      ...identity,
      mayFound: isOnlyController(place),
      isDynamic: place.isController && place.isDynamic,
      needsAdmission: mayHaveFellowVoters(place) && !isNewNode && rules.quorum.distrustsEmptyVoters,
    })
    const given = { world, observer, settings, place, rules, directory, beforeApply, ...identity }
    return new QuorumMember(given as Parts & PartsOptions, machine, links)
  }

  private constructor(parts: Parts & PartsOptions, machine: SimWorld, links: Links) {
    const { world, observer, rules, nodeId, beforeApply } = parts
    const peers = links.peersOf(nodeId, world)
    Object.assign(parts, quorumOf(parts, peers, undefined), { image: new MetadataImage() })
    // The links end a stopped node's calls.
    const pool = { request: peers.request, close: () => undefined }
    const { quorum, image } = parts
    const controller = controllerOf(parts, quorum, undefined)
    Object.assign(parts, {
      controller,
      channel: controllerChannelOf(
        parts,
        parts,
        () => pool,
        () => parts,
      ),
    })
    Object.assign(parts, { lifecycle: lifecycleOf(parts), registration: registrationOf(parts) })
    followQuorum(image, quorum, {
      world,
      observer,
      rules: rules.metadata,
      beforeApply: (type) => beforeApply('image', type),
    })
    quorum.listen(controller)
    this.parts = parts
    this.machine = machine
    this.#links = links
    this.#entry = parts.registration && new VoterEntry(parts)
    if (this.#entry !== undefined) quorum.listen(this.#entry)
    this.#snapshots = new SnapshotKeeper({ ...parts, rules: rules.snapshots })
    image.onPublished(() => parts.lifecycle.applied())
  }

  async start(): Promise<this> {
    const { world, directory, place, quorum, controller, image, registration, lifecycle, nodeId } = this.parts
    const records = place.isController ? await firstRecords(world) : []
    quorum.listen({ elected: () => bootstrap(controller, image, records) })
    await directory.start(async () => {
      await quorum.start()
      for (const { listen } of place.listeners.controller)
        this.#links.listen(nodeId, this.machine, listen.port, (request, respond) => this.#handle(request, respond))
      await this.#until((done) => quorum.whenCaughtUp(done))
      registration?.start()
      this.#entry?.start()
      if (!place.isBroker) return
      lifecycle.start()
      await this.#until((done) => lifecycle.whenKnown(done))
    })
    if (place.isBroker) await this.#until((done) => lifecycle.ready(done))
    this.#snapshots.started()
    return this
  }

  async stop(): Promise<void> {
    const { observer, directory, place, quorum, controller, registration, lifecycle, channel, nodeId } = this.parts
    registration?.stop()
    observer.tell({ type: 'BrokerStopping' })
    if (place.isBroker) await this.#until((done) => lifecycle.shutDown(done))
    this.#entry?.stop()
    await this.#until((done) => quorum.stop(done))
    this.#links.close(nodeId)
    await this.#until((done) => this.#snapshots.stop(done))
    channel.close()
    await directory.stop(lifecycle.epoch)
    for (const part of [quorum, controller, this.#entry]) part?.checkStopped()
    observer.tell({ type: 'BrokerStopped' })
  }

  checkBetweenEvents(): void {
    for (const part of [this.parts.quorum, this.parts.controller, this.#entry, this.#snapshots])
      part?.checkBetweenEvents()
  }

  #handle({ api, version, body, clientId, correlationId }: SeenRequest, respond: (response: object) => void): void {
    const request = { body } as TracedRequest
    this.parts.observer.tell({ type: 'RequestStarted', api: api.key, clientId, correlationId, request })
    handleOnController(this.parts, { api, version, body }, respond)
  }

  #until(start: (done: () => void) => void): Promise<void> {
    return promised<void>(this.parts.world.promises, (done) => start(() => done(undefined, undefined)))
  }
}
