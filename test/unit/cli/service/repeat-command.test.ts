import { Command } from 'commander'
import { expect, onTestFinished, test, vi } from 'vitest'
import { addServiceOptions } from '../../../../src/cli/service/options.ts'
import { repeatCommand } from '../../../../src/cli/service/repeat-command.ts'
import { withoutPosixShell } from '../../../support/platform.ts'

const repeated = (line: string) =>
  repeatCommand(addServiceOptions(new Command()), `chaos ${line}`.split(' '), 'ID').split(' chaos ')[1]

test("the id replaces the user's choice of rounds, and the service keeps its own arguments", () => {
  expect(repeated('--only race --time=5s --ignore --time -- run --only 1')).toBe(
    '--ignore --time --only ID -- run --only 1',
  )
  expect(repeated('--services saga.yaml')).toBe('--services saga.yaml --only ID')
})

test('a secret is hidden, or named by its variable', ({ skip }) => {
  skip(...withoutPosixShell)
  const url = 'postgres://app:made-up-77@localhost/shop'
  expect(repeated(`--dependency db=${url}`)).toBe("--dependency 'db=postgres://app:***@localhost/shop' --only ID")
  vi.stubEnv('SHOP_URL', url)
  onTestFinished(() => void vi.unstubAllEnvs())
  expect(repeated(`--dependency db=${url}`)).toBe('--dependency db="$SHOP_URL" --only ID')
})
