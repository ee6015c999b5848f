/**
 * The same scripts give the same events on the stand-in for librdkafka in a simulation, and on the real bindings with a real
 * cluster. The events of the real bindings are kept in files, so the stand-in is compared with them where they are not built.
 */

import { execFile } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { describe, expect, test } from 'vitest'
import { startCluster } from '../../src/index.ts'
import { type Api, apis } from '../../src/protocol/apis.ts'
import { runMain } from '../application/one-process.ts'
import { INSTALL } from '../support/processes/npm-clients.ts'
import { simulations } from './sample-services.ts'

const scripts = join(simulations, 'librdkafka/scripts.cjs')
const installed = join(simulations, '../node_modules')
const built = process.env['SAMSA_BUILT_BINDINGS'] || installed

const { faults } = createRequire(scripts)('./fault-scripts.cjs') as {
  faults: readonly { readonly api: 'Fetch'; readonly error: 'UNKNOWN_SERVER_ERROR'; readonly clientId: string }[]
}
const simulatedFaults = faults.map(({ api, error, clientId: client }) => {
  const { key } = Object.values<Api>(apis).find(({ name }) => name === api)!
  return { trigger: { on: 'request', api: key, client, nth: 1 }, strike: { kind: 'error', error } } as const
})

/** What the stand-in gives instead. It retries where librdkafka reports an error, or stays idle after one. */
const differences = {
  'ListOffsets.UNKNOWN_TOPIC_OR_PARTITION': '[["record"]]',
  'ListOffsets.UNKNOWN_SERVER_ERROR': '[["record"]]',
  'JoinGroup.REBALANCE_IN_PROGRESS': '[["record"]]',
  'OffsetFetch.COORDINATOR_NOT_AVAILABLE': '[["record"]]',
  'OffsetFetch.NOT_COORDINATOR': '[["record"]]',
  'OffsetFetch.UNKNOWN_SERVER_ERROR': '[["error -1","record"]]',
}

function withDifferences(recorded: string): string {
  return Object.entries(differences).reduce(
    (text, [script, events]) => text.replace(new RegExp(`^(${script}\n  ).*`, 'm'), `$1${events}`),
    recorded,
  )
}

const settings = { 'group.initial.rebalance.delay.ms': '0' }

describe.for([
  ['node-rdkafka', 'node-librdkafka'],
  ['@confluentinc/kafka-javascript', 'confluent-kafka-javascript'],
] as const)('%s', ([name, addon]) => {
  const recorded = join(simulations, `librdkafka/${addon}.events.txt`)

  test('the real binding gives the recorded events', { timeout: 180_000 }, async ({ skip }) => {
    skip(!existsSync(join(built, name, `build/Release/${addon}.node`)), `the binding of ${name} is not built`)
    await using cluster = await startCluster({ brokers: 1, settings })
    for (const { api, ...script } of faults) cluster.respond(api, script)
    // Each call that waits takes a thread.
    const options = { env: { ...process.env, UV_THREADPOOL_SIZE: '64' }, timeout: 150_000 }
    const args = [scripts, join(built, name), String(cluster.bootstrap)]
    const { stdout } = await promisify(execFile)(process.execPath, args, options)
    expect(stdout).not.toContain('the script fails')
    await expect(stdout).toMatchFileSnapshot(recorded)
  })

  test('the stand-in gives the same events, and says that it is one', { timeout: 60_000 }, async ({ skip }) => {
    skip(!existsSync(join(installed, name)), `needs ${INSTALL}`)
    const { logs, violations, warnings } = await runMain(
      `const { runAll } = (await import(${JSON.stringify(scripts)})).default
      const working = setInterval(() => effect('work', () => {}), 1000)
      const events = await runAll(${JSON.stringify(join(installed, name))}, bootstrap[0])
      clearInterval(working)
      for (const part of JSON.stringify(events).match(/.{1,100}/g)) console.log('[' + part + ']')`,
      { settings, faults: simulatedFaults },
    )
    expect(violations[0]).toBeUndefined()
    const parts = logs.flatMap((line) => /^\[(.*)\]$/.exec(line)?.[1] ?? [])
    expect(JSON.parse(parts.join(''))).toBe(withDifferences(readFileSync(recorded, 'utf8')))
    expect(warnings.join('\n')).toMatch(new RegExp(`uses ${name} at .*librdkafka itself was not tested`))
  })
})
