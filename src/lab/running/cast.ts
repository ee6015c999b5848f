/** The processes of a running scene, and what each act does to them. */

import type { SimulatedMachines } from '../../sim/devices/simulated-machines.ts'
import { ADMIN, clientsOf, machinesOf, nodesIn, topicsOf } from '../scenes/scene.ts'
import { type Act, endsProcess } from '../script/act.ts'
import { effectOf } from '../script/settings.ts'
import { Admin } from './admin.ts'
import { ConsumerProgram } from './consumer-program.ts'
import { LinkFaults } from './link-faults.ts'
import { nodeProgram } from './node-program.ts'
import { type Program, SceneProcess } from './process.ts'
import { ProducerProgram } from './producer-program.ts'
import { hostNameOf, type Surroundings } from './surroundings.ts'

export class Cast {
  readonly links = new LinkFaults()
  readonly #machines: SimulatedMachines
  readonly #around: Surroundings
  readonly #numbers: ReadonlyMap<string, number>
  readonly #processes = new Map<string, SceneProcess>()
  readonly #producers: ReadonlyMap<string, ProducerProgram>
  readonly #consumers: ReadonlyMap<string, ConsumerProgram>
  readonly #admin: Admin
  /** Rolling restarts run one after another. */
  #rolling = Promise.resolve()

  constructor(machines: SimulatedMachines, around: Surroundings) {
    const { scene } = around
    this.#machines = machines
    this.#around = around
    this.#numbers = machinesOf(scene)
    this.#producers = new Map(scene.producers.map((each) => [each.name, new ProducerProgram(each, around)]))
    this.#consumers = new Map(scene.consumers.map((each) => [each.name, new ConsumerProgram(each, around)]))
    for (const node of scene.nodes) this.#add(String(node.id), hostNameOf(node.id), nodeProgram(node, around))
    for (const [name, program] of [...this.#producers, ...this.#consumers]) this.#add(name, name, program)
    this.#admin = new Admin(machines.addNode({ id: this.#numbers.get(ADMIN)!, hostName: ADMIN }).startProcess(), around)
  }

  /** Resolves when all nodes serve and the topics exist. */
  async startCluster(): Promise<void> {
    const { scene } = this.#around
    await Promise.all(scene.nodes.map(({ id }) => this.#process(String(id)).restart()))
    await this.#admin.createTopics(topicsOf(scene))
  }

  startClients(): void {
    for (const name of clientsOf(this.#around.scene)) void this.#process(name).restart()
  }

  begin(act: Act): void {
    const { loop, network } = this.#machines
    const untilUs = loop.nowUs + ((act.untilMs ?? 2 * this.#around.scene.endMs) - act.atMs) * 1000
    const from = this.#numbers.get(act.who)!
    switch (act.kind) {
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
        return this.#report(act, this.#producers.get(act.who)!.send(act) ? undefined : 'the producer is not running')
      case 'commit':
        return this.#report(act, this.#consumers.get(act.who)!.commit() ? undefined : 'the consumer is in no group')
      case 'partitions':
        return void this.#admin.growTopic(act.count).then((problem) => this.#report(act, problem))
      case 'set':
        return this.#set(act)
    }
  }

  /** Pauses and link faults end by themselves. */
  end(act: Act): void {
    if (endsProcess(act)) this.#process(act.who).release()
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
    const { scene } = this.#around
    const brokers = nodesIn(scene, 'broker')
    return (brokers.includes(node) ? brokers : nodesIn(scene, 'controller')).filter((id) => id !== node)
  }

  #report(act: Act, problem: string | undefined): void {
    if (problem !== undefined) this.#around.note({ kind: 'act-failed', act, problem })
  }

  #add(name: string, hostName: string, program: Program): void {
    const machine = this.#machines.addNode({ id: this.#numbers.get(name)!, hostName, disk: this.#around.scene.disk })
    this.#processes.set(name, new SceneProcess(this.#machines.loop, machine, program, this.#around.fail))
  }

  #process(name: string): SceneProcess {
    return this.#processes.get(name)!
  }
}
