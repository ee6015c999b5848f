/** Runs `samsa verify` against a cluster in the test process. */

import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { onTestFinished } from 'vitest'
import { startCluster } from '../../src/cluster/start-cluster.ts'
import type { VerifyReport } from '../../src/verify/report/report.ts'
import { type Samsa, samsaInTests } from '../support/processes/samsa.ts'
import { fewPartitions } from '../support/transactions.ts'

export const clientId = 'samsa-verify'
export const quickly = ['--warm-up', '0.05', '--cool-down', '0.05']

export function verifyInTests() {
  const { start, path } = samsaInTests()
  async function clusterOf(brokers: number) {
    const settings = {
      // Only a failover needs a short session. A stall would fence a single broker, which counts as a change of leader.
      ...(brokers > 1 && { 'broker.session.timeout.ms': '1000' }),
      'broker.heartbeat.interval.ms': '100',
      ...fewPartitions,
    }
    const cluster = await startCluster({ brokers, topics: ['samsa-verify-of-another-run'], settings })
    onTestFinished(() => cluster.close())
    const verify = (args: readonly string[]) =>
      start(['verify', '--bootstrap', cluster.bootstrap[0]!, '--report', 'report', ...args], {}, null)
    /** Starts a run whose script lasts until `end` is called. */
    const during = async (...args: readonly string[]) => {
      const samsa = verify(['--during', 'echo "<b>$SAMSA_VERIFY_TOPIC</b>"; read line', ...quickly, ...args])
      const topic = (await logs(samsa, /^<b>(.+)<\/b>/m))[1]!
      const end = () => {
        samsa.child.stdin!.end('\n')
        return samsa.ended
      }
      return { samsa, topic, end }
    }
    const contents = async () =>
      [...(await cluster.topics()), ...(await cluster.groups())]
        .map(({ name }) => name)
        .filter((name) => !name.startsWith('__'))
    return { cluster, verify, during, contents }
  }

  function result(file = 'report/result.json'): VerifyReport {
    return JSON.parse(readFileSync(path(file), 'utf8')) as VerifyReport
  }

  return { clusterOf, result, path }
}

/** Waits for a match in standard error. */
export async function logs(samsa: Samsa, pattern: RegExp): Promise<RegExpExecArray> {
  while (!pattern.test(samsa.stderr)) {
    const isOver = await Promise.race([
      samsa.ended.then(() => true),
      once(samsa.child.stderr!, 'data').then(() => false),
    ])
    if (isOver && !pattern.test(samsa.stderr)) throw new Error(`never logged ${pattern}:\n${samsa.stderr}`)
  }
  return pattern.exec(samsa.stderr)!
}
