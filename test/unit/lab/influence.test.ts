import { expect, test } from 'vitest'
import type { Message } from '../../../src/lab/recording/message.ts'
import { messagesInfluencing } from '../../../src/lab/recording/plans/influence.ts'

const message = (from: number, to: number, sentUs: number, arrivedUs: number | undefined): Message => ({
  from,
  to,
  sentUs,
  arrivedUs,
  api: 'Fetch',
  isResponse: false,
})

const early = message(1, 2, 10, 20)
const passedOn = message(2, 3, 30, 40)
const tooLate = message(1, 2, 31, 39)
const lost = message(1, 3, 10, undefined)
const elsewhere = message(3, 4, 5, 15)
const onItsWay = message(2, 3, 35, 60)
const messages = [elsewhere, early, lost, passedOn, tooLate, onItsWay]

test('a machine is influenced by the messages that reached it in time, and by what their senders had received', () => {
  expect(messagesInfluencing(messages, { machines: [3], atUs: 50 })).toEqual(new Set([passedOn, early]))
})

test('a message that arrives at that very moment counts, but later ones do not', () => {
  expect(messagesInfluencing(messages, { machines: [3], atUs: 40 })).toEqual(new Set([passedOn, early]))
  expect(messagesInfluencing(messages, { machines: [3], atUs: 39 })).toEqual(new Set())
})

test('for several machines, every message counts that influenced any of them', () => {
  const influencing = messagesInfluencing(messages, { machines: [2, 4], atUs: 39 })
  expect(influencing).toEqual(new Set([early, tooLate, elsewhere]))
})
