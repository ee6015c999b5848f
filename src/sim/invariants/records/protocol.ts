import { protocolRule } from '../invariant.ts'

export const protocol = protocolRule('S24 protocol', {
  statement: 'Every message parses at its version. Responses come in the order of their requests, and acks=0 has none.',
  source: 'Kafka protocol guide',
  survivesDamage: true,
  on: { Response: () => true, ProtocolViolated: (_, { message }) => message },
})
