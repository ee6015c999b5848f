/**
 * The operator who changes the voters of a dynamic quorum. Its requests go in turn to the last leader and through a broker, and
 * several changes may be pending at once. It reads the voters and the directory ids from the model. A static quorum is
 * upgraded first. KIP-853.
 */

import { apis } from '../../protocol/apis.ts'
import { METADATA_PARTITION, UPGRADE_TYPE } from '../../protocol/constants.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import { Peers } from '../../wire/peers.ts'
import type { World } from '../../world/world.ts'
import { CONTROLLER_PORT } from '../devices/ports.ts'
import type { SimulatedMachines } from '../devices/simulated-machines.ts'
import type { Model } from '../model/model.ts'
import { isStatic } from '../model/quorum/voter-sets.ts'
import type { Plan } from '../plan/plan.ts'
import { NODE_USER, securityOf } from '../plan/security.ts'
import { bootstrapOf, controllerEndpointOf, listsOnlyItself } from '../plan/topology.ts'

export const QUORUM_OPERATOR = { id: 995, hostName: 'quorum-operator' } as const

const TIMEOUT_MS = 2000
const RETRY_US = 200_000
const ATTEMPTS_MAX = 40
const UPGRADE = {
  timeoutMs: TIMEOUT_MS,
  featureUpdates: [{ feature: 'kraft.version', maxVersionLevel: 1, upgradeType: UPGRADE_TYPE.upgrade }],
  validateOnly: false,
}

export class QuorumOperator {
  readonly #machines: SimulatedMachines
  readonly #plan: Plan
  readonly #model: Model
  /** The pending change of each node, with connections of its own. */
  readonly #changes = new Map<number, Peers>()
  /** The directories whose removal was ever requested. A delayed request may still remove them. */
  readonly #doubtful = new Set<Uuid | undefined>()
  #world: World | undefined
  #requests = 0

  constructor(machines: SimulatedMachines, plan: Plan, model: Model) {
    this.#machines = machines
    this.#plan = plan
    this.#model = model
  }

  /** The controllers on whose votes the quorum cannot rely. */
  get nonVoters(): readonly number[] {
    const { voters, voterSets, quorum } = this.#model
    const present = voterSets.presentIn(voterSets.committed)
    const hasMoved = (id: number) => (voterSets.committed.ports.get(id) ?? CONTROLLER_PORT) !== voterSets.portOf(id)
    return voters.filter(
      (id) =>
        quorum.wipedVoters.has(id) ||
        this.#model.node(id).rot.endangers(METADATA_PARTITION) ||
        !present.includes(id) ||
        this.#doubtful.has(voterSets.directoryOf(id)) ||
        hasMoved(id),
    )
  }

  add(node: number): void {
    this.#change(node, true)
  }

  remove(node: number): void {
    this.#change(node, false)
  }

  /** Abandons the pending changes. */
  close(): void {
    for (const node of [...this.#changes.keys()]) this.#end(node)
  }

  #change(node: number, isAddition: boolean): void {
    const { security } = this.#plan
    const { voterSets, quorum } = this.#model
    const isAlone = this.#plan.nodes.some((each) => each.id === node && listsOnlyItself(this.#plan, each))
    this.#end(node)
    this.#world ??= this.#machines.addNode(QUORUM_OPERATOR).startProcess()
    const world = this.#world
    const peers = new Peers({
      world,
      clientId: QUORUM_OPERATOR.hostName,
      setupTimeoutMs: TIMEOUT_MS,
      security: securityOf(NODE_USER, security?.controllers),
    })
    this.#changes.set(node, peers)
    const attempt = (left: number): void => {
      if (this.#changes.get(node) !== peers) return
      const listed = voterSets.committed.directories.get(node)
      const own = voterSets.directoryOf(node)
      const isEmpty = quorum.wipedVoters.has(node)
      const isDone = isAddition ? own !== undefined && listed === own && !isEmpty : listed === undefined
      const needsUpgrade = isStatic(voterSets.committed)
      if ((isDone && !needsUpgrade) || left === 0) return this.#end(node)
      const retry = (): void => void world.clock.setTimer(RETRY_US, () => attempt(left - 1))
      if (needsUpgrade) return peers.request(this.#nextAddress(), apis.updateFeatures, () => UPGRADE, TIMEOUT_MS, retry)
      const voterDirectoryId = listed ?? own
      // A node that lists only itself hears of the leader only as long as its former directory is a voter.
      if (voterDirectoryId === undefined || (isEmpty && isAlone)) return retry()
      const listeners = [this.#endpointOf(node)]
      const body = () => ({ clusterId: null, timeoutMs: TIMEOUT_MS, voterId: node, voterDirectoryId, listeners })
      if (listed === undefined) return peers.request(this.#nextAddress(), apis.addRaftVoter, body, TIMEOUT_MS, retry)
      this.#doubtful.add(listed)
      peers.request(this.#nextAddress(), apis.removeRaftVoter, body, TIMEOUT_MS, retry)
    }
    attempt(ATTEMPTS_MAX)
  }

  #nextAddress() {
    const brokers = bootstrapOf(this.#plan)
    const turn = this.#requests++
    if (turn % 2 === 1 && brokers.length > 0) return brokers[(turn >> 1) % brokers.length]!
    return this.#endpointOf(this.#model.quorum.lastLeader!)
  }

  #endpointOf(node: number) {
    return controllerEndpointOf(this.#plan, node, this.#model.voterSets.portOf(node))
  }

  #end(node: number): void {
    this.#changes.get(node)?.close()
    this.#changes.delete(node)
  }
}
