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
  /** Whether all listeners use SASL, and whether there is an authorizer too. */
  readonly security: 'none' | 'sasl' | 'acls'
  /** Whether quotas throttle the workload's clients and further ones. */
  readonly quotas: boolean
  /** A cluster's quorum: a static one of any size, a static one of several voters, or one whose voters change. */
  readonly quorum: 'any' | 'static' | 'dynamic'
}
