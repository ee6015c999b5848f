/** Runs other people's clients against the brokers of a comparison, in turns, and compares their rates. */

import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { processUsage } from '../../src/bench/targets/process-usage.ts'
import { isInstalled } from '../../test/support/processes/commands.ts'
import { median, print, requireApache } from '../runner/program.ts'
import type { SideBySide } from '../runner/side-by-side.ts'

const programs = fileURLToPath(new URL('../../test/compatibility/programs/', import.meta.url))

/** What every client does once with each address. */
export interface Job {
  readonly name: string
  readonly kind: 'Consume' | 'Produce'
  /** For the Java and Go programs, before the addresses. */
  readonly args: readonly string[]
  readonly kcatArgs: readonly string[]
  /** Bytes of values in one pass. */
  readonly bytes: number
}

interface OtherClient {
  readonly name: string
  /** How long each pass takes, in microseconds. */
  run(job: Job, addresses: readonly string[]): AsyncIterable<number>
}

/** Prints one line for each client and job. The first round warms up and does not count. */
export async function compareClients(sides: SideBySide, jobs: readonly Job[], rounds: number): Promise<void> {
  for (const client of clientsHere(sides)) {
    for (const job of jobs) print(`${client.name}, ${job.name}: ${await compare(sides, client, job, rounds)}`)
  }
}

async function compare({ brokers }: SideBySide, client: OtherClient, job: Job, rounds: number): Promise<string> {
  const tallies = brokers.map((broker) => ({ broker, rates: [] as number[], cpuMs: [] as number[] }))
  // The order alternates: a client that is still warming up favours the broker that comes second.
  const turns = Array.from({ length: rounds }, (_, round) => (round % 2 === 0 ? tallies : tallies.toReversed())).flat()
  const addresses = turns.map(({ broker }) => broker.address)
  for await (const us of client.run(job, addresses)) {
    const { broker, rates, cpuMs } = turns.shift()!
    rates.push(job.bytes / us)
    cpuMs.push(processUsage(broker.pid)?.cpuMs ?? 0)
  }
  const figures = tallies.map(({ broker, rates, cpuMs }) => {
    const rate = median(rates.slice(1))
    const ms = ((cpuMs.at(-1)! - cpuMs[0]!) / (job.bytes * (rounds - 1))) * 1e6
    return { rate, text: `${broker.name} ${rate.toFixed(0)} MB/s, ${ms.toFixed(2)} ms of processor per MB` }
  })
  const ratio = (figures[0]!.rate / figures[1]!.rate).toFixed(2)
  return `${ratio} times as fast (${figures.map(({ text }) => text).join('; ')})`
}

function clientsHere(sides: SideBySide): readonly OtherClient[] {
  const java = ({ kind }: Job) => [requireApache(), 'run', join(programs, `${kind}.java`)]
  const found = [selfTimed(sides, 'Java client', java)]
  if (isInstalled('kcat')) found.push(kcat(sides))
  else print('without kcat, which is not installed')
  const go = join(sides.directory, 'franz-go')
  const built = spawnSync('go', ['build', '-o', go, '.'], { cwd: join(programs, 'franz-go') })
  if (built.status === 0) found.push(selfTimed(sides, 'franz-go', ({ kind }) => [go, kind]))
  else print('without franz-go, for which Go and its modules are needed')
  return found
}

/** A program that takes all addresses, and prints bytes and microseconds for each. */
function selfTimed(sides: SideBySide, name: string, command: (job: Job) => readonly string[]): OtherClient {
  return {
    name,
    async *run(job, addresses) {
      const { output, ended } = start(sides, [...command(job), ...job.args, ...addresses])
      for await (const line of createInterface({ input: output })) {
        const [bytes, us] = line.split(' ').map(Number)
        if (bytes !== job.bytes) throw new Error(`${name} was to move ${job.bytes} bytes, and says: ${line}`)
        yield us!
      }
      await ended
    },
  }
}

/** Its start counts, which takes some tens of milliseconds. */
function kcat(sides: SideBySide): OtherClient {
  return {
    name: 'kcat',
    async *run({ kcatArgs }, addresses) {
      for (const address of addresses) {
        const fromMs = performance.now()
        await start(sides, ['kcat', '-b', address, ...kcatArgs]).ended
        yield (performance.now() - fromMs) * 1000
      }
    },
  }
}

function start({ children }: SideBySide, [command, ...args]: readonly string[]) {
  const child = spawn(command!, args, { stdio: ['ignore', 'pipe', 'inherit'] })
  children.add(child)
  const ended = once(child, 'exit').then(([code]) => {
    children.delete(child)
    if (code !== 0) throw new Error(`${command} exited with ${code}`)
  })
  return { output: child.stdout, ended }
}
