/** What the checks of `samsa bench` share: brokers that end with the program, and runs of the throughput sweep. */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { ClusterBenchmark } from '../../../src/bench/cluster/cluster-benchmark.ts'
import { freePort } from '../../support/processes/free-port.ts'
import { endWhenInterrupted, requireApache } from './program.ts'
import { ComparedBroker } from './side-by-side.ts'

const bin = fileURLToPath(new URL('../../../bin/samsa.js', import.meta.url))
/** Without these, Apache Kafka keeps deleted topics for a minute. */
const PROMPT_DELETION = ['--set', 'log.segment.delete.delay.ms=10', '--set', 'log.initial.task.delay.ms=1000']

export async function benchBrokers(kinds: readonly ('samsa' | 'apache')[]) {
  const directory = mkdtempSync(join(tmpdir(), 'samsa-bench-check-'))
  const brokers: ComparedBroker[] = []
  process.on('exit', () => {
    for (const broker of brokers) broker.kill()
    rmSync(directory, { recursive: true, force: true, maxRetries: 3 })
  })
  endWhenInterrupted()
  for (const kind of kinds) {
    const [port, data] = [await freePort(), join(directory, `broker-${brokers.length}`)]
    const command: readonly [string, ...string[]] =
      kind === 'samsa'
        ? [process.execPath, bin, 'up', '--port', String(port), '--dir', data]
        : [requireApache(), 'broker', data, '--port', String(port), ...PROMPT_DELETION]
    const broker = new ComparedBroker(kind, port, data, command)
    await broker.start()
    brokers.push(broker)
  }
  return { brokers, directory }
}

/** Measures throughput, and writes the report into `folder`. Rejects if a run fails. */
export async function runBench(folder: string, options: readonly string[]): Promise<ClusterBenchmark> {
  const only = ['--no-latency', '--no-floor', '--no-replication', '--no-transactions']
  const code = await runSamsa(['bench', ...options, ...only, '--report', folder])
  if (code !== 0) throw new Error(`samsa bench exited with ${code}`)
  return JSON.parse(readFileSync(join(folder, 'result.json'), 'utf8')) as ClusterBenchmark
}

/** Runs the command with this program's output, and returns its exit code. */
export async function runSamsa(args: readonly string[]): Promise<number | null> {
  const child = spawn(process.execPath, [bin, ...args], { stdio: 'inherit' })
  const end = (): void => void child.kill('SIGTERM')
  process.on('exit', end)
  const [code] = (await once(child, 'close')) as [number | null]
  process.off('exit', end)
  return code
}
