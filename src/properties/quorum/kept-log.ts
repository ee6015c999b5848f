/** One node's metadata log, and a model of its batches and snapshots. Each batch has one record. */

import { BrokerSettings } from '../../broker/config/broker-settings.ts'
import { LogDirectory } from '../../broker/log/directory/log-directory.ts'
import { Observer } from '../../broker/observe/observer.ts'
import { MetadataLog } from '../../broker/quorum/metadata-log.ts'
import { type SnapshotId, snapshotFileName } from '../../broker/quorum/snapshots/snapshot-id.ts'
import { writeSnapshot } from '../../broker/quorum/snapshots/snapshot-writer.ts'
import { METADATA_PARTITION } from '../../protocol/constants.ts'
import type { Clock } from '../../world/clock.ts'
import { silentTrace } from '../../world/trace.ts'
import { SimulatedMachine } from '../fixtures/simulated-machine.ts'
import type { Context } from '../harness/property.ts'

export const LEASE_MS = 200
export const DELAY_MS_MAX = 300
export const CACHE_BYTES = 1500

interface KeptSnapshot extends SnapshotId {
  readonly timestamp: number
  leasedUntilUs?: number
  dueUs?: number
}

export class KeptLog {
  readonly machine: SimulatedMachine
  readonly context: Context
  log!: MetadataLog
  /** The epoch of each record, including those that a snapshot has replaced. */
  readonly epochs: number[] = []
  snapshots: KeptSnapshot[] = []
  /** Every snapshot that the log has had, by its end. */
  readonly written = new Map<number, KeptSnapshot>()
  /** The sizes of the last batches, which are cached. */
  cached: number[] = []
  startOffset = 0
  deliveredEnd = 0
  epoch = 1
  /** The log sees only this time, so that its limits are met exactly. */
  nowMs = 1000

  constructor(seed: number, context: Context) {
    this.machine = new SimulatedMachine(seed)
    this.context = context
  }

  async open(): Promise<this> {
    const { machine } = this
    const { rules } = this.context
    const clock: Clock = {
      wallMs: () => this.nowMs,
      monotonicUs: () => this.nowMs * 1000,
      setTimer: (delayUs, fire) => machine.world.clock.setTimer(delayUs, fire),
    }
    const common = {
      world: { ...machine.world, clock, sizes: { snapshotRetentionMs: DELAY_MS_MAX } },
      observer: new Observer(silentTrace),
    }
    const settings = new BrokerSettings({
      'internal.metadata.log.segment.bytes': '1024',
      'internal.metadata.cache.bytes': `${CACHE_BYTES}`,
      'controller.quorum.fetch.timeout.ms': `${LEASE_MS}`,
    })
    const directory = await machine.run(LogDirectory.open({ rules: rules.log, nodeId: 1, ...common }))
    this.log = await machine.run(MetadataLog.open({ settings, directory, rules: rules.quorum, ...common }))
    return this
  }

  async writeSnapshot(id: SnapshotId): Promise<void> {
    const { machine, nowMs: timestamp, context } = this
    const place = {
      world: machine.world,
      rules: context.rules.snapshots,
      directory: METADATA_PARTITION,
      name: snapshotFileName(id),
    }
    writeSnapshot(place, { epoch: id.epoch, lastContainedTimestamp: timestamp, records: [].values() }, () => undefined)
    await machine.runAll()
    this.written.set(id.endOffset, { timestamp, ...id })
    this.snapshots = [...this.snapshots, { timestamp, ...id }].sort((a, b) => a.endOffset - b.endOffset)
  }

  /** The files with this ending, by their offsets. */
  files(ending: string): { readonly offset: number; readonly bytes: number }[] {
    const names = this.machine
      .names(METADATA_PARTITION)
      .filter((name) => name.endsWith(ending))
      .sort()
    return names.map((name) => ({
      offset: Number.parseInt(name, 10),
      bytes: this.machine.node.disk.look(METADATA_PARTITION, name)!.length,
    }))
  }
}
