/** The safety rules of a node's metadata. `metadataRules` has the correct ones; a mutant replaces one of them. */

export interface MetadataRules {
  /**
   * What a node does if it cannot apply a committed record. It must stop, or it could later become the active
   * controller with a state that no other node has. Analogous to KAFKA-14275.
   */
  readonly afterFailedApply: 'stop' | 'go-on'
  /**
   * The partitions or replicas that a broker requests for an automatic topic, given its own setting if it has one. With −1 the
   * controller uses its default, which is one unless the operator has set it there too.
   */
  automaticCount(own: number | undefined): number
  /** Whether a valid request sets its log levels. No controller sees it, so the node itself must honour `validateOnly`. KIP-412. */
  setsLogLevels(validateOnly: boolean): boolean
  /** Whether a node checks a change of broker settings against its own before the controller commits it. KIP-226. */
  readonly validatesOwnSettings: boolean
}

export const metadataRules: MetadataRules = {
  afterFailedApply: 'stop',
  automaticCount: (own) => own ?? -1,
  setsLogLevels: (validateOnly) => !validateOnly,
  validatesOwnSettings: true,
}
