import { guarantee } from '../invariant.ts'

export const brokerStarts = guarantee('the broker starts on what it left', {
  statement: 'A broker starts on whatever a crash has left in its directory.',
  source: 'durability contract',
  scope: 'node',
  on: { ProcessReady: () => true, ProcessFailed: (_, { cause, message }) => (cause === 'other' ? message : undefined) },
})
