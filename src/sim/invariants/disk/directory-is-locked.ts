import { innerCheck } from '../invariant.ts'

export const directoryIsLocked = innerCheck('S20 the directory is locked', {
  statement: 'A broker holds the lock of its data directory from loading its logs until it closes them.',
  source: "Kafka's LogManager.lockLogDirs",
  scope: 'node',
  survivesDamage: true,
  on: {
    LogLoaded: (_, { replica }) =>
      replica.node.disk().isLocked || 'a log is loaded from a directory that is not locked',
    LogsClosing: (_, { node }, model) =>
      model.node(node).disk().isLocked || 'the directory is unlocked before its logs are closed',
  },
})
