/**
 * Two machines for a test, as far as the network goes: namespaces of Linux with a link between them, in which each finds both by
 * name. Nothing in them reaches this machine's own network, nor the other way round. They need root and `ip` (iproute2).
 */

import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { onTestFinished } from 'vitest'
import { type CommandOptions, output } from '../support/processes/commands.ts'

export interface Machine {
  /** Runs a command on it, which must succeed. */
  run(command: string, args: readonly string[], options?: CommandOptions): Promise<string>
  /** Starts one that goes on until the test is over. */
  start(command: string, args: readonly string[], env?: Readonly<Record<string, string>>): RunningCommand
}

export interface RunningCommand {
  readonly child: ChildProcess
  /** The first match in what it has said on standard output. @throws if it ends without one. */
  says(pattern: RegExp): Promise<RegExpExecArray>
  /** What it has said on standard error. */
  readonly stderr: () => string
}

const NETWORK = '10.213.7'

/** Why there can be none here; undefined if there can. */
export function whyNoMachines(): string | undefined {
  const name = `samsa-${process.pid}-try`
  const made = spawnSync('ip', ['netns', 'add', name], { encoding: 'utf8' })
  if (made.status === 0) spawnSync('ip', ['netns', 'delete', name])
  return made.status === 0 ? undefined : (made.error?.message ?? made.stderr.trim())
}

/** Makes both, by their host names; they are gone when the test has ended. */
export async function twoMachines<N extends string>(...names: readonly [N, N]): Promise<Readonly<Record<N, Machine>>> {
  const spaceOf = (name: string): string => `samsa-${process.pid}-${name}`
  const hosts = names.map((name, index) => `${NETWORK}.${index + 1} ${name}\n`).join('')
  const ip = (line: string): Promise<string> => output('ip', line.split(' '))
  for (const name of names) {
    const space = spaceOf(name)
    const files = `/etc/netns/${space}`
    onTestFinished(() => {
      spawnSync('ip', ['netns', 'delete', space])
      rmSync(files, { recursive: true, force: true })
    })
    // What lies there takes the place of the files in /etc, for whoever is started in the namespace.
    mkdirSync(files, { recursive: true })
    writeFileSync(`${files}/hosts`, `127.0.0.1 localhost\n${hosts}`)
    await ip(`netns add ${space}`)
    await ip(`-n ${space} link set lo up`)
  }
  const [one, other] = names.map(spaceOf)
  await ip(`-n ${one} link add eth0 type veth peer name eth0 netns ${other}`)
  for (const [index, name] of names.entries()) {
    await ip(`-n ${spaceOf(name)} address add ${NETWORK}.${index + 1}/24 dev eth0`)
    await ip(`-n ${spaceOf(name)} link set eth0 up`)
  }
  return Object.fromEntries(names.map((name) => [name, machineIn(spaceOf(name))])) as Record<N, Machine>
}

function machineIn(space: string): Machine {
  const within = (command: string, args: readonly string[]) => ['netns', 'exec', space, command, ...args]
  return {
    run: (command, args, options) => output('ip', within(command, args), options),
    start: (command, args, env = {}) => {
      const child = spawn('ip', within(command, args), { env: { ...process.env, ...env }, stdio: 'pipe' })
      const said = { stdout: '', stderr: '' }
      child.stdout.on('data', (chunk: Buffer) => {
        said.stdout += chunk.toString()
      })
      child.stderr.on('data', (chunk: Buffer) => {
        said.stderr += chunk.toString()
      })
      const closed = once(child, 'close').then(() => true)
      onTestFinished(async () => {
        child.kill('SIGKILL')
        await closed
      })
      const says = async (pattern: RegExp): Promise<RegExpExecArray> => {
        for (;;) {
          const match = pattern.exec(said.stdout)
          if (match !== null) return match
          const more = once(child.stdout, 'data').then(() => false)
          if (await Promise.race([closed, more]))
            throw new Error(`never said ${pattern}:\n${said.stdout}${said.stderr}`)
        }
      }
      return { child, says, stderr: () => said.stderr }
    },
  }
}
