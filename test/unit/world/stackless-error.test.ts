import { expect, test } from 'vitest'
import { NetworkError } from '../../../src/world/network.ts'

test('a network error has its message and cause but no stack, and later errors still have one', () => {
  const cause = new Error('ECONNRESET')
  const error = new NetworkError('RESET', 'the connection was reset', { cause })
  expect(error).toMatchObject({ name: 'NetworkError', message: 'the connection was reset', cause })
  expect(error.stack).not.toContain('\n')
  expect(new Error('later').stack).toContain('stackless-error.test.ts')
})
