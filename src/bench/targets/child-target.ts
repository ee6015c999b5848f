/**
 * The targets that a benchmark starts: samsa's broker, as `samsa up` starts it, and the minimal path. Each runs in its
 * own process group, so that Ctrl-C reaches it only through its parent. It stops when its standard input ends, and so
 * also when its parent is killed.
 */

import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { descendantsOf } from '../../real/processes/descendants.ts'
import { MINIMAL_PATH } from '../cluster/cluster-benchmark.ts'
import { usageMeter } from './process-usage.ts'
import type { Target } from './target.ts'

const command = fileURLToPath(new URL('../../../bin/samsa.js', import.meta.url))
const isSource = import.meta.url.endsWith('.ts')
const floor = fileURLToPath(new URL(isSource ? 'minimal-path.ts' : 'minimal-path.js', import.meta.url))
const READY = /^ready 127\.0\.0\.1:(\d+)(,\S+)?$/m

/** Starts samsa brokers with their data in `directory`. If they do not start, it rejects with their output. */
export function startSamsa(directory: string, brokers: number): Promise<Target> {
  const cluster = brokers === 1 ? [] : ['--brokers', String(brokers)]
  return startTarget('samsa', brokers, [command, 'up', '--dir', directory, '--port', '0', '--stop-on-eof', ...cluster])
}

/** Starts the minimal path, which writes to `file`. */
export function startMinimalPath(file: string): Promise<Target> {
  return startTarget(MINIMAL_PATH, 0, [floor, file])
}

async function startTarget(name: string, brokers: number, args: readonly string[]): Promise<Target> {
  const child = spawn(process.execPath, args, { detached: true, windowsHide: true })
  const kill = (): void => void child.kill('SIGKILL')
  // The child must be killed before its directory is removed.
  process.prependListener('exit', kill)
  const port = await portSaid(name, child)
  // Its later output is not needed, and must not fill the pipe.
  child.stdout?.resume()
  child.stderr?.resume()
  return {
    name,
    address: { host: '127.0.0.1', port },
    brokers,
    usage: usageMeter(() => [child.pid, ...(process.platform === 'linux' ? descendantsOf(child.pid!).keys() : [])]),
    close: async () => {
      process.off('exit', kill)
      if (child.exitCode !== null || child.signalCode !== null) return
      child.stdin.destroy()
      await once(child, 'exit')
    },
  }
}

async function portSaid(name: string, child: ChildProcess): Promise<number> {
  let out = ''
  let errors = ''
  child.stderr?.on('data', (chunk: Buffer) => {
    errors = (errors + chunk.toString()).slice(-4_000)
  })
  const said = new Promise<number>((resolve) => {
    child.stdout?.on('data', (chunk: Buffer) => {
      out += chunk.toString()
      const port = READY.exec(out)?.[1]
      if (port !== undefined) resolve(Number(port))
    })
  })
  const ended = once(child, 'exit').then(() => undefined)
  const port = await Promise.race([said, ended])
  if (port === undefined) throw new Error(`${name} did not start: ${errors}`)
  return port
}
