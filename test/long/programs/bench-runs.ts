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
import { ComparedBroker, type SideBySide } from './side-by-side.ts'

const bin = fileURLToPath(new URL('../../../bin/samsa.js', import.meta.url))
/** Without these, Apache Kafka keeps deleted topics for a minute. */
export const PROMPT_DELETION = { 'log.segment.delete.delay.ms': '10', 'log.initial.task.delay.ms': '1000' }

type Kind = 'samsa' | 'apache'
type Output = 'inherit' | 'ignore'

/** `settingsOf` gives further settings for a broker whose plaintext listener has this port. */
export async function benchBrokers(
  kinds: readonly Kind[],
  settingsOf: (kind: Kind, port: number) => Promise<Readonly<Record<string, string>>> = async () => ({}),
) {
  const directory = mkdtempSync(join(tmpdir(), 'samsa-bench-check-'))
  const brokers: ComparedBroker[] = []
  process.on('exit', () => {
    for (const broker of brokers) broker.kill()
    rmSync(directory, { recursive: true, force: true, maxRetries: 3 })
  })
  endWhenInterrupted()
  for (const kind of kinds) {
    const port = await freePort()
    const data = join(directory, `broker-${brokers.length}`)
    const settings = { ...(kind === 'apache' && PROMPT_DELETION), ...(await settingsOf(kind, port)) }
    const sets = Object.entries(settings).flatMap(([name, value]) => ['--set', `${name}=${value}`])
    const command: readonly [string, ...string[]] =
      kind === 'samsa'
        ? [process.execPath, bin, 'up', '--port', String(port), '--dir', data, ...sets]
        : [requireApache(), 'broker', data, '--port', String(port), ...sets]
    const broker = new ComparedBroker(kind, port, data, command)
    await broker.start()
    brokers.push(broker)
  }
  return { brokers, directory }
}

/** Measures throughput, and writes the report into `folder`. Rejects if a run fails. */
export async function runBench(folder: string, options: readonly string[], stdio?: Output): Promise<ClusterBenchmark> {
  const only = ['--no-latency', '--no-floor', '--no-replication', '--no-transactions']
  const code = await runSamsa(['bench', ...options, ...only, '--report', folder], stdio)
  if (code !== 0) throw new Error(`samsa bench exited with ${code}`)
  return JSON.parse(readFileSync(join(folder, 'result.json'), 'utf8')) as ClusterBenchmark
}

/** Loads two brokers with every codec until their compilers have done their work. A new Apache Kafka is several times slower. */
export async function warmUp({ brokers: [first, second], directory }: Omit<SideBySide, 'children'>): Promise<void> {
  const targets = ['--bootstrap', first!.address, '--against', second!.address]
  await runBench(
    join(directory, 'warm-up'),
    [...targets, '--batch-bytes', '16k,1m', '--minutes', '1', '--precision', '1'],
    'ignore',
  )
}

/** Runs the command, by default with this program's output, and returns its exit code. */
export async function runSamsa(args: readonly string[], stdio: Output = 'inherit'): Promise<number | null> {
  const child = spawn(process.execPath, [bin, ...args], { stdio })
  const end = (): void => void child.kill('SIGTERM')
  process.on('exit', end)
  const [code] = (await once(child, 'close')) as [number | null]
  process.off('exit', end)
  return code
}
