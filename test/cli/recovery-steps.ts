/** Nodes as processes, damage to their files, and the commands of docs/running/recovery.md, for the tests that follow that page. */

import { copyFileSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { expect } from 'vitest'
import { withClient } from '../../src/cli/kafka/connection.ts'
import type { Client } from '../../src/client/client.ts'
import { freePorts } from '../../src/cluster/brokers/prepare-quorum.ts'
import { splitBatches } from '../../tools/soak/damage/batches.ts'
import { type Ended, type Samsa, type Settings, samsaInTests, setOptions } from '../support/processes/samsa.ts'

export const CLUSTER_ID = 'samsa-recovering-dataA'
export const FIRST_SEGMENT = `${'0'.repeat(20)}.log`
/** For `expect.poll`, if each attempt starts a process. */
export const SLOWLY = { timeout: 120_000, interval: 500 }
const HOST = '127.0.0.1'
const PAGE = readFileSync(new URL('../../docs/running/recovery.md', import.meta.url), 'utf8')
const SETTINGS = { 'offsets.topic.num.partitions': '1', 'transaction.state.log.num.partitions': '1' }

type Commands = ReturnType<typeof samsaInTests>
type Role = 'broker' | 'controller' | 'broker,controller'

/** A record's value names its offset. */
export function valuesIn(from: number, endExclusive: number): string[] {
  return Array.from({ length: endExclusive - from }, (_, index) => `value-${from + index}`)
}

/** The arguments of a command. @throws unless the page has it */
export function asWritten(command: string): string[] {
  expect(PAGE).toContain(command)
  return command.split(' ').slice(1)
}

export class Node {
  readonly directory: string
  readonly #commands: Commands
  readonly #options: readonly string[]
  readonly #port: number
  process!: Samsa

  constructor(commands: Commands, name: string, port: number, options: readonly string[]) {
    this.directory = commands.path(name)
    this.#commands = commands
    this.#port = port
    this.#options = ['--dir', name, '--port', String(port), ...options]
  }

  start(): this {
    this.process = this.#commands.start(['up', ...this.#options])
    return this
  }

  async ready(): Promise<this> {
    await this.process.says(/^ready/m)
    return this
  }

  /** Waits for a line in the log of the current process. */
  async logs(pattern: RegExp): Promise<RegExpExecArray> {
    await expect.poll(() => this.process.stderr, { timeout: SLOWLY.timeout }).toMatch(pattern)
    return pattern.exec(this.process.stderr)!
  }

  run(args: readonly string[], input = ''): Promise<Ended> {
    return this.#commands.feed(input, ...args, '--bootstrap', `${HOST}:${this.#port}`)
  }

  /** Returns the output. @throws if the command fails */
  async succeed(args: readonly string[], input = ''): Promise<string> {
    const { code, stdout, stderr } = await this.run(args, input)
    expect(code, stderr).toBe(0)
    return stdout
  }

  /** What a new consumer of `orders` gets: the values, and then the error if there is one. */
  async read(...options: readonly string[]): Promise<string[]> {
    const { code, stdout, stderr } = await this.run([
      'consume',
      'orders',
      '--partition',
      '0',
      '--until-end',
      ...options,
    ])
    return [...stdout.split('\n').slice(0, -1), ...(code === 0 ? [] : [stderr])]
  }

  withClient<T>(use: (client: Client) => Promise<T>): Promise<T> {
    return withClient({ bootstrap: [{ host: HOST, port: this.#port }] }, use, { defaultApiTimeoutMs: SLOWLY.timeout })
  }

  /** Writes each value as a batch of its own to orders-0. There are three keys. */
  write(values: readonly string[]): Promise<void> {
    return this.withClient(async (client) => {
      const producer = client.producer()
      for (const [index, value] of values.entries()) {
        const sent = await producer.send({ topic: 'orders', partition: 0, key: `key-${index % 3}`, value })
        expect(sent).not.toMatchObject({ kind: 'failed' })
      }
    })
  }

  /** The paths of the files in one of its directories. */
  files(directory: string, pattern: RegExp): string[] {
    const names = readdirSync(join(this.directory, directory)).filter((name) => pattern.test(name))
    return names.sort().map((name) => join(this.directory, directory, name))
  }

  /** Changes two bytes of the batch that begins at this offset. */
  damage(partition: string, offset: number): void {
    for (const path of this.files(partition, /\.log$/)) {
      const bytes = readFileSync(path)
      const batch = splitBatches(bytes).find((each) => each.readBigInt64BE(0) === BigInt(offset))
      if (batch === undefined) continue
      for (const back of [2, 3]) batch[batch.length - back]! ^= 0x10
      return writeFileSync(path, bytes)
    }
    throw new Error(`no batch of ${partition} begins at offset ${offset}`)
  }

  remove(path = ''): void {
    rmSync(join(this.directory, path), { recursive: true })
  }
}

/** Call it once in a test file. */
export function nodesInTests() {
  const commands = samsaInTests()

  async function startSingle(name = 'data', settings: Settings = {}): Promise<Node> {
    const [port] = await freePorts(HOST, 1)
    return new Node(commands, name, port!, setOptions({ ...SETTINGS, ...settings })).start().ready()
  }

  /** The nodes have the ids 1, 2 and so on. */
  async function startNodes<const Roles extends readonly Role[]>(...roles: Roles) {
    const ports = await freePorts(HOST, 2 * roles.length)
    const voters = roles.flatMap((role, at) =>
      role === 'broker' ? [] : [`${at + 1}@${HOST}:${ports[roles.length + at]}`],
    )
    const shared = ['--controllers', voters.join(','), '--cluster-id', CLUSTER_ID, ...setOptions(SETTINGS)]
    const nodes = roles.map((role, at) => {
      const port = ports[role === 'controller' ? roles.length + at : at]!
      return new Node(commands, `data-${at + 1}`, port, [
        '--node-id',
        String(at + 1),
        '--role',
        role,
        ...shared,
      ]).start()
    })
    return (await Promise.all(nodes.map((node) => node.ready()))) as { [Index in keyof Roles]: Node }
  }

  /** The steps of "Stray directories and segments". Returns the records as JSON lines. */
  async function rescue(files: readonly string[]): Promise<string> {
    const second = await startSingle('rescue')
    await second.succeed(asWritten('samsa topics create rescued --partitions 1 --set retention.ms=-1'))
    await second.process.stop()
    second.remove('recovery-point-offset-checkpoint')
    for (const path of second.files('rescued-0', /^(?!partition\.metadata$)/)) rmSync(path)
    for (const path of files)
      copyFileSync(path, join(second.directory, 'rescued-0', basename(path).replace(/\.log.*/, '.log')))
    await second.start().ready()
    const consume = asWritten('samsa consume rescued --until-end --isolation-level read_committed --format json')
    let ended = await second.run(consume)
    let lines = ended.stdout
    for (let damages = 0; ended.code !== 0; damages++) {
      const offsets = [...second.process.stderr.matchAll(/ error .*reading can resume at offset (\d+); see/g)]
      expect(offsets.length, ended.stderr).toBeGreaterThan(damages)
      ended = await second.run([...consume, '--from', offsets[damages]![1]!])
      lines += ended.stdout
    }
    return lines
  }

  return { startSingle, startNodes, rescue, run: commands.run }
}

export function valuesOf(jsonLines: string): string[] {
  return jsonLines
    .split('\n')
    .slice(0, -1)
    .map((line) => (JSON.parse(line) as { value: string }).value)
}
