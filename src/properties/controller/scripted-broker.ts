/** What a controller sees of a broker: its registrations and heartbeats. */

import { REGISTERED_FEATURES } from '../../broker/metadata/features.ts'
import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import { directoryOf, topicIdOf } from '../fixtures/metadata-records.ts'
import { CLUSTER_ID, type ControllerNode } from './controller-node.ts'

export class ScriptedBroker {
  readonly id: number
  /** −1 until the current process has registered. */
  epoch = -1
  directory: Uuid
  isStopping = false
  readonly #node: ControllerNode
  readonly #rack: string | null
  #incarnation = 0
  #cleanEpoch = -1

  constructor(node: ControllerNode, id: number, rack: string | null) {
    this.id = id
    this.directory = directoryOf(id)
    this.#node = node
    this.#rack = rack
  }

  get registration() {
    const { id } = this
    return {
      brokerId: id,
      clusterId: CLUSTER_ID,
      incarnationId: topicIdOf(this.#incarnation),
      rack: this.#rack,
      listeners: [],
      features: REGISTERED_FEATURES,
      logDirs: [this.directory],
      previousBrokerEpoch: this.#cleanEpoch,
    }
  }

  get heartbeat() {
    const currentMetadataOffset = this.#node.image.endOffset - 1
    return {
      brokerId: this.id,
      brokerEpoch: this.epoch,
      currentMetadataOffset,
      wantFence: false,
      wantShutDown: this.isStopping,
    }
  }

  restart(how: 'cleanly' | 'after a crash' | 'on an empty disk'): void {
    if (how === 'cleanly') this.#node.tell({ type: 'LogsClosing' }, this.id)
    this.#node.tell({ type: 'BrokerStarting', clean: how === 'cleanly' }, this.id)
    this.#incarnation++
    this.#cleanEpoch = how === 'cleanly' ? this.epoch : -1
    if (how === 'on an empty disk') this.directory = directoryOf(10 * this.#incarnation + this.id)
    this.epoch = -1
    this.isStopping = false
  }

  /** Sends a registration or a heartbeat, whichever is due. */
  call(): void {
    const node = this.#node
    const { id, epoch } = this
    const incarnation = this.#incarnation
    const isCurrent = () => incarnation === this.#incarnation && epoch === this.epoch
    if (epoch >= 0)
      return node.send(apis.brokerHeartbeat, this.heartbeat, ({ errorCode: code, shouldShutDown }) => {
        if (isCurrent() && code === errorCode.STALE_BROKER_EPOCH) this.epoch = -1
        if (isCurrent() && shouldShutDown) this.restart('cleanly')
      })
    node.send(apis.brokerRegistration, this.registration, ({ errorCode: code, brokerEpoch }) => {
      if (!isCurrent() || code !== errorCode.NONE) return
      this.epoch = brokerEpoch
      node.tell({ type: 'BrokerRegistered', brokerId: id, brokerEpoch }, id)
    })
  }
}

/** Registers and unfences a broker for each letter of `racks`. A hyphen stands for no rack. */
export function joinBrokers(node: ControllerNode, racks: string): readonly ScriptedBroker[] {
  const brokers = [...racks].map((rack, at) => new ScriptedBroker(node, at + 1, rack === '-' ? null : rack))
  for (const broker of [...brokers, ...brokers]) {
    broker.call()
    node.settle()
  }
  return brokers
}
