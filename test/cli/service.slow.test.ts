/** `samsa chaos -- COMMAND`. `service-variety.night.test.ts` has more kinds of services. */

import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { chaosOf, service } from '../support/commands/service-runs.ts'
import { withoutSignals } from '../support/platform.ts'
import { samsaInTests } from '../support/processes/samsa.ts'

const { run, start, path } = samsaInTests()
const read = (name: string): string => readFileSync(path(name), 'utf8')

test('a loss is reported in the terminal, on a page, as JSON and as JUnit', async () => {
  // The worker does not wait for its output, so in the warm-up that may trail the commit by a whole stall.
  const options = '--output invoices --settle 3s --json r.json --junit r.xml'
  const { code, stdout } = await run(...chaosOf(options, service('worker')))
  expect(code, stdout).toBe(10)
  const { verdict, keys, rounds, sites } = JSON.parse(read('r.json'))
  expect(verdict).toBe('lost')
  expect(sites[0]).toMatchObject({ site: expect.stringMatching(/send to invoices|commit offsets/) })
  expect(read('reports/chaos/service-orders/service.log')).toContain(`process 1  | billing <${keys[0]}>`)
  expect(rounds[0].timeline[0]).toEqual({ atMs: expect.any(Number), actor: 'process 1', kind: 'step', text: 'starts' })
  expect(stdout).toContain(`LOST records in invoices: ${keys[0]} has 0 instead of 1`)
  expect(stdout).toMatch(
    /--only lost-.*commits offset.*FAULT: was killed.*restarts.*finds in invoices that key-\d+ has 0/s,
  )
  expect(read('r.xml')).toMatch(/failures="1".*skipped="\d\d".*name="hold-output"[^>]*><failure type="lost"/s)
  expect(read('reports/chaos/service-orders/index.html')).toContain(`billing &#60;${keys[0]}&#62;`)
})

test('a correct service passes, and the result says what was tried', async () => {
  const { code, stdout } = await run(...chaosOf('--output invoices --only kill-before-commit', service()))
  expect(code, stdout).toBe(0)
  expect(stdout).toMatch(
    /PASSED 1 of 1 round in .*: \d+ inputs, none lost and 1 repeated in invoices \(at-least-once\)/,
  )
})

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
