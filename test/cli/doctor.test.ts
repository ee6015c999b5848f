import { expect, test } from 'vitest'
import { freePort } from '../support/processes/free-port.ts'
import { samsaInTests } from '../support/processes/samsa.ts'

const { start, run } = samsaInTests()

test('the doctor finds a running broker healthy, and says why another cannot start there', async () => {
  const [, port] = await start(['up', '--port', '0', '--dir', 'data']).says(/^ready 127\.0\.0\.1:(\d+)$/m)
  const cluster = await run('doctor', `127.0.0.1:${port}`)
  expect(cluster).toMatchObject({ code: 0, stderr: '', stdout: expect.stringMatching(/^(ok .*\n){5}$/) })
  const machine = await run('doctor', '--port', port!, '--dir', 'data', '--json')
  expect(machine).toMatchObject({ code: 1, stderr: '' })
  const { ok, checks } = JSON.parse(machine.stdout)
  const wrong = checks.filter(({ result }: { result: string }) => result === 'wrong')
  expect([ok, wrong.map(({ check }: { check: string }) => check)]).toEqual([false, ['port', 'directory']])
})

test('an address where nobody listens is a finding, and an invalid address is a usage error', async () => {
  const port = await freePort()
  const nobody = await run('doctor', `127.0.0.1:${port}`)
  expect(nobody.stdout).toBe(`wrong  127.0.0.1:${port}: nothing listens there; start the broker, or check its port\n`)
  expect(nobody.code).toBe(1)
  expect(await run('doctor', 'localhost')).toMatchObject({ code: 64, stderr: expect.stringContaining('HOST:PORT') })
  const both = await run('doctor', `127.0.0.1:${port}`, '--dir', 'data')
  expect(both).toMatchObject({ code: 64, stdout: '', stderr: expect.stringContaining('use only one of them') })
})
