/** samsa runs without the binaries of its dependencies, as after `npm install --omit=optional`. */

import { writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { samsaInTests } from '../support/processes/samsa.ts'

const { start, run, feed, path } = samsaInTests()

const withOption = (option: string) => ({ NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} ${option}` })

test('a broker without the CRC addon agrees with clients that have it, and logs once that it is slower', async () => {
  const broker = start(['up', '--port', '0', '--log', 'json'], withOption('--no-addons'))
  const [, address] = await broker.says(/^ready (\S+)$/m)
  await feed('hello\n', 'produce', 'orders', '-b', address!)
  expect((await run('consume', 'orders', '--until-end', '-b', address!)).stdout).toBe('hello\n')
  const { code, stderr } = await broker.stop()
  const warnings = stderr.split('\n').filter((line) => line.includes('slower'))
  expect(warnings.map((line) => JSON.parse(line).level)).toEqual(['warn'])
  expect(code).toBe(0)
})

test('a simulation in TypeScript says that it needs the binary of esbuild', async () => {
  const hidden = `const Module = require('node:module'), resolve = Module._resolveFilename
    Module._resolveFilename = (name, ...rest) => resolve.call(Module, name.replace(/^@esbuild/, '@absent'), ...rest)`
  writeFileSync(path('hide.cjs'), hidden)
  writeFileSync(path('app.sim.ts'), 'export default {}')
  const { code, stderr } = await start(['replay', '1', '--app', 'app.sim.ts'], withOption('--require ./hide.cjs')).ended
  expect([code, stderr]).toEqual([64, expect.stringMatching(/cannot run esbuild.*install/s)])
})
