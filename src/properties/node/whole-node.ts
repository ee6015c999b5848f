/** One real node that is a broker and its own controller, on a simulated machine. The properties see it as a client does. */

import type { Api } from '../../protocol/apis.ts'
import { errorCode, errorName } from '../../protocol/errors.ts'
import { firstError } from '../../protocol/response-outcome.ts'
import type { Decoded, Encodable, Message } from '../../protocol/schema.ts'
import { BROKER_PORT } from '../../sim/devices/ports.ts'
import { credentialsOf } from '../../sim/plan/security.ts'
import type { Machine } from '../../sim/programs/program.ts'
import { RawConnection, rawRequest } from '../../sim/programs/security/raw-connection.ts'
import { BrokerCluster } from '../fixtures/broker-cluster.ts'
import { type Context, ensure } from '../harness/property.ts'
import { asTexts, type Settings } from '../harness/setups.ts'
import type { Step } from '../harness/stateful.ts'

export const NODE = 1
export const ONE_NODE = 'One broker is its own controller.'
export const ADDRESS = { host: `node-${NODE}`, port: BROKER_PORT }
/** Enough for the node to apply its metadata, to create a replica, and to load a coordinator. */
export const APPLY_MS = 100

/** An idle node has little to do, so that hours pass quickly. */
const usualSettings: Settings = {
  'controller.quorum.voters': '',
  'metadata.max.idle.interval.ms': 0,
  'broker.heartbeat.interval.ms': 60_000,
  'broker.session.timeout.ms': 120_000,
  'replica.lag.time.max.ms': 120_000,
  'replica.high.watermark.checkpoint.interval.ms': 120_000,
  'offsets.topic.num.partitions': 1,
  'transaction.state.log.num.partitions': 1,
  'share.coordinator.state.topic.num.partitions': 1,
  'group.initial.rebalance.delay.ms': 0,
  'internal.disk.reserve.bytes': 4096,
}

export class WholeNode {
  readonly cluster: BrokerCluster
  /** The next start reads them. */
  settings: Settings
  readonly #user: string | undefined

  /** `user` sends the requests of `ask`, if the listeners use SASL. */
  constructor(settings: Settings, { rules }: Pick<Context, 'rules'>, user?: string) {
    this.settings = settings
    this.#user = user
    this.cluster = new BrokerCluster({
      brokers: 1,
      rules,
      settingsOf: () => asTexts({ ...usualSettings, ...this.settings }),
    })
  }

  get nowMs(): number {
    return this.cluster.machines.loop.nowUs / 1000
  }

  get wallMs(): number {
    return this.cluster.machines.node(NODE).clock.wallMs(this.cluster.machines.loop.nowUs)
  }

  /** Lets time run until the work has ended. The methods below need that, because they only wait. */
  async run(work: () => Promise<unknown>): Promise<void> {
    await this.cluster.run(work())
    const halt = this.cluster.lines.find((line) => line.startsWith(`${NODE} halted`))
    ensure(halt === undefined, `broker ${halt}`, 'the broker keeps running')
  }

  start(): Promise<void> {
    return this.cluster.launch(NODE, true)
  }

  /** `changes` continues the sentence "the broker starts again". */
  async restart(step: Step, changes = ''): Promise<void> {
    const isClean = step.oneIn(2)
    step.say(`the broker ${isClean ? 'shuts down' : 'is killed'}, and starts again${changes}`)
    if (isClean) await this.cluster.broker(NODE).stop()
    this.cluster.end(NODE, 'kill')
    await this.cluster.launch(NODE)
    await this.sleep(APPLY_MS)
  }

  sleep(ms: number): Promise<void> {
    const { clock, promises } = this.cluster.clientWorld
    return new Promise((resolve) => clock.setTimer(ms * 1000, () => resolve(promises.mark())))
  }

  connect<Result>(
    use: (connection: RawConnection) => Promise<Result>,
    { user = this.#user, port = BROKER_PORT } = {},
  ): Promise<Result> {
    const machine = { world: this.cluster.clientWorld, name: user ?? 'client' } as unknown as Machine
    return RawConnection.use(machine, { host: ADDRESS.host, port }, async (connection) => {
      ensure(user === undefined || (await connection.logIn(credentialsOf(user, 'PLAIN'))), `${user} cannot log in`)
      return use(connection)
    })
  }

  async ask<Request extends Message, Response extends Message>(
    api: Api<Request, Response>,
    body: Encodable<Request>,
    version?: number,
  ): Promise<Decoded<Response>> {
    const response = await this.connect((connection) => connection.request(rawRequest(api, body, version)))
    ensure(response !== undefined, `the broker does not respond to ${api.name}`)
    return response
  }

  /** As `ask`, for a request that must succeed. */
  async perform<Request extends Message, Response extends Message>(
    api: Api<Request, Response>,
    body: Encodable<Request>,
    version?: number,
  ): Promise<Decoded<Response>> {
    const response = await this.ask(api, body, version)
    const code = firstError(response)
    ensure(
      code === errorCode.NONE,
      `the broker refuses it with ${errorName(code)}`,
      `a valid ${api.name} request succeeds`,
    )
    return response
  }
}
