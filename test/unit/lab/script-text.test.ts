import { expect, test } from 'vitest'
import { readScript } from '../../../src/lab/script/script-text.ts'
import { sceneOf } from '../../support/lab/attempts.ts'

test.each([
  ['1-2 process-kill 1', '1-2 kill 1'],
  ['1-2 clean-restart 1', '1-2 stop 1'],
  ['1-2 power-loss 1', '1-2 power 1'],
  ['1 clock-jump 1 500', '1 clock 1 500'],
  ['1 lost-message 1 shop Produce', '1 drop 1 shop Produce'],
])('a script accepts the name that a fault has in plans: %s', (long, short) => {
  const scene = sceneOf('log')
  expect(readScript(short, scene)).toHaveProperty('acts')
  expect(readScript(long, scene)).toEqual(readScript(short, scene))
})
