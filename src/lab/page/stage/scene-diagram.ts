/** The space-time diagram of a lesson. Pointing at a message names it, and a click offers the faults of its link. */

import { messageName } from '../../explanations/explain-act.ts'
import { machineName } from '../../explanations/explanation.ts'
import type { Message } from '../../recording/message.ts'
import { ADMIN, machinesOf, nodesIn } from '../../scenes/scene.ts'
import { endsProcess, lasts } from '../../script/act.ts'
import { openMessageList, openMessageMenu } from '../dialogs/act-menus.ts'
import { elementOf } from '../elements.ts'
import type { Lab } from '../lab.ts'
import {
  type DiagramMoment,
  downTimes,
  type FaultSpan,
  type Lane,
  MessageDiagram,
  messagesInView,
} from '../message-diagram.ts'

/** With more messages in view, labels would hide the lines. */
const NAMED_MAX = 48

/** Requests that machines send all the time, whatever happens. They are left out until the user asks for them. */
const isHeartbeat = ({ api, isOfMetadata }: Message): boolean => isOfMetadata === true || api.endsWith('Heartbeat')

export class SceneDiagram {
  readonly #lab: Lab
  readonly #diagram = new MessageDiagram()
  #moment: DiagramMoment | undefined

  constructor(lab: Lab) {
    this.#lab = lab
    const { canvas } = this.#diagram
    for (const type of ['mousemove', 'mouseleave'] as const)
      canvas.addEventListener(type, (event) => this.#point(event))
    canvas.addEventListener('click', (event) => {
      const message = this.#diagram.messageAt(event)
      if (message !== undefined) openMessageMenu(lab, message, new DOMRect(event.clientX, event.clientY))
    })
    elementOf('pick-message').addEventListener('click', () => openMessageList(lab, messagesInView(this.#atCursor())))
    for (const id of ['window', 'heartbeats']) elementOf(id).addEventListener('change', () => lab.show({}))
  }

  /** Reserves the height for the lanes. */
  enter(): void {
    elementOf('diagram').style.setProperty('--lanes', String(this.#lanes().length))
  }

  draw(): void {
    const moment = this.#atCursor()
    this.#moment = { ...moment, isNamed: messagesInView(moment).length <= NAMED_MAX }
    this.#diagram.draw(this.#moment)
  }

  #atCursor(): DiagramMoment {
    const { messages = [], steps = [], endUs = 0 } = this.#lab.branches.shown ?? {}
    const showsAll = elementOf<HTMLInputElement>('heartbeats').checked
    return {
      messages: showsAll ? messages : messages.filter((message) => !isHeartbeat(message)),
      faults: [...downTimes(steps), ...this.#faults()],
      lanes: this.#lanes(),
      atUs: this.#lab.player.atUs,
      endUs,
      windowUs: Number(elementOf<HTMLSelectElement>('window').value) * 1000,
    }
  }

  #point(event: MouseEvent): void {
    if (this.#moment === undefined) return
    const message = event.type === 'mousemove' ? this.#diagram.messageAt(event) : undefined
    this.#diagram.canvas.title = message === undefined ? '' : this.#lab.say(messageName(message, this.#lab.scene))
    this.#diagram.draw({ ...this.#moment, highlighted: message && new Set([message]) })
  }

  /** In the order of the stage: controllers, brokers, clients. */
  #lanes(): readonly Lane[] {
    const { scene, say } = this.#lab
    const nodes = new Set([...nodesIn(scene, 'controller'), ...nodesIn(scene, 'broker')])
    const others = [...machinesOf(scene)].flatMap(([name, machine]) => (name === ADMIN ? [] : machine))
    return [...new Set([...nodes, ...others])].map((machine) => ({
      machine,
      name: say(machineName(scene, machine)),
      isClient: !nodes.has(machine),
    }))
  }

  #faults(): readonly FaultSpan[] {
    const machines = machinesOf(this.#lab.scene)
    return this.#lab.done.acts.filter(lasts).map((act) => ({
      machine: machines.get(act.who)!,
      fromUs: act.atMs * 1000,
      untilUs: (act.untilMs ?? Number.POSITIVE_INFINITY) * 1000,
      isRunning: !endsProcess(act) && act.kind !== 'pause',
    }))
  }
}
