/**
 * The same scripts give the same events on the stand-in for librdkafka in a simulation, and on the real bindings with a real
 * cluster. The events of the real bindings are kept in files, so the stand-in is compared with them where they are not built.
 */

import { execFile } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { describe, expect, test } from 'vitest'
import { startCluster } from '../../src/index.ts'
import { runMain } from '../application/one-process.ts'
import { INSTALL } from '../support/processes/npm-clients.ts'
import { simulations } from './sample-services.ts'

const scripts = join(simulations, 'librdkafka/scripts.cjs')
const installed = join(simulations, '../node_modules')
const built = process.env['SAMSA_BUILT_BINDINGS'] || installed

const settings = { 'group.initial.rebalance.delay.ms': '0' }

describe.for([
  ['node-rdkafka', 'node-librdkafka'],
  ['@confluentinc/kafka-javascript', 'confluent-kafka-javascript'],
] as const)('%s', ([name, addon]) => {
  const recorded = join(simulations, `librdkafka/${addon}.events.txt`)

  test('the real binding gives the recorded events', { timeout: 180_000 }, async ({ skip }) => {
    skip(!existsSync(join(built, name, `build/Release/${addon}.node`)), `the binding of ${name} is not built`)
    await using cluster = await startCluster({ brokers: 1, settings })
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
      { settings },
    )
    expect(violations[0]).toBeUndefined()
    const parts = logs.flatMap((line) => /^\[(.*)\]$/.exec(line)?.[1] ?? [])
    expect(JSON.parse(parts.join(''))).toBe(readFileSync(recorded, 'utf8'))
    expect(warnings.join('\n')).toMatch(new RegExp(`uses ${name} at .*librdkafka itself was not tested`))
  })
})
