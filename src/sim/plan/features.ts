/** The features that a plan with a workload draws independently of each other, and of its workload, nodes and faults. */

export interface Features {
  /** What deletes records from the workload's topics, besides the settings that the workload itself gives them. */
  readonly cleanup: 'none' | 'retention' | 'compaction' | 'both'
  /** The kind of group whose members read the workload's topics, besides the workload's own consumers. */
  readonly readers: 'none' | 'classic' | 'consumer' | 'share'
  /** Whether an inspector makes administrative calls beside the workload. Without it, clusters are also seen idle. */
  readonly administration: boolean
  /** Whether an operator moves partitions of the workload's topics and of the internal ones. It takes several brokers. */
  readonly reassignment: boolean
}
