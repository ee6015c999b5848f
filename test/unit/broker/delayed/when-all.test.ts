import { expect, test } from 'vitest'
import { whenAll } from '../../../../src/broker/delayed/when-all.ts'
import { answerEach } from '../../../../src/broker/handlers/answer-each.ts'

const ignore = () => undefined

test('an operation must not finish twice', () => {
  let finish: () => void = ignore
  whenAll([1], (_, finished) => (finish = finished), ignore)
  finish()
  expect(finish).toThrow('each operation finishes once')
})

test('a partition must not get two results', () => {
  const asked = new Map([['orders', new Map([[0, 'latest']])]])
  const answerTwice = () =>
    answerEach<string, number>(asked, (_topic, _index, _asked, answered) => [1, 2].map(answered), ignore)
  expect(answerTwice).toThrow('a partition has one result')
})
