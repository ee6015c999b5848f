/** The processes of a running scene, and what each act does to them. */

import { offsetFileName } from '../../broker/log/files.ts'
import type { SimDisk } from '../../sim/devices/sim-disk/sim-disk.ts'
import type { SimulatedMachines } from '../../sim/devices/simulated-machines.ts'
import type { SceneApp } from '../scenes/app.ts'
import {
  ADMIN,
  clientsOf,
  clusterOf,
  inCluster,
  machinesOf,
  nodesIn,
  type Send,
  shareGroupsOf,
  sparesOf,
  topicsOf,
} from '../scenes/scene.ts'
import { type Act, endsProcess } from '../script/act.ts'
import { effectOf } from '../script/settings.ts'
import { Admin } from './admin.ts'
import type { App } from './apps/app.ts'
import { appPrograms } from './apps/table.ts'
import { ConsumerProgram } from './consumer-program.ts'
import { LinkFaults } from './link-faults.ts'
import { nodeProgram } from './node-program.ts'
import { type Program, SceneProcess } from './process.ts'
import { ProducerProgram } from './producer-program.ts'
import { hostNameOf, type Surroundings } from './surroundings.ts'

/** The delay in each direction between a mirror and its source cluster. It is exaggerated, so that a class can see it. */
const DISTANCE_US = 300_000

/** Returns the program that a machine runs in place of its usual one. */
export type Recast = (who: string, usual: Program, around: Surroundings) => Program

export class Cast {
  readonly links = new LinkFaults()
  readonly #machines: SimulatedMachines
  readonly #around: Surroundings
  readonly #recast: Recast | undefined
  readonly #numbers: ReadonlyMap<string, number>
  readonly #processes = new Map<string, SceneProcess>()
  readonly #producers: ReadonlyMap<string, ProducerProgram>
  readonly #consumers: ReadonlyMap<string, ConsumerProgram>
  readonly #apps: ReadonlyMap<string, App>
  /** The spare machines that have not been started yet. */
  readonly #spares: Set<string>
  readonly #admin: Admin
  /** Rolling restarts run one after another. */
  #rolling = Promise.resolve()

  constructor(machines: SimulatedMachines, around: Surroundings, recast?: Recast) {
    const { scene } = around
    this.#machines = machines
    this.#around = around
    this.#recast = recast
    this.#numbers = machinesOf(scene)
    this.#producers = new Map(scene.producers.map((each) => [each.name, new ProducerProgram(each, around)]))
    this.#consumers = new Map(scene.consumers.map((each) => [each.name, new ConsumerProgram(each, around)]))
    this.#apps = new Map(scene.apps?.map((each) => [each.name, appPrograms[each.program](each, around)]))
    for (const node of scene.nodes) this.#add(String(node.id), hostNameOf(node.id), nodeProgram(node, around))
    for (const [name, program] of [...this.#producers, ...this.#consumers, ...this.#apps])
      this.#add(name, name, program)
    this.#spares = new Set(sparesOf(scene))
    for (const name of this.#spares) this.#process(name).reserve()
    this.#admin = new Admin(machines.addNode({ id: this.#numbers.get(ADMIN)!, hostName: ADMIN }).startProcess(), around)
  }

  /** Resolves when the topics exist, and all nodes, registries and mirrors serve. */
  async startCluster(): Promise<void> {
    const { scene } = this.#around
    await Promise.all(scene.nodes.map(({ id }) => this.#process(String(id)).restart()))
    await this.#admin.createTopics(topicsOf(scene).filter(({ cluster }) => cluster === undefined))
    for (const group of shareGroupsOf(scene)) await this.#admin.startAtEarliest(group)
    if (scene.firstOffset !== undefined) await this.#admin.skipOffsets(scene.firstOffset)
    for (const name of this.#appsIn('registry', 'mirror')) await this.#process(name).restart()
  }

  startClients(): void {
    const { scene } = this.#around
    const running = this.#appsIn('registry', 'mirror')
    for (const name of clientsOf(scene)) if (!running.includes(name)) void this.#process(name).restart()
    for (const name of this.#appsIn('mirror')) {
      const mirror = this.#numbers.get(name)!
      const source = scene.nodes[0]!.id
      this.links.delay({ from: mirror, to: source }, DISTANCE_US, Number.POSITIVE_INFINITY)
      this.links.delay({ from: source, to: mirror }, DISTANCE_US, Number.POSITIVE_INFINITY)
    }
  }

  begin(act: Act): void {
    const { loop, network } = this.#machines
    const untilUs = loop.nowUs + ((act.untilMs ?? 2 * this.#around.scene.endMs) - act.atMs) * 1000
    const from = this.#numbers.get(act.who)!
    switch (act.kind) {
      case 'start':
        return this.#spares.delete(act.who) ? this.#process(act.who).release() : undefined
      case 'kill':
      case 'stop':
      case 'power':
        return this.#process(act.who).hold(act.kind, act.atMs)
      case 'pause':
        return this.#process(act.who).machine.pause(untilUs)
      case 'clock':
        return this.#process(act.who).machine.clock.jump(act.byMs)
      case 'isolate':
        for (const peer of this.#peersOf(from)) network.partition(from, peer, 'both', untilUs)
        return
      case 'cut':
      case 'block':
        return network.partition(from, this.#numbers.get(act.to)!, act.kind === 'cut' ? 'both' : 'aToB', untilUs)
      case 'delay':
        return this.links.delay({ from, to: this.#numbers.get(act.to)! }, act.byMs * 1000, untilUs)
      case 'drop':
        return this.links.dropNext({ from, to: this.#numbers.get(act.to)! }, act.api)
      case 'send':
        return this.#send(act, act)
      case 'delete':
        return this.#send(act, { count: 1, key: act.key, value: null })
      case 'commit':
        return this.#report(act, this.#consumers.get(act.who)!.commit() ? undefined : 'the consumer is in no group')
      case 'do':
        return this.#report(
          act,
          this.#apps.get(act.who)!.command!(act.command) ? undefined : `${act.who} is not running`,
        )
      case 'partitions':
        return void this.#admin.growTopic(act.count).then((problem) => this.#report(act, problem))
      case 'move':
        return void this.#admin.move(act.partition, Number(act.broker)).then((problem) => this.#report(act, problem))
      case 'set':
        return this.#set(act)
    }
  }

  /** Pauses and link faults end by themselves. */
  end(act: Act): void {
    if (endsProcess(act)) this.#process(act.who).release()
  }

  diskOf(node: number): SimDisk {
    return this.#process(String(node)).machine.disk
  }

  /** The content of a segment file as a node has it now. */
  segmentOf(node: number, partition: string, baseOffset: number): Uint8Array {
    return this.diskOf(node).peek(`${partition}/${offsetFileName(baseOffset, 'log')}`)
  }

  #send(act: Act, records: Omit<Send, 'atMs'>): void {
    this.#report(act, this.#producers.get(act.who)!.send(records) ? undefined : 'the producer is not running')
  }

  #set(act: Extract<Act, { kind: 'set' }>): void {
    const effect = effectOf(act)
    if (effect === 'client-restart') void this.#process(act.who).restart()
    if (effect === 'rolling-restart') this.#rolling = this.#rolling.then(() => this.#restartNodes())
    if (effect === 'dynamic') {
      void this.#admin.set(act.who, act.name, act.value).then((problem) => this.#report(act, problem))
    }
  }

  async #restartNodes(): Promise<void> {
    for (const { id } of this.#around.scene.nodes) await this.#process(String(id)).restart()
  }

  /** The other brokers if the node is a broker, or the other controllers if it is a controller. */
  #peersOf(node: number): readonly number[] {
    const scene = inCluster(this.#around.scene, clusterOf(this.#around.scene, String(node)))
    const brokers = nodesIn(scene, 'broker')
    return (brokers.includes(node) ? brokers : nodesIn(scene, 'controller')).filter((id) => id !== node)
  }

  #appsIn(...roles: readonly SceneApp['role'][]): readonly string[] {
    return (this.#around.scene.apps ?? []).flatMap(({ name, role }) => (roles.includes(role) ? name : []))
  }

  #report(act: Act, problem: string | undefined): void {
    if (problem !== undefined) this.#around.note({ kind: 'act-failed', act, problem })
  }

  #add(name: string, hostName: string, usual: Program): void {
    const program = this.#recast?.(name, usual, this.#around) ?? usual
    const machine = this.#machines.addNode({ id: this.#numbers.get(name)!, hostName, disk: this.#around.scene.disk })
    this.#processes.set(name, new SceneProcess(this.#machines.loop, machine, program, this.#around.fail))
  }

  #process(name: string): SceneProcess {
    return this.#processes.get(name)!
  }
}
