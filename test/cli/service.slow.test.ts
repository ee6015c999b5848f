/** `samsa chaos -- COMMAND` with `--strict`, and with Ctrl-C. `service-variety.night.test.ts` has more kinds of services. */

import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { chaosOf, service } from '../support/commands/service-runs.ts'
import { withoutSignals } from '../support/platform.ts'
import { samsaInTests } from '../support/processes/samsa.ts'

const { run, start, path } = samsaInTests()
const read = (name: string): string => readFileSync(path(name), 'utf8')

test('--strict fails if a topic is written that nothing judges, unless the check covers it', async () => {
  const options = '--check exit --only kill-before-commit --strict --json r.json --junit r.xml'
  const { code, stdout } = await run(...chaosOf(`--topic invoices ${options}`, service()))
  expect(code, stdout).toBe(1)
  expect(stdout).toMatch(/^INCOMPLETE: 1 effect was not judged\. 1 of 1 round passed.*^UNJUDGED: invoices/ms)
  expect(JSON.parse(read('r.json'))).toMatchObject({ isComplete: false, unjudged: [{ name: 'invoices' }] })
  expect(read('r.xml')).toMatch(/errors="1".*name="invoices is judged"/s)
  const checked = await run(...chaosOf(`--topic invoices --checked invoices ${options}`, service()))
  expect(checked).toMatchObject({ code: 0, stdout: expect.stringContaining('PASSED 1 of 1') })
})

test('Ctrl-C also ends a program that has left the process group of its wrapper', async ({ skip }) => {
  skip(...withoutSignals)
  const server = createServer().listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const inner = `net.connect(${(server.address() as AddressInfo).port}, '127.0.0.1').resume()`
  const wrapper = `child_process.spawn(process.execPath, ['-e', "${inner}"], { detached: true })`
  const samsa = start(chaosOf('--output invoices', [process.execPath, '-e', wrapper]))
  const [socket] = (await once(server, 'connection')) as [Socket]
  samsa.child.kill('SIGINT')
  await once(socket.resume(), 'close')
  expect(await samsa.ended).toMatchObject({ code: 130, stdout: expect.stringContaining('INTERRUPTED') })
})
