/** Dynamic quorums with the tools and controllers of Apache Kafka. KIP-853. */

import { spawn } from 'node:child_process'
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { describe, expect, it, vi } from 'vitest'
import { apacheKafka, ended, output } from '../support/processes/commands.ts'
import { freePort } from '../support/processes/free-port.ts'
import { samsaInTests } from '../support/processes/samsa.ts'
import { inTests } from './real-broker.ts'
import { CLUSTER_ID } from './samsa-nodes.ts'

const samsa = samsaInTests()
const { afterwards } = inTests()

const eventually = <T>(check: () => T | Promise<T>) => vi.waitFor(check, { timeout: 120_000, interval: 500 })
const tool = (...args: readonly string[]) => output(apacheKafka!, args)

/** A node whose settings and directory either implementation can use. */
class Node {
  readonly id: number
  readonly file: string
  readonly directory: string
  /** The option with which a tool reaches it. */
  readonly bootstrap: readonly [string, string]
  stop: () => Promise<unknown> = async () => undefined

  constructor(id: number, bootstrap: Node['bootstrap'], lines: readonly string[]) {
    this.id = id
    this.bootstrap = bootstrap
    this.file = samsa.path(`${id}.properties`)
    this.directory = samsa.path(`data-${id}`)
    writeFileSync(this.file, [`node.id=${id}`, `log.dirs=${this.directory}`, ...lines].join('\n'))
  }

  get directoryId(): string {
    return /directory\.id=(.*)/.exec(readFileSync(`${this.directory}/meta.properties`, 'utf8'))![1]!
  }

  get snapshots(): readonly string[] {
    return readdirSync(`${this.directory}/__cluster_metadata-0`).filter((name) => name.endsWith('.checkpoint'))
  }

  async format(by: 'samsa' | 'apache', ...options: readonly string[]): Promise<void> {
    rmSync(this.directory, { recursive: true, force: true })
    const args = ['format', '-t', CLUSTER_ID, '-c', this.file, ...options]
    if (by === 'apache') await tool('storage', ...args)
    else expect(await samsa.run(...args)).toMatchObject({ code: 0 })
  }

  async startSamsa(): Promise<void> {
    const running = samsa.start(['up', '--config', this.file])
    this.stop = () => running.stop()
    await running.says(/^ready /m)
  }

  async startApache(): Promise<void> {
    const env = { ...process.env, KAFKA_LOG: 'INFO' }
    const child = spawn(apacheKafka!, ['run', 'kafka.Kafka', this.file], { env })
    afterwards(() => ended(child, 'SIGKILL'))
    this.stop = () => ended(child, 'SIGTERM')
    let log = ''
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk) => {
        log += chunk
      })
    }
    await eventually(() => expect(log).toContain('Kafka Server started'))
  }

  /** Retries, because a change is refused until the node has caught up and the last change is complete. */
  add({ file }: Node): Promise<string> {
    return eventually(() => tool('metadata-quorum', ...this.bootstrap, '--command-config', file, 'add-controller'))
  }

  remove({ id, directoryId }: Pick<Node, 'id' | 'directoryId'>): Promise<string> {
    const voter = [`--controller-id=${id}`, `--controller-directory-id=${directoryId}`]
    return eventually(() => tool('metadata-quorum', ...this.bootstrap, 'remove-controller', ...voter))
  }

  async expectVoters(...voters: readonly Node[]): Promise<void> {
    const table = await eventually(() => tool('metadata-quorum', ...this.bootstrap, 'describe', '--replication'))
    const rows = [...table.matchAll(/^(\d+)\s+(\S+).*(Leader|Follower)/gm)].map(
      ([, id, directory]) => `${id} ${directory}`,
    )
    expect(rows.sort()).toEqual(voters.map(({ id, directoryId }) => `${id} ${directoryId}`))
  }
}

/** Three controllers that take snapshots often. */
async function threeNodes({ isStatic = false, isFirstBroker = false }): Promise<[Node, Node, Node]> {
  const [broker, ...controllers] = await Promise.all([0, 1, 2, 3].map(async () => `127.0.0.1:${await freePort()}`))
  const quorum = isStatic
    ? `voters=${controllers.map((address, index) => `${index + 1}@${address}`)}`
    : `bootstrap.servers=${controllers}`
  const node = (id: number, isBroker = false) =>
    new Node(id, isBroker ? ['--bootstrap-server', broker!] : ['--bootstrap-controller', controllers[id - 1]!], [
      `process.roles=controller${isBroker ? ',broker' : ''}`,
      `listeners=CONTROLLER://${controllers[id - 1]}${isBroker ? `,PLAINTEXT://${broker}` : ''}`,
      'controller.listener.names=CONTROLLER',
      `controller.quorum.${quorum}`,
      'controller.quorum.fetch.timeout.ms=5000',
      'metadata.log.max.snapshot.interval.ms=2000',
    ])
  return [node(1, isFirstBroker), node(2), node(3)]
}

describe.skipIf(apacheKafka === undefined)('with Apache Kafka (set SAMSA_APACHE_KAFKA)', { timeout: 600_000 }, () => {
  it('its tools upgrade a static quorum, and remove and add a voter', async () => {
    const nodes = await threeNodes({ isStatic: true, isFirstBroker: true })
    const [first, second, third] = nodes
    for (const node of nodes) await node.format('samsa')
    await Promise.all(nodes.map((node) => node.startSamsa()))
    await eventually(() => tool('features', ...first.bootstrap, 'upgrade', '--feature', 'kraft.version=1'))
    await first.remove(third)
    await second.expectVoters(first, second)
    await first.add(third)
    await first.expectVoters(...nodes)
    expect(await tool('features', ...first.bootstrap, 'describe')).toMatch(/kraft\.version\s.*FinalizedVersionLevel: 1/)
  })

  it('a mixed quorum replaces a voter under a leader of either kind', async () => {
    const [apache, second, third] = await threeNodes({})
    await apache.format('samsa', '--standalone')
    await apache.startApache()
    for (const node of [second, third]) {
      await node.format('samsa', '--no-initial-controllers')
      await node.startSamsa()
      await apache.add(node)
    }
    for (const node of [third, apache]) {
      const lost = { id: node.id, directoryId: node.directoryId }
      await node.stop()
      await node.format(node === apache ? 'apache' : 'samsa', '--no-initial-controllers')
      await (node === apache ? node.startApache() : node.startSamsa())
      await second.remove(lost)
      await second.add(node)
    }
    // From here on, every majority includes Apache's new directory.
    await third.stop()
    await second.remove(third)
    await second.remove(second)
    await apache.expectVoters(apache)
  })

  it('a directory with dynamic voters moves to samsa and back', async () => {
    const [moved, other] = await threeNodes({ isFirstBroker: true })
    const create = async (topic: string): Promise<void> => {
      await tool('topics', ...moved.bootstrap, '--create', '--topic', topic)
      const { length } = moved.snapshots
      await eventually(() => expect(moved.snapshots.length).toBeGreaterThan(length))
    }
    await moved.format('apache', '--standalone')
    await moved.startApache()
    await create('of-apache')
    await moved.stop()
    await moved.startSamsa()
    await other.format('samsa', '--no-initial-controllers')
    await other.startSamsa()
    await moved.add(other)
    await create('of-samsa')
    await moved.stop()
    await moved.startApache()
    await moved.expectVoters(moved, other)
    expect(await tool('topics', ...moved.bootstrap, '--list')).toBe('of-apache\nof-samsa\n')
  })
})
