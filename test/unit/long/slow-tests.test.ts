import { existsSync } from 'node:fs'
import { expect, test } from 'vitest'
import { slowTests } from '../../slow-tests.ts'

test('every slow test file exists, and is listed once', () => {
  expect(slowTests.filter((path) => !existsSync(new URL(`../../../${path}`, import.meta.url)))).toEqual([])
  expect(slowTests.filter((path, index) => slowTests.indexOf(path) !== index)).toEqual([])
})
