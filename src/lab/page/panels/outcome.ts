/** What the task panel says about the present attempt. */
export interface Outcome {
  readonly look: '' | 'solved' | 'wrong' | 'revealed'
  readonly text: string
  /** The time to which the student may skip, if the run has not shown the result yet. */
  readonly decidedAtUs?: number
}
