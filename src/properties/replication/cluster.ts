/** A few brokers between their stand-in neighbours, and the way in which a command acts on them. */

import type { StateName } from '../../broker/observe/states.ts'
import type { Decoded, Message } from '../../protocol/schema.ts'
import type { AnyInvariant } from '../../sim/invariants/invariant.ts'
import { type Context, ensure } from '../harness/property.ts'
import type { Command, Step } from '../harness/stateful.ts'
import { BrokerProcess } from './broker-process.ts'
import { Controller } from './controller.ts'
import { type Call, CLIENT, Network, type Sending } from './network.ts'
import { countStates } from './reached-states.ts'
import { BACKOFF_MS, brokerIdsOf, type Setup } from './setup.ts'
import { CONTROLLER, Stage } from './stage.ts'

/** Enough for a few round trips and flushes, and less than any timeout. */
const STEP_MS = 8
const TICK_US = 50_000
/** Brokers that send more requests than this without progress, within one backoff, are spinning. */
const IDLE_REQUESTS_MAX = 60

/** The next command may find a broker in one of these states. */
const briefStates: readonly StateName[] = [
  ...(['isr-change-pending', 'truncating', 'offset-out-of-range', 'high-watermark-lagging'] as const),
  ...(['removing-replica', 'deleting-segments', 'registered-but-fenced', 'cleaning', 'verifying-transaction'] as const),
]

/** A command that does not apply says nothing. It may return the milliseconds that pass after it. */
export type Action = (cluster: Cluster, step: Step) => unknown

export class Cluster {
  readonly stage: Stage
  readonly network: Network
  readonly controller: Controller
  readonly ids: readonly [number, ...number[]]
  /** The latest process of each broker. */
  readonly brokers = new Map<number, BrokerProcess>()
  /** The number of records that clients have made. */
  records = 0
  /** How often a broker has found damage in a log. */
  damageFindings = 0
  /** The broker that has entered a brief state since the last command. */
  busy: { readonly node: number; readonly state: StateName } | undefined
  #progress = { atUs: 0, sent: 0 }

  constructor(setup: Setup, context: Context, invariants: readonly AnyInvariant[]) {
    this.stage = new Stage(setup, context, invariants)
    this.ids = brokerIdsOf(setup)
    this.network = new Network(this.stage)
    this.controller = new Controller(this.stage, () => {
      for (const broker of this.brokers.values())
        if (!this.network.isHeld(broker.id, 'metadata')) broker.learn('all batches')
    })
    this.network.servers.set(CONTROLLER, this.controller)
    this.stage.machines.loop.afterEvent = () => this.#afterEvent()
    this.stage.model.listen({
      BatchAppended: () => this.#noteProgress(),
      LogDamaged: () => void this.damageFindings++,
      StateEntered: (fact) => {
        if (briefStates.includes(fact.state)) this.busy = fact
      },
    })
  }

  get serving(): BrokerProcess[] {
    return [...this.brokers.values()].filter(({ state }) => state === 'serving')
  }

  async boot(): Promise<this> {
    const { stage, ids } = this
    for (const id of ids) this.start(id)
    await stage.pass(100, () => this.serving.length === ids.length)
    for (const [name, count] of Object.entries(stage.setup.topics)) this.controller.createTopic(name, ids, count)
    await stage.pass(STEP_MS)
    countStates(stage)
    for (const partition of this.controller.partitions)
      stage.context.setUp(`Broker ${partition.leader} leads ${this.controller.nameOf(partition)} in epoch 0.`)
    this.#tick()
    return this
  }

  start(id: number): void {
    this.brokers.set(id, new BrokerProcess(this, id))
  }

  /** Sends the request of a client, which waits for as long as it takes. `done` is not called if the connection closes. */
  request<Request extends Message, Response extends Message>(
    sending: Omit<Sending<Request, Response>, 'from'>,
    done?: (response: Decoded<Response>) => void,
  ): Call {
    const request = { from: CLIENT, clientId: 'client', ...sending }
    return this.network.send(this.controller.clock, request, (response) => response && done?.(response))
  }

  /** Usually the brokers finish what the action has caused. Otherwise the next one finds them in the middle of it. */
  async perform(action: Action, step: Step): Promise<void> {
    const { stage } = this
    const { loop } = stage.machines
    const until = step.pick(['the end', 'the end', 'a state', 'a state', 'some events'])
    const lastEvent = loop.events + step.integer(1, 8)
    let applies = false
    const say = (text: string): void => {
      applies = true
      step.say(text)
    }
    const ms = action(this, { ...step, say })
    if (!applies) return
    this.busy = undefined
    this.#noteProgress()
    this.#afterEvent()
    const isCut = () =>
      until === 'a state' ? this.busy !== undefined : until === 'some events' && loop.events >= lastEvent
    await stage.pass(typeof ms === 'number' ? ms : STEP_MS, isCut)
    if (!isCut()) this.busy = undefined
    else if (typeof ms === 'number' && ms > STEP_MS) stage.context.note('(the next step comes before this one is over)')
    for (const broker of this.serving) broker.check()
  }

  /** Tells the network and the model of the processes that have died. */
  noteEnds(): void {
    for (const broker of this.brokers.values()) {
      if (broker.world.alive || broker.state === 'ended') continue
      broker.state = 'ended'
      this.network.disconnect(broker.id)
      this.stage.model.apply({ type: 'ProcessEnded', node: broker.id, how: broker.end ?? 'process-kill' })
    }
  }

  /** The model's own ticks are too rare for these short times. */
  #tick(): void {
    for (const { id: node, pace } of this.serving) {
      this.stage.model.apply({ type: 'NodeTick', node } as never)
      pace.checkProposals()
    }
    this.stage.after(TICK_US, () => this.#tick())
  }

  #noteProgress(): void {
    this.#progress = { atUs: this.stage.nowUs, sent: this.network.sent }
  }

  #afterEvent(): void {
    const { model, nowUs } = this.stage
    this.noteEnds()
    model.applyEventEnd()
    if (nowUs - this.#progress.atUs > BACKOFF_MS * 1000) this.#noteProgress()
    ensure(
      this.network.sent - this.#progress.sent <= IDLE_REQUESTS_MAX,
      `the brokers send more than ${IDLE_REQUESTS_MAX} requests in ${BACKOFF_MS} ms without any progress`,
      'a broker backs off before it repeats a request',
    )
  }
}

export function command(weight: number, action: Action): Command<Cluster> {
  return { weight, run: (cluster, step) => cluster.perform(action, step) }
}
