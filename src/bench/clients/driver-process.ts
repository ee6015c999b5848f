/**
 * The process of a Node client: `driver-process DRIVER VALUES`. It loads a driver file, and runs its parent's jobs one at a time.
 * It exits when its standard input ends.
 */

import { readFileSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { pathToFileURL } from 'node:url'
import { COMPRESSIONS } from '../../protocol/record-batch.ts'
import { messageOf } from '../../world/message-of.ts'
import type { ClientDriver } from './client-driver.ts'
import { type DriverCard, type DriverJob, type DriverOutcome, decodeValues, REPLY_MARK } from './driver-messages.ts'
import { sendLoad } from './send-load.ts'

const [driverPath = '', valuesPath = ''] = process.argv.slice(2)
const values = decodeValues(readFileSync(valuesPath))
const jobs = createInterface({ input: process.stdin }).on('close', () => process.exit())
process.on('uncaughtException', fail)

loadDriver().then((driver) => {
  const { codecs, hasLinger, version, note } = driver
  jobs.on('line', (line) => run(driver, JSON.parse(line)).then(reply, fail))
  reply({ codecs, hasLinger, ...(version && { version: String(version) }), ...(note && { note: String(note) }) })
}, fail)

function reply(message: DriverCard | DriverOutcome | { readonly failure: string }): void {
  process.stdout.write(`\n${REPLY_MARK}${JSON.stringify(message)}\n`)
}

function fail(error: unknown): void {
  const causes = error instanceof AggregateError ? error.errors.slice(0, 1) : []
  reply({ failure: [error, ...causes].map((each) => messageOf(each)).join(' ') })
}

async function loadDriver(): Promise<ClientDriver> {
  const exported = await import(pathToFileURL(driverPath).href)
  const driver: Partial<ClientDriver> | undefined = exported.driver ?? exported.default?.driver ?? exported.default
  if (typeof driver?.connect !== 'function') throw new Error('it must export driver = { codecs, hasLinger, connect }')
  if (!Array.isArray(driver.codecs) || !driver.codecs.every((codec) => COMPRESSIONS.includes(codec))) {
    throw new Error(`driver.codecs must list some of ${COMPRESSIONS.join(', ')}`)
  }
  if (typeof driver.hasLinger !== 'boolean') throw new Error('driver.hasLinger must be true or false')
  return driver as ClientDriver
}

async function run(driver: ClientDriver, { setting, topic, config, load }: DriverJob): Promise<DriverOutcome> {
  const producer = await driver.connect(setting, topic, config)
  if (typeof producer?.send !== 'function' || typeof producer.close !== 'function') {
    throw new Error('driver.connect must return { send, close }')
  }
  const sender = { producer, values, hasLinger: driver.hasLinger, batchRecords: setting.batchRecords }
  const measured = await sendLoad(sender, load)
  await producer.close()
  return { snippet: String(driver.snippet?.(setting) ?? JSON.stringify(setting, undefined, 2)), ...measured }
}
