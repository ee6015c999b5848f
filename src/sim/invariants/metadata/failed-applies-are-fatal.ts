import { innerCheck } from '../invariant.ts'

/** The state holds the failure of the current process, if there was one. */
export const failedAppliesAreFatal = innerCheck('S7 failed applies are fatal', {
  statement:
    'A node that cannot apply a metadata record stops, because its state differs from that of the other nodes.',
  source: 'KAFKA-14275',
  scope: 'node',
  initial: (): { failure?: { readonly what: string; readonly atUs: number } } => ({}),
  on: {
    ApplyFailed(state, { to, recordType }, { nowUs }) {
      state.failure ??= { what: `a ${recordType} to its ${to}`, atUs: nowUs }
    },
    ProcessEnded(state) {
      const hasFailed = state.failure !== undefined
      delete state.failure
      return hasFailed || undefined
    },
    NodeTick: ({ failure }, _, { nowUs }) =>
      failure !== undefined && failure.atUs < nowUs
        ? `the process keeps running although it failed to apply ${failure.what}`
        : undefined,
  },
})
