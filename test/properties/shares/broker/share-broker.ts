/**
 * The real parts of a broker that serve share groups: the share coordinator, the group coordinator, the share partitions and their
 * handlers. Logs, replication, the controller and the network are stand-ins. The simulator's model follows all of it.
 */

import { BrokerSettings } from '../../../../src/broker/config/broker-settings.ts'
import { ShareStateClient } from '../../../../src/broker/coordinator/share-state-client.ts'
import { ByteBudget } from '../../../../src/broker/delayed/byte-budget.ts'
import { Groups } from '../../../../src/broker/groups/groups.ts'
import type { Services } from '../../../../src/broker/handlers/services.ts'
import { MetadataImage } from '../../../../src/broker/metadata/image.ts'
import type { BrokerEvent } from '../../../../src/broker/observe/events.ts'
import { Observer } from '../../../../src/broker/observe/observer.ts'
import { Queues } from '../../../../src/broker/queues/queues.ts'
import type { Partitions } from '../../../../src/broker/replication/partitions.ts'
import { ShareCoordinator } from '../../../../src/broker/share-state/share-coordinator.ts'
import { ShareProgress } from '../../../../src/broker/share-state/share-progress.ts'
import type { Api } from '../../../../src/protocol/apis.ts'
import { CONFIG_RESOURCE, SHARE_STATE_TOPIC } from '../../../../src/protocol/constants.ts'
import { errorName } from '../../../../src/protocol/errors.ts'
import type { MetadataRecord } from '../../../../src/protocol/metadata-records/table.ts'
import type { Decoded, Encodable, Message } from '../../../../src/protocol/schema.ts'
import { simCodecs } from '../../../../src/sim/devices/sim-codecs.ts'
import type { AnyInvariant } from '../../../../src/sim/invariants/invariant.ts'
import type { ModelState } from '../../../../src/sim/model/model.ts'
import type { Queue } from '../../../../src/sim/model/queues/queue.ts'
import type { ShareState } from '../../../../src/sim/model/queues/share-state.ts'
import type { BufferPool } from '../../../../src/world/buffer-pool.ts'
import type { World } from '../../../../src/world/world.ts'
import { decoded, partitionRecord, topicIdOf, topicRecord } from '../../../support/broker/metadata-records.ts'
import { JudgedCluster } from '../../harness/invariants.ts'
import { type Context, ensure } from '../../harness/property.ts'
import { type MemoryPartition, MemoryPartitions } from './memory-partitions.ts'
import { Requests } from './requests.ts'
import { NODE, Schedule } from './schedule.ts'

export const GROUP = 'work'
export const OTHER_NODE = 2
/** After this time, every call to the share coordinator has ended. */
const CALL_MS_MAX = 800

const SETTINGS = {
  'share.coordinator.write.timeout.ms': 300,
  'offsets.commit.timeout.ms': 300,
  'internal.share.state.request.timeout.ms': 700,
  'internal.share.state.retry.ms': 30,
  'internal.request.timeout.ms': 700,
}

interface Options {
  readonly invariants: readonly AnyInvariant[]
  readonly settings: Readonly<Record<string, string | number>>
  /** The number of partitions of each topic. */
  readonly topics: Readonly<Record<string, number>>
  readonly groupSettings?: Readonly<Record<string, string | number>>
  readonly fetchBytes?: number
}

export class ShareBroker<State extends string = string> {
  readonly context: Context<State>
  readonly cluster: JudgedCluster
  readonly model: ModelState
  readonly schedule: Schedule
  readonly partitions: MemoryPartitions
  readonly requests: Requests
  readonly services: Services
  readonly image = new MetadataImage()
  /** The buffers that were taken from the pool and not returned. */
  readonly lent = new Set<ArrayBufferLike>()
  #topics = 0

  constructor(context: Context<State>, options: Options) {
    const settings = Object.fromEntries(
      Object.entries({ ...SETTINGS, ...options.settings }).map(([name, value]) => [name, String(value)]),
    )
    this.context = context
    this.cluster = new JudgedCluster({ invariants: options.invariants, settings })
    this.cluster.epochMs = 10 ** 12
    this.model = this.cluster.model
    this.schedule = new Schedule(this.cluster)
    const around = { cluster: this.cluster, schedule: this.schedule }
    this.partitions = new MemoryPartitions(around)
    this.requests = new Requests(around, () => this.services)
    this.services = this.#servicesWith(new BrokerSettings(settings), new ByteBudget(options.fetchBytes ?? 2 ** 26))
    this.model.apply({ type: 'ProcessReady', node: NODE })
    this.commit(
      decoded({ type: 'FeatureLevelRecord', version: 0, name: 'share.version', featureLevel: 1 }),
      ...Object.entries({ [SHARE_STATE_TOPIC]: 1, ...options.topics }).flatMap((topic) => this.newTopic(...topic)),
      ...Object.entries(options.groupSettings ?? {}).map((setting) => groupSetting(...setting)),
    )
    this.endStep()
  }

  get statePartition(): MemoryPartition {
    return this.partitions.get(SHARE_STATE_TOPIC, 0)!
  }

  get dataPartitions(): MemoryPartition[] {
    return this.partitions.all().filter(({ topic }) => !topic.startsWith('__'))
  }

  queueOf({ topicId, index }: Pick<MemoryPartition, 'topicId' | 'index'>): Queue {
    return this.model.queues.queueOf({ groupId: GROUP, topicId, partition: index })
  }

  /** The state according to the model, if the share coordinator is loaded. */
  stateOf(queue: Queue): ShareState | undefined {
    return this.model.queues.coordinators.termOf(queue)?.states.get(queue.id)
  }

  newTopic(name: string, partitions: number): MetadataRecord[] {
    const id = topicIdOf(++this.#topics)
    return [
      topicRecord(name, id),
      ...Array.from({ length: partitions }, (_, index) => partitionRecord(id, index, [NODE, OTHER_NODE])),
    ]
  }

  commit(...records: readonly MetadataRecord[]): void {
    const baseOffset = this.image.endOffset
    this.cluster.commitMetadata(...records)
    this.image.apply({ baseOffset, endOffset: baseOffset + records.length, epoch: 1, records })
    this.partitions.follow(this.image)
  }

  elect({ topicId, index }: MemoryPartition, leader: number): void {
    this.commit(decoded({ type: 'PartitionChangeRecord', version: 0, topicId, partitionId: index, leader }))
  }

  /** Sends a request on a connection of its own, and notes its first error. */
  ask<Request extends Message, Response extends Message>(
    clientId: string,
    api: Api<Request, Response>,
    body: Encodable<Request>,
    done?: (response: Decoded<Response>) => void,
  ): void {
    this.requests.send(this.requests.connect(clientId), api, body, (response) => {
      this.context.note(`the ${api.name} of ${clientId} gets ${errorName(errorIn(response))}`)
      done?.(response)
    })
  }

  endStep(ms = 1): void {
    this.schedule.pass(ms)
    const { shareCoordinator, groups, queues } = this.services
    for (const part of [shareCoordinator, groups, queues]) part.checkBetweenEvents()
  }

  /** Ends all faults, and waits for the timeouts that they have caused. */
  heal(): void {
    this.schedule.heal()
    for (const partition of this.partitions.all()) if (!partition.isLeader) this.elect(partition, NODE)
    this.endStep(CALL_MS_MAX)
  }

  /** Stops the parts in the broker's order. Each request must end, and no timer may be left. */
  stop(closeConnections?: () => void): void {
    const { queues, groups, shareState, shareProgress, shareCoordinator } = this.services
    this.model.applyTrace(NODE, { type: 'BrokerStopping' })
    for (const part of [queues, groups, shareState, shareProgress, shareCoordinator]) part.stop()
    closeConnections?.()
    this.schedule.heal()
    this.endStep()
    for (const part of [queues, groups, shareCoordinator]) part.checkStopped()
    const [pending] = this.requests.pending.values()
    ensure(!pending, `the ${pending?.api.name} of ${pending?.connection.clientId} has no response`)
    ensure(this.schedule.timers.size === 0, 'a timer is left after the broker has stopped')
  }

  #servicesWith(settings: BrokerSettings, fetchBytes: ByteBudget): Services {
    const { image, schedule: clock, requests: channel, lent } = this
    const { rules } = this.context
    const world = { clock, codecs: simCodecs, checksState: true } as unknown as World
    const trace = { listening: true, emit: (event: unknown) => this.model.applyTrace(NODE, event as BrokerEvent) }
    const observer = new Observer(trace, (level, line) => level !== 'info' && this.context.note(`${level}: ${line}`))
    const partitions = this.partitions as unknown as Partitions
    const shared = {
      world,
      clock,
      observer,
      settings,
      rules,
      image,
      partitions,
      hasFellowVoters: false,
      askController: () => undefined,
    }
    const shareCoordinator = new ShareCoordinator(shared)
    const shareState = new ShareStateClient({
      clock,
      channel,
      nodeId: 0,
      topic: shareCoordinator.topic,
      requestTimeoutMs: settings.value('internal.share.state.request.timeout.ms'),
      retryMs: settings.value('internal.share.state.retry.ms'),
    })
    const buffers = {
      take(length: number) {
        const bytes = new Uint8Array(length)
        lent.add(bytes.buffer)
        return bytes
      },
      give: ({ buffer }: Uint8Array) => lent.delete(buffer) && new Uint8Array(buffer).fill(0),
    } as unknown as BufferPool
    return {
      ...shared,
      fetchBytes,
      shareCoordinator,
      shareState,
      shareProgress: new ShareProgress(image, settings, shareState, channel as never),
      groups: new Groups({ shareState, ...shared }),
      queues: new Queues({ buffers, client: shareState, ...shared, rules: rules.queues }),
    } as unknown as Services
  }
}

export function groupSetting(name: string, value: string | number): MetadataRecord {
  return decoded({
    type: 'ConfigRecord',
    version: 0,
    resourceType: CONFIG_RESOURCE.group,
    resourceName: GROUP,
    name,
    value: String(value),
  })
}

function errorIn(part: object): number {
  const lists = Object.values(part).filter((field) => Array.isArray(field))
  return (part as { errorCode?: number }).errorCode || (lists.flat().map(errorIn).find(Boolean) ?? 0)
}
