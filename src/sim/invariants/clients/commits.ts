import { guarantee } from '../invariant.ts'

export const commitOutcomes = guarantee('S53 a commit reports what happened', {
  statement:
    'A commit of offsets succeeds exactly if the coordinator has accepted it. It fails indefinitely if one of its requests got no response.',
  source: 'Jepsen, definite and indefinite errors',
  on: {
    CommitEnded(_, { client: { name, member }, outcome }) {
      const { started, attempts } = member!.commits
      // The requests of concurrent commits cannot be distinguished.
      if (started > 1) return
      const isAccepted = attempts.some(({ hasFailed }) => !hasFailed)
      if (outcome.kind === 'ok')
        return isAccepted || `a commit of ${name} succeeded, but the coordinator did not accept it`
      const failed = `a commit of ${name} failed ${outcome.certainty}ly with ${outcome.error}`
      if (isAccepted) return `${failed}, but the coordinator accepted it`
      return (
        outcome.certainty === 'indefinite' ||
        !attempts.some(({ error }) => error?.sent) ||
        `${failed}, but a request got no response`
      )
    },
  },
})
