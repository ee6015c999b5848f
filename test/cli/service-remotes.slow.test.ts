/** A test in real time keeps its commands from other machines. Those are played by a server in a network namespace of the test's own. */

import { execFile } from 'node:child_process'
import { existsSync, symlinkSync, writeFileSync } from 'node:fs'
import { promisify } from 'node:util'
import { beforeEach, expect, test } from 'vitest'
import { inNamespace, whyNoNamespace } from '../../tools/apache-suite/namespace.ts'
import { chaosOf, service } from '../support/commands/service-runs.ts'
import { samsaInTests } from '../support/processes/samsa.ts'
import { pathOf } from '../support/source-tree.ts'

const { path } = samsaInTests()
const ONE_ROUND = '--output invoices --only kill-before-commit'
const connecting = (host: string) => `require('net').connect(5432, ${JSON.stringify(host)}).on('error', () => {})`

beforeEach(({ skip }) => {
  const reason = whyNoNamespace()
  skip(reason !== undefined, reason)
})

async function run(args: readonly string[]): Promise<string> {
  const server = [process.execPath, pathOf('test/cli/programs/with-remote-server.mjs')]
  const command = inNamespace(['unshare', '--uts', ...server, process.execPath, pathOf('bin/samsa.js'), ...args])
  const { stdout, stderr } = await promisify(execFile)(...command, { cwd: path('.') })
  return stderr + stdout
}

/** The correct service, which runs this script first. */
function serviceWith(script: string): readonly string[] {
  writeFileSync(path('first.cjs'), script)
  return service().toSpliced(1, 0, '--require', path('first.cjs'))
}

test('a connection to an address that the code computes is blocked, and ends the test', async () => {
  const output = await run(chaosOf(ONE_ROUND, serviceWith(connecting('::ffff:192.0.2.1'))))
  expect(output).toMatch(/NOT TESTED.*remote address 192\.0\.2\.1:5432.*blocked.*--allow-remote 192\.0\.2\.1:5432/s)
  expect(output).toMatch(/exit code [1-9]\d*; connections to \[\]/)
})

test('so is that of a setup in another language, in init --try', async () => {
  const services = { billing: { command: service() } }
  const setup = "bash -c 'echo DROP TABLE orders >/dev/tcp/2001:db8::1/5432'"
  const file = { input: 'orders', output: 'invoices', 'allow-remote': ['192.0.2.0/24'], setup, services }
  writeFileSync(path('services.yaml'), JSON.stringify(file))
  writeFileSync(path('requirements.txt'), 'confluent-kafka')
  const output = await run(['init', '--out', 'services.yaml', '--try'])
  expect(output).toMatch(/allow-remote in services\.yaml.*remote address \[2001:db8::1\]:5432/s)
  expect(output).toMatch(/exit code [1-9]\d*; connections to \[\]/)
})

test('a service reaches an allowed address and its own port, and a daemon still connects after the test', async () => {
  const own = `const server = require('net').createServer().listen(0, '::', () =>
    require('net').connect(server.address().port, '2001:db8::1'))`
  const daemon = `const server = require('net').createServer().listen(0, '127.0.0.1')
    const timer = setInterval(() => {
      if (!require('fs').existsSync('ended')) return
      clearInterval(timer)
      require('net').connect(server.address().port, '127.0.0.1', () => process.exit(require('fs').writeFileSync('connected', '')))
    }, 50)
    setTimeout(process.exit, 300_000)`
  writeFileSync(path('daemon.cjs'), daemon)
  const start = `require('child_process').spawn(process.execPath, ['daemon.cjs'], { detached: true, stdio: 'ignore' }).unref()`
  writeFileSync(path('start.cjs'), start)
  const args = chaosOf(`${ONE_ROUND} --allow-remote 192.0.2.1:5432`, serviceWith(`${connecting('192.0.2.1')}\n${own}`))
  const output = await run(args.toSpliced(1, 0, '--setup', `"${process.execPath}" start.cjs`))
  writeFileSync(path('ended'), '')
  await expect.poll(() => existsSync(path('connected'))).toBe(true)
  expect(output).toContain('exit code 0; connections to [192.0.2.1]')
  expect(output).not.toMatch(/only watch|Warning/)
})

test('if it cannot block, it says so, and stops at the first remote connection', async () => {
  // This stands in for sudo, and only runs its arguments.
  symlinkSync('/usr/bin/env', path('sudo'))
  const output = await run(chaosOf(ONE_ROUND, ['./sudo', ...serviceWith(connecting('2001:db8::1'))]))
  expect(output).toMatch(/can only watch.*NOT TESTED.*has connected to the remote address \[2001:db8::1\]:5432/s)
  expect(output).toMatch(/exit code [1-9]/)
})
