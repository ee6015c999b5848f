/** Identifies one direction of one connection. */
export interface PipeIdentity {
  /** The sending node. */
  readonly from: number
  /** The receiving node. */
  readonly to: number
  readonly connection: number
  /** Numbers the connections from the opener to the other node, so that draws do not depend on other pairs. */
  readonly pairOrdinal: number
  /** True if the sender opened the connection. */
  readonly byOpener: boolean
  /** The listener's port. */
  readonly port: number
}
