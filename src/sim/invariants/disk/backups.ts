import { innerCheck } from '../invariant.ts'

export const backups = innerCheck('S20 only usable metadata is loaded', {
  statement:
    "A node starts on a copy of another node's metadata with all of its records. If the copy is damaged, foreign or from a later version, the node refuses to start and says why.",
  source: 'KIP-630; KIP-631; KIP-778; KIP-853',
  on: {
    BackupRestored: (_, { node, defect: { summary, refusal }, completeTo, outcome }) => {
      const backup = `a backup of node ${node} ${summary}`
      if ('error' in outcome) {
        if (refusal === undefined) return `${backup} does not start: ${outcome.error}`
        const missing = refusal.find((text) => !outcome.error.includes(text))
        return missing === undefined || `the error for ${backup} does not mention "${missing}": ${outcome.error}`
      }
      if (refusal !== undefined) return `${backup} starts`
      return (
        outcome.appliedEnd >= completeTo ||
        `${backup} starts with the metadata below offset ${outcome.appliedEnd}, but had that below ${completeTo}`
      )
    },
  },
})
