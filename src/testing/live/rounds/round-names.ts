/** The rounds in their usual order, and what happens in each. The command line needs these without the engine. */

export const roundSummaries = {
  'hold-output': 'the output is held, and the process is killed when it commits',
  'kill-after-produce': 'the process is killed between a write and its response',
  'lost-answer': 'the response to a write is lost',
  'kill-before-commit': 'the process is killed before a commit is executed',
  'kill-after-commit': 'the process is killed between a commit and its response',
  'clean-restart': 'the process gets SIGTERM in the middle of its work',
  'second-instance': 'a second process joins the group, and leaves again',
  pause: 'the process is paused beyond its session',
  failover: 'the leader of a partition crashes',
  'coordinator-failover': 'the coordinator that takes the commits crashes',
} as const

export type RoundName = keyof typeof roundSummaries

export const roundNames = Object.keys(roundSummaries) as readonly RoundName[]

/** These need an output topic. */
export const outputRounds: readonly RoundName[] = ['hold-output', 'kill-after-produce', 'lost-answer']
