import { expect, test } from 'vitest'
import { isYaml } from '../../../../src/cli/what-if/files/plain-files.ts'
import { readSetup, written } from './read-setup.ts'

const BANNER = '#'.repeat(80)

test.for([
  [`services:\r\n  ${BANNER}\r\n\r\n  kafka:\r\n`, true],
  [`listeners:\n${BANNER}\nnum.partitions: 3\n`, false],
] as const)('comments do not decide whether %j is YAML', ([text, expected]) => {
  expect(isYaml('settings', text)).toBe(expected)
})

test('a dynamic quorum that does not list three controllers leaves their number open', async () => {
  const openWith = async (servers: string, flags = {}) => {
    const text = `process.roles=broker,controller\ncontroller.quorum.bootstrap.servers=${servers}\n`
    return (await readSetup({ config: written({ 'server.properties': text }), ...flags })).open
  }
  expect(await openWith('localhost:9093')).toEqual([expect.stringMatching(/the controllers .* line 2 lists 1,/)])
  expect(await openWith('localhost:9093', { controllers: 1 })).toEqual([])
  expect(await openWith('a:9093, b:9093, c:9093')).toEqual([])
})
