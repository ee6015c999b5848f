/** Other people's programs as child processes, which may or may not be on this machine. */

import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'

export interface CommandOutcome {
  /** Null if it was killed. */
  readonly code: number | null
  readonly stdout: string
  readonly stderr: string
}

export interface CommandOptions {
  /** For standard input. */
  readonly input?: string
  readonly env?: Readonly<Record<string, string>>
  readonly cwd?: string
  /** The command is killed after this time. There is no limit by default. */
  readonly timeoutMs?: number
}

/** The script that runs Apache Kafka's broker and tools, or undefined if none is configured. */
export const apacheKafka = process.env['SAMSA_APACHE_KAFKA']

/** Whether a command can be found. */
export function isInstalled(command: string): boolean {
  return spawnSync(command, ['-V']).error === undefined
}

/** Runs a command to its end. */
export async function run(
  command: string,
  args: readonly string[],
  { input = '', env = {}, cwd, timeoutMs = 0 }: CommandOptions = {},
): Promise<CommandOutcome> {
  const limit = { timeout: timeoutMs, killSignal: 'SIGKILL' as const }
  const child = spawn(command, args, { cwd, env: { ...process.env, ...env }, stdio: 'pipe', ...limit })
  const stdout = collected(child.stdout)
  const stderr = collected(child.stderr)
  // If the command exits without reading its input, its exit code reports the failure.
  child.stdin.on('error', () => undefined)
  child.stdin.end(input)
  const [code] = await once(child, 'close')
  return { code: code as number | null, stdout: stdout(), stderr: stderr() }
}

/** Runs a command and returns its standard output. @throws with its output if it fails. */
export async function output(command: string, args: readonly string[], options: CommandOptions = {}): Promise<string> {
  const { code, stdout, stderr } = await run(command, args, options)
  if (code !== 0) throw new Error(`${command} ${args.join(' ')} ended with ${code}:\n${stdout}\n${stderr}`)
  return stdout
}

/** Starts a long-running command and waits until its output matches. `spawned` is called at once. @throws if it exits first. */
export async function started(
  command: string,
  args: readonly string[],
  says: RegExp,
  spawned?: (child: ChildProcess) => void,
): Promise<ChildProcess> {
  const child = spawn(command, args, { stdio: ['ignore', 'pipe', 'pipe'] })
  spawned?.(child)
  const stdout = collected(child.stdout)
  const stderr = collected(child.stderr)
  const isOver = once(child, 'close').then(() => true)
  while (!says.test(stdout())) {
    const said = once(child.stdout, 'data').then(() => false)
    if (await Promise.race([isOver, said])) throw new Error(`${command} did not start:\n${stdout()}\n${stderr()}`)
  }
  return child
}

/** Sends a signal and waits until the process has exited. */
export async function ended(child: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return
  const closed = once(child, 'close')
  child.kill(signal)
  await closed
}

function collected(stream: NodeJS.ReadableStream): () => string {
  const chunks: Buffer[] = []
  stream.on('data', (chunk: Buffer) => chunks.push(chunk))
  return () => Buffer.concat(chunks).toString()
}
