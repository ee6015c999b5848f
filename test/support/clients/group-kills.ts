/**
 * Consumer groups whose members and brokers are killed again and again. The members are processes of other people's clients and
 * of samsa's own, a group for each client; they commit what they have printed, and what counts is what they print.
 *
 * In the end every group has processed every record that was acknowledged, at least once, and in `__consumer_offsets` no
 * partition belongs to two members at once.
 */

import { type ChildProcess, spawn } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as pause } from 'node:timers/promises'
import { LocalCluster } from '../../../src/cli/local-cluster/local-cluster.ts'
import { Client } from '../../../src/client/client.ts'
import { createRealWorld } from '../../../src/real/world.ts'
import { ended } from '../processes/commands.ts'
import { committedAssignments } from './committed-assignments.ts'
import { addressesOf, startLoad } from './kill-loads.ts'
import { type MemberName, type MemberProgram, memberPrograms } from './member-programs.ts'

const TOPIC = 'load'
/** A killed member is missed soon, also in groups of the new protocol, whose brokers say how long that takes. */
const SETTINGS = {
  'group.consumer.min.session.timeout.ms': '6000',
  'group.consumer.session.timeout.ms': '6000',
  'group.consumer.min.heartbeat.interval.ms': '1000',
  'group.consumer.heartbeat.interval.ms': '1000',
}

export interface GroupKillsOptions {
  readonly folder: string
  readonly members: readonly MemberName[]
  /** Of each client. Default: 3. */
  readonly count?: number
  readonly partitions: number
  readonly blows: number
  /** From one blow to the next. */
  readonly everyMs: number
  readonly tell?: (line: string) => void
}

export interface GroupKillsReport {
  readonly acknowledged: number
  /** By client: lines that its members printed, and how often one of them ended by itself. */
  readonly processed: ReadonlyMap<MemberName, { readonly printed: number; readonly failures: number }>
  /** Committed: of generations, and in the new protocol of members. */
  readonly assignments: number
  /** What should not be, in words. */
  readonly wrong: readonly string[]
}

/** How long groups may take to catch up in the end: sessions, elections, a busy machine. */
const CATCH_UP_MS = 180_000

export async function killGroups(options: GroupKillsOptions): Promise<GroupKillsReport> {
  const { folder, members, count = 3, partitions, blows, everyMs, tell = () => undefined } = options
  const cluster = await LocalCluster.prepare({
    brokers: 3,
    dir: join(folder, 'data'),
    host: '127.0.0.1',
    port: 0,
    set: SETTINGS,
    onChange: () => undefined,
    onLine: () => undefined,
  })
  const groups = members.map((name) => new Group(name, cluster.bootstrap))
  const killAll = (): void => {
    for (const group of groups) group.kill()
  }
  process.once('exit', killAll)
  const world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
  const client = new Client(world, { bootstrap: addressesOf(cluster.bootstrap), clientId: 'judge' })
  try {
    const failed = await cluster.start()
    if (failed !== undefined) throw new Error(`a broker did not start: ${failed.failure}`)
    await client.createTopics([{ name: TOPIC, numPartitions: partitions }])
    const load = await startLoad('samsa', { bootstrap: cluster.bootstrap, topic: TOPIC, partitions })
    for (const group of groups) for (let index = 0; index < count; index++) group.add()
    for (let blow = 1; blow <= blows; blow++) {
      await pause(everyMs)
      const victim = Math.floor(Math.random() * (groups.length + 1))
      if (victim < groups.length) {
        tell(`${blow}: a member of ${groups[victim]!.name} is killed, and another joins`)
        await groups[victim]!.replaceOne()
      } else {
        const { id, process: broker } = cluster.brokers[Math.floor(Math.random() * cluster.brokers.length)]!
        tell(`${blow}: broker ${id} is killed and started again`)
        await broker.kill()
        await broker.start()
      }
    }
    const wrong = [...(await load.end())]
    const wanted = [...load.acknowledged.keys()]
    const deadline = performance.now() + CATCH_UP_MS
    while (groups.some((group) => group.lacks(wanted) > 0) && performance.now() < deadline) await pause(200)
    for (const group of groups) {
      const lacks = group.lacks(wanted)
      if (lacks > 0) wrong.push(`${group.name} has not processed ${lacks} of ${wanted.length} acknowledged records`)
    }
    const { count: assignments, doubles } = await committedAssignments(client)
    const processed = new Map(groups.map(({ name, printed, failures }) => [name, { printed, failures }]))
    return { acknowledged: wanted.length, processed, assignments, wrong: [...wrong, ...doubles] }
  } finally {
    await Promise.all(groups.map((group) => group.end()))
    process.off('exit', killAll)
    client.close()
    world.close()
    await cluster.kill()
  }
}

/** After a member has ended by itself. */
const RESTART_MS = 1000

/** The members of one client, and what they have printed together. One that ends by itself is started again, as services are. */
class Group {
  readonly name: MemberName
  readonly #bootstrap: string
  readonly #program: MemberProgram
  readonly #seen = new Set<string>()
  readonly #members = new Set<ChildProcess>()
  printed = 0
  /** How often a member ended that nobody had killed. */
  failures = 0
  #isOver = false

  constructor(name: MemberName, bootstrap: string) {
    this.name = name
    this.#bootstrap = bootstrap
    const program = memberPrograms[name]
    if (typeof program === 'string') throw new Error(`${name} cannot be started here: ${program}`)
    this.#program = program
  }

  add(): void {
    if (this.#isOver) return
    const { command, args } = this.#program
    const membership = { bootstrap: this.#bootstrap, topic: TOPIC, group: `readers-${this.name}` }
    const child = spawn(command, args(membership), { stdio: ['ignore', 'pipe', 'ignore'] })
    createInterface({ input: child.stdout }).on('line', (line) => {
      this.#seen.add(line.split(' ')[0]!)
      this.printed++
    })
    this.#members.add(child)
    child.once('close', () => {
      if (!this.#members.delete(child)) return
      this.failures++
      setTimeout(() => this.add(), RESTART_MS)
    })
  }

  async replaceOne(): Promise<void> {
    const members = [...this.#members]
    const member = members[Math.floor(Math.random() * members.length)]
    // All have just ended by themselves, and come back.
    if (member === undefined) return
    this.#members.delete(member)
    await ended(member, this.#program.signal)
    this.add()
  }

  lacks(ids: readonly string[]): number {
    return ids.filter((id) => !this.#seen.has(id)).length
  }

  /** At once, for this process ends. */
  kill(): void {
    for (const member of this.#take()) member.kill('SIGKILL')
  }

  async end(): Promise<void> {
    await Promise.all(this.#take().map((member) => ended(member, this.#program.signal)))
  }

  /** Those that are to end now, and not to come back. */
  #take(): readonly ChildProcess[] {
    this.#isOver = true
    const members = [...this.#members]
    this.#members.clear()
    return members
  }
}
