/** The nodes and logs that the model knows. A part picks what it reads, and names any other part that it needs. */

import type { Basis } from './basis.ts'
import type { Extent } from './nodes/damage.ts'
import type { Node, PartitionLog } from './nodes/node.ts'

export interface Cluster extends Basis {
  readonly nodes: readonly Node[]
  readonly logs: ReadonlyMap<string, PartitionLog>
  readonly isDamaged: boolean
  damageTo(isOf: (partition: string) => boolean): Extent | undefined
  node(id: number): Node
}
