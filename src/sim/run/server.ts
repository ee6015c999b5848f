/**
 * One node of the cluster in a run: its machine, the process on it, what really happened there (ghost state), and the
 * invariants that concern it alone.
 */

import { BrokerSettings } from '../../broker/config/broker-settings.ts'
import { DirectoryError } from '../../broker/log/directory/meta-properties.ts'
import type { BrokerEvent } from '../../broker/observe/events.ts'
import type { Rules } from '../../broker/rules.ts'
import { DiskError } from '../../world/disk.ts'
import type { SimNode } from '../devices/sim-node.ts'
import type { SimulatedMachines } from '../devices/simulated-machines.ts'
import { DiskView } from '../facts/disk-view.ts'
import type { SeenRequest, SeenResponse } from '../facts/wire-tap.ts'
import { Ghost, type LastEnd, type Loss } from '../invariants/ghost.ts'
import type { Judged } from '../invariants/invariant.ts'
import { type ObligationBase, ObligationWatch } from '../invariants/obligations/obligation-watch.ts'
import type { TimestampTypes } from '../invariants/timestamp-types.ts'
import { InvariantWatch } from '../invariants/watch.ts'
import type { Plan, PlannedNode } from '../plan/plan.ts'
import { isFlushedBeforeAnswer, type LogConfigs } from '../plan/topic-durability.ts'
import { hostNameOf, isCluster, settingsOf } from '../plan/topology.ts'
import { BrokerProcess, type BrokerProcessOptions } from './broker-process.ts'

/** What this promise is called: whatever lies in its directory, a broker wrote it, and goes on with it. */
export const STARTS = 'the broker starts on what it left'

/** What this promise is called: whoever makes room needs a broker for it, and nobody restarts one for want of room. */
export const LIVES_ON = 'a full disk ends no broker'

/** What a moment, and a little longer, are made of: see `Obliged`. */
const MOMENT_US = 15_000
const SLACK_US = 1_000_000
const SYNCS = 60
const LATE_TIMERS = 5

export interface ServerOptions {
  readonly machines: SimulatedMachines
  readonly plan: Plan
  readonly planned: PlannedNode
  readonly rules: Rules
  readonly configOf: LogConfigs
  readonly timestampTypes: TimestampTypes
  /** A promise is broken; the name is the invariant's. */
  readonly broken: (
    name: string,
    message: string,
    where?: { readonly partition?: string; readonly offset?: number },
  ) => void
  /** It has not done in time what it must; the name is the obligation's. */
  readonly late: ServerOptions['broken']
  /** Since when nothing has been in the broker's way. */
  readonly quietSinceUs: () => number
  /** As above, where a full disk is not in the way. */
  readonly quietButForRoomSinceUs: () => number
  /** Its broker is ready after a start. */
  readonly onServing: () => void
  /** Told instead of what damage excuses, of the invariant of that name. */
  readonly excused: (name: string) => void
  /** The broker found its disk damaged, and said so. */
  readonly onRefused: (message: string) => void
  readonly onLogLine: (message: string) => void
  /** A life of its process has ended, one way or another. */
  readonly onLifeEnded: (how: LastEnd) => void
  /** Its disk was replaced by an empty one. */
  readonly onWiped: () => void
  /** A crash took something of a log. */
  readonly onLoss: (loss: Loss) => void
  readonly mayEnd: BrokerProcessOptions['mayEnd']
  readonly hasReplica: Judged['hasReplica']
  readonly deletedBelow: Judged['deletedBelow']
}

export class Server {
  readonly planned: PlannedNode
  /** What people call it: `broker` where it is the only one. */
  readonly name: string
  readonly node: SimNode
  readonly process: BrokerProcess
  readonly ghost: Ghost
  readonly watch: InvariantWatch
  /** What counts of the time that it takes. */
  readonly obliged: ObligationBase
  readonly obligations: ObligationWatch
  readonly #options: ServerOptions
  #hasRefused = false

  constructor(options: ServerOptions) {
    const { machines, plan, planned, rules, configOf, broken, excused, onLogLine, onLifeEnded } = options
    this.#options = options
    const { loop } = machines
    const { id } = planned
    this.planned = planned
    this.name = hostNameOf(plan, id)
    this.node = machines.addNode({
      id,
      hostName: this.name,
      clock: { ...plan.clock, ...planned.clock },
      disk: { ...plan.disk, ...planned.disk },
    })
    const { node } = this
    const isReplicated = isCluster(plan)
    this.ghost = new Ghost((partition) => isFlushedBeforeAnswer(configOf(partition), partition), {
      isReplicated,
      onLoss: options.onLoss,
    })
    this.process = new BrokerProcess({
      machines,
      node,
      plan,
      planned,
      rules,
      mayEnd: options.mayEnd,
      onReady: () => this.#ready(),
      onEnded: (how) => {
        this.ghost.lifeEnded(how, loop.nowUs)
        onLifeEnded(how)
      },
      onBroken: (message, error) => this.#broken(message, error),
      onWiped: (isCovered) => {
        this.watch.onDiskWiped(isCovered)
        options.onWiped()
      },
      onRotted: (path) => this.ghost.damage.rotted(path),
      onStopFailed: (reason) => {
        if (isOfFullDisk(reason)) broken(LIVES_ON, `the broker cannot stop: ${reason.message}`)
      },
      onLogLine,
    })
    this.watch = new InvariantWatch({
      ghost: this.ghost,
      isServing: () => this.process.isReady && node.incarnation !== undefined,
      wallMs: () => node.clock.wallMs(node.incarnation === undefined ? loop.nowUs : loop.nowOf(node.incarnation)),
      wallAtEventMs: () => node.clock.wallMs(loop.nowUs),
      retentionOf: configOf,
      compactionOf: configOf,
      timestampTypeOf: (partition) => options.timestampTypes.of(partition),
      hasReplica: options.hasReplica,
      deletedBelow: options.deletedBelow,
      disk: () => this.disk(),
      broken: (name) => (message, where) => broken(name, message, where),
      excused,
    })
    this.obliged = this.#newObliged()
    this.obligations = new ObligationWatch(this.obliged)
  }

  #newObliged(): ObligationBase {
    const { machines, plan, planned, configOf, late, quietSinceUs, quietButForRoomSinceUs } = this.#options
    const { loop } = machines
    const settings = new BrokerSettings(settingsOf(plan, planned))
    const { disk, clock } = this.node
    const syncUs = Math.max(disk.profile.syncMinUs, disk.profile.syncMeanUs)
    return {
      ghost: this.ghost,
      nowUs: () => loop.nowUs,
      wallMs: () => clock.wallMs(loop.nowUs),
      configOf,
      quietSinceUs,
      quietButForRoomSinceUs,
      setting: (name) => Number(settings.value(name as Parameters<typeof settings.value>[0])),
      momentUs: MOMENT_US + LATE_TIMERS * clock.timersLateUs,
      syncUs,
      slackUs: SLACK_US + SYNCS * syncUs + LATE_TIMERS * clock.timersLateUs,
      disk: () => this.disk(),
      isServing: () => this.process.isReady && this.node.incarnation !== undefined,
      broken: (name) => (message, where) => late(name, message, where),
    }
  }

  get id(): number {
    return this.planned.id
  }

  /** Its broker found its disk damaged, and does not start on it any more. */
  get hasRefused(): boolean {
    return this.#hasRefused
  }

  /** What lies on its disk now. */
  disk(): DiskView {
    return new DiskView(this.node.disk)
  }

  onEvent(event: BrokerEvent): void {
    this.watch.onEvent(event)
    this.obligations.onEvent(event)
  }

  onRequest(request: SeenRequest): void {
    this.watch.onRequest(request)
  }

  onResponse(response: SeenResponse): void {
    this.watch.onResponse(response)
  }

  /** The process ended itself; where that is for what it found in its directory, it would do so in every life. */
  onHalted(reason: Error): void {
    this.process.halted()
    if (isOfFullDisk(reason)) this.#options.broken(LIVES_ON, `the broker halts: ${reason.message}`)
    if (reason instanceof DirectoryError) this.#broken(`the broker halts: ${reason.name}: ${reason.message}`, reason)
  }

  #ready(): void {
    this.watch.onReady()
    this.ghost.ready()
    this.#options.onServing()
  }

  #broken(message: string, error: unknown): void {
    const { broken, onRefused } = this.#options
    if (!this.ghost.damage.hasStruck || !(error instanceof DirectoryError)) {
      return broken(STARTS, message)
    }
    this.#hasRefused = true
    onRefused(message)
    this.process.keepDown()
  }
}

function isOfFullDisk(reason: Error): boolean {
  return reason instanceof DiskError && reason.code === 'FULL'
}
