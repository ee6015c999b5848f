import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, test, vi } from 'vitest'
import { storedShard } from '../../../../src/cli/campaign/shards.ts'
import { samsaProgram } from '../../../../src/cli/program.ts'
import { withShard } from '../../../../src/search/shard.ts'
import { fakeCampaign, madeUpSimulator } from '../../../support/campaign/fake-simulator.ts'
import { writingCommands } from './writing-commands.ts'

const root = mkdtempSync(join(tmpdir(), 'samsa-outputs-'))
afterAll(() => rmSync(root, { recursive: true }))
const newFolder = (): string => mkdtempSync(join(root, 'case-'))

const campaign = { from: 1, seeds: 2, mutant: null, topology: undefined, twice: false }
const ran = await fakeCampaign(campaign, madeUpSimulator())
const shard = { ...ran, index: 1, count: 1, campaign, wallMs: 1, wasInterrupted: false, shrunk: undefined }
writeFileSync(join(root, 'shard.json'), JSON.stringify(withShard({ violations: [] }, storedShard(shard))))

async function samsa(...argv: readonly string[]): Promise<void> {
  await samsaProgram(argv, () => undefined).parseAsync(argv, { from: 'user' })
}

describe.for(writingCommands)('samsa $command $args', ({ command, args, outputs, parts = [], isQuick }) => {
  const rest = args.map((each) => (each === 'CAMPAIGN_SHARD' ? join(root, 'shard.json') : each))
  const run = (...options: readonly string[]) => samsa(...command.split(' '), ...options, ...rest)

  test.for(outputs)('refuses before its work if %s would replace a file of the user', async (option) => {
    for (const name of option === '--report' ? ['index.html', 'result.json', ...parts] : ['mine']) {
      const folder = newFolder()
      const path = join(folder, name)
      writeFileSync(path, '{ "mine": true }')
      await expect(run(option, option === '--report' ? folder : path)).rejects.toMatchObject({
        exitCode: 64,
        message: expect.stringContaining(`would replace ${path}`),
      })
      expect(readdirSync(folder)).toEqual([name])
      expect(readFileSync(path, 'utf8')).toBe('{ "mine": true }')
    }
  })

  test.for(outputs)('refuses before its work if %s cannot be written', async (option) => {
    const file = join(newFolder(), 'file')
    writeFileSync(file, 'mine')
    await expect(run(option, join(file, 'below'))).rejects.toThrow(/^cannot write/)
  })

  if (isQuick)
    test('replaces its own outputs', async ({ onTestFinished }) => {
      const printed = [process.stdout, process.stderr].map((stream) => vi.spyOn(stream, 'write').mockReturnValue(true))
      onTestFinished(() => {
        for (const spy of printed) spy.mockRestore()
      })
      const folder = newFolder()
      const options = outputs.flatMap((option) => [option, join(folder, option)])
      await run(...options)
      await run(...options)
      expect(readdirSync(folder).sort()).toEqual(outputs.toSorted())
    })

  const pairs = outputs.flatMap((first, at) => outputs.slice(at + 1).map((second) => [first, second] as const))
  test.for(pairs)('refuses one path for %s and %s', async ([first, second]) => {
    const folder = newFolder()
    const path = join(folder, 'both')
    await expect(run(first, path, second, path)).rejects.toThrow(`${first} and ${second} both name`)
    expect(readdirSync(folder)).toEqual([])
  })
})

test('init, format and course start leave the files of the user as they are', async ({ onTestFinished }) => {
  const printed = vi.spyOn(process.stdout, 'write').mockReturnValue(true)
  onTestFinished(() => printed.mockRestore())
  const folder = join(newFolder(), 'mine')
  mkdirSync(folder)
  const path = join(folder, 'README.md')
  writeFileSync(path, 'mine')
  await expect(samsa('init', '--out', path)).rejects.toThrow(/exists already/)
  await expect(samsa('format', '--cluster-id', 'a', '--dir', folder)).rejects.toThrow(/README\.md/)
  await samsa('course', 'start', folder, '--assignments', 'log')
  expect(readFileSync(path, 'utf8')).toBe('mine')
})
