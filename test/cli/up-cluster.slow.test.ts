import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'
import { afterEach, describe, expect, test } from 'vitest'
import { Client } from '../../src/client/client.ts'
import { createRealWorld } from '../../src/real/world.ts'
import { type Samsa, samsaInTests } from '../support/processes/samsa.ts'
import { canHaveTerminal, InTerminal } from './in-terminal.ts'

const { start, run, path } = samsaInTests()

const THREE = ['up', '--brokers', '3', '--port', '0', '--dir', 'data']
const READY = /^ready ((?:127\.0\.0\.1:\d+,){2}127\.0\.0\.1:\d+)$/m

async function saysOnError(samsa: Samsa, pattern: RegExp): Promise<void> {
  while (!pattern.test(samsa.stderr)) await once(samsa.child.stderr!, 'data')
}

/** Calls with a client that knows every broker. */
async function withClient<T>(bootstrap: string, call: (client: Client) => Promise<T>): Promise<T> {
  const world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
  const addresses = bootstrap.split(',').map((each) => {
    const [host, port] = each.split(':') as [string, string]
    return { host, port: Number(port) }
  })
  const client = new Client(world, { bootstrap: addresses, clientId: 'test' })
  try {
    return await call(client)
  } finally {
    client.close()
    world.close()
  }
}

/** Processes that a process has started, and its broker processes alone, by their ids. */
function childrenOf(pid: number): { readonly all: number[]; readonly brokers: number[] } {
  const lines = execFileSync('ps', ['-A', '-o', 'pid=,ppid=,args='], { encoding: 'utf8' }).split('\n')
  const found = lines.flatMap((line) => {
    const [, own, parent, args] = /^\s*(\d+)\s+(\d+)\s+(.*)$/.exec(line) ?? []
    return Number(parent) === pid ? [{ pid: Number(own), isBroker: args!.includes('--member') }] : []
  })
  return { all: found.map((each) => each.pid), brokers: found.filter((each) => each.isBroker).map((each) => each.pid) }
}

/** Also of a process that has ended and that nobody has asked after, nothing runs. */
function runs(pid: number): boolean {
  try {
    return !execFileSync('ps', ['-o', 'stat=', '-p', String(pid)], { encoding: 'utf8' }).startsWith('Z')
  } catch {
    return false
  }
}

async function allEnd(pids: readonly number[]): Promise<void> {
  while (pids.some(runs)) await pause(20)
}

describe('samsa up --brokers 3', () => {
  test('says once where clients connect, is stopped by one Ctrl-C, and is the same cluster at the next start', async () => {
    const first = start(THREE)
    const [, bootstrap] = await first.says(READY)
    const topicId = await withClient(bootstrap!, async (client) => {
      const [outcome] = await client.createTopics([{ name: 'orders', numPartitions: 6 }])
      const sent = await client.producer().send({ topic: 'orders', partition: 0, value: new Uint8Array(1) })
      expect(sent.kind).toBe('acknowledged')
      return outcome?.kind === 'created' ? outcome.topicId : undefined
    })
    await saysOnError(first, /broker [123] leads 2 partitions, /)
    const { all } = childrenOf(first.child.pid!)
    // As a terminal does it, which sends it to every process.
    for (const pid of [...all, first.child.pid!]) process.kill(pid, 'SIGINT')
    const { code, stdout, stderr } = await first.ended
    expect([code, stdout]).toEqual([0, `ready ${bootstrap}\n`])
    for (const id of [1, 2, 3]) expect(stderr).toContain(`broker ${id}: stopped`)
    await allEnd(all)

    const [, again] = await start(THREE).says(READY)
    const found = await withClient(again!, (client) => client.describeTopics(['orders']))
    expect(found).toMatchObject({ kind: 'ok', value: [{ topicId }] })
  })

  test('is ended at once by a second Ctrl-C', async () => {
    const cluster = start(THREE)
    await cluster.says(READY)
    const { all, brokers } = childrenOf(cluster.child.pid!)
    // One that hangs would hold up a clean stop.
    for (const pid of brokers.slice(1)) process.kill(pid, 'SIGSTOP')
    cluster.child.kill('SIGINT')
    await saysOnError(cluster, /SIGINT: stopping all brokers/)
    cluster.child.kill('SIGINT')
    expect((await cluster.ended).code).toBe(130)
    await allEnd(all)
  })

  test('leaves no broker behind when it is killed, not even one that is paused', async () => {
    const cluster = start(THREE)
    await cluster.says(READY)
    const { all, brokers } = childrenOf(cluster.child.pid!)
    expect(brokers).toHaveLength(3)
    process.kill(brokers[1]!, 'SIGSTOP')
    cluster.child.kill('SIGKILL')
    await allEnd(all)
  })

  test('reports when a broker dies, continues, and exits when none is left', async () => {
    const cluster = start(THREE)
    await cluster.says(READY)
    const [first, ...others] = childrenOf(cluster.child.pid!).brokers
    process.kill(first!, 'SIGKILL')
    await saysOnError(cluster, /broker [123] is down: it ended with SIGKILL/)
    await saysOnError(cluster, /broker [123] is the active controller/)
    for (const pid of others) process.kill(pid, 'SIGKILL')
    const { code, stderr } = await cluster.ended
    expect(stderr).toMatch(/samsa: every broker has ended\. broker 1: it ended with SIGKILL/)
    expect(code).toBe(1)
  })
})

test.each([
  [['--node-id', '1'], /--node-id 1 applies to a single node, but --brokers 3 starts several: remove --node-id/],
  [['--controllers', '1@a:1'], /--controllers 1@a:1 applies to a single node/],
  [['--role', 'broker'], /--role broker applies to a single node/],
  [['--set', 'node.id=2'], /--set node\.id 2 applies to a single node/],
  [['--set', 'no.such=2'], /unknown setting no\.such/],
  [['--port', '65533'], /3 brokers need 6 ports starting at 65533/],
  [['--brokers', '10'], /integer from 1 to 9/],
])('a cluster with %j is refused, with what to do', async (options, message) => {
  const { code, stdout, stderr } = await run('up', '--brokers', '3', ...options)
  expect(stderr).toMatch(message)
  expect([code, stdout]).toEqual([64, ''])
})

test('an unrelated directory, or that of another cluster, is refused and left alone', async () => {
  mkdirSync(path('single'))
  writeFileSync(path('single/meta.properties'), '')
  expect((await run('up', '--brokers', '3', '--dir', 'single')).stderr).toMatch(
    /single holds the data of a single broker/,
  )
  mkdirSync(path('five/broker-5'), { recursive: true })
  const { code, stderr } = await run('up', '--brokers', '3', '--port', '0', '--dir', 'five')
  expect(stderr).toMatch(/five holds broker 5 of a cluster, and 3 were asked for/)
  expect(code).toBe(1)
  mkdirSync(path('photos/broker-1'), { recursive: true })
  writeFileSync(path('photos/broker-1/cat.jpg'), 'meow')
  const photos = await run('up', '--brokers', '1', '--port', '0', '--dir', 'photos')
  expect(photos.stderr).toMatch(/samsa: broker 1 could not start: .*not empty \(cat\.jpg\)/)
})

describe.skipIf(!canHaveTerminal)('in a terminal (needs script, of util-linux)', () => {
  const open: InTerminal[] = []
  afterEach(async () => {
    for (const terminal of open.splice(0)) await terminal.kill()
  })
  const startInTerminal = (args: readonly string[]): InTerminal => {
    const terminal = new InTerminal(args, path('.'))
    open.push(terminal)
    return terminal
  }

  test('brokers are seen, killed, paused, restarted, and stopped', async () => {
    const terminal = startInTerminal(THREE)
    await terminal.shows(/^> 1 .* running .*\n {2}2 .* running .*\n {2}3 .* running /m)
    await terminal.shows(/ running {2}active /)
    terminal.press('2k')
    await terminal.shows(/^> 2 .* down /m)
    terminal.press('r')
    await terminal.shows(/^> 2 .* running /m)
    terminal.press('\u001b[Bp')
    await terminal.shows(/^> 3 .* paused /m)
    terminal.press('p')
    await terminal.shows(/^> 3 .* running /m)
    terminal.press('q')
    await terminal.writes('info stopped\r\n')
    expect(await terminal.end()).toBe(0)
    expect(terminal.written).toMatch(/^ready 127/m)
    expect(terminal.written).toContain('\u001b[?25h\u001b[?1049l')
  })

  test('the terminal is restored when the command is killed', async () => {
    const terminal = startInTerminal(THREE)
    await terminal.shows(/ running {2}active /)
    const [shell] = childrenOf(terminal.child.pid!).all
    const [command] = childrenOf(shell!).all
    const { all } = childrenOf(command!)
    process.kill(command!, 'SIGKILL')
    await allEnd(all)
    await terminal.writes('\u001b[?25h\u001b[?1049l')
    expect(await terminal.end()).toBe(137)
  })
})
