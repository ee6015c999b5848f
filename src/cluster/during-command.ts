/**
 * Runs the operator's `--during` command in a shell. It keeps the terminal, so that it can ask for a password, and a Ctrl-C there
 * reaches it too. Its output goes to standard error, because standard output has the report.
 *
 * It is not started as a process tree, because the brokers that it starts must outlive it.
 */

import { spawn } from 'node:child_process'
import { exitOf, shellFailure } from '../real/processes/exit.ts'
import type { Address } from '../world/network.ts'
import { endpointOf } from './endpoint.ts'
import { endsWithin } from './polling.ts'

/** What the command receives in its environment. */
export interface DuringPlace {
  readonly bootstrap: readonly Address[]
  readonly topic: string
  /** The leader of the topic's first partition, if it has one. */
  readonly leader: Address | undefined
}

export interface DuringOptions {
  /** Whether it reads the standard input of this process. */
  readonly input: 'inherit' | 'ignore'
  /** Resolves when the caller waits no longer. */
  readonly stopped: Promise<unknown>
  /** What happens then: its shell gets SIGTERM after a grace period, or it is left running. */
  readonly onStop: 'terminate' | 'leave'
}

/** How long a stopped command has to end by itself, and then to end after SIGTERM. */
const GRACE_MS = 2000
const STANDARD_ERROR = 2

/** Resolves with how the command failed, such as `exited with code 1`, or with undefined if it succeeded. */
export async function runDuringCommand(
  command: string,
  place: DuringPlace,
  { input, stopped, onStop }: DuringOptions,
): Promise<string | undefined> {
  const env = { ...process.env, ...variablesOf(place) }
  const shell = spawn(command, { shell: true, stdio: [input, STANDARD_ERROR, STANDARD_ERROR], env })
  const ended = exitOf(shell, 'exit')
  const exit = await Promise.race([ended, stopped.then(() => undefined)])
  if (exit !== undefined) return shellFailure(exit)
  shell.unref()
  if (onStop === 'leave') return `had not ended with the run, and was left running as process ${shell.pid}`
  if (await endsWithin(GRACE_MS, ended)) return 'was interrupted'
  shell.kill('SIGTERM')
  await endsWithin(GRACE_MS, ended)
  return 'was sent SIGTERM, but its commands may still be running'
}

function variablesOf({ bootstrap, topic, leader }: DuringPlace): Readonly<Record<string, string>> {
  const addresses = bootstrap.map(endpointOf).join()
  return {
    SAMSA_BOOTSTRAP: addresses,
    SAMSA_VERIFY_BOOTSTRAP: addresses,
    SAMSA_TOPIC: topic,
    SAMSA_VERIFY_TOPIC: topic,
    SAMSA_LEADER: endpointOf(leader ?? bootstrap[0]!),
  }
}
