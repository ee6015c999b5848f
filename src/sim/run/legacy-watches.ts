/** Connects the invariants of the quorum to the model until they listen to facts. */

import type { BrokerEvent } from '../../broker/observe/events.ts'
import type { SeenResponse } from '../facts/wire-tap.ts'
import { ClusterWatch } from '../invariants/cluster/cluster-watch.ts'
import type { Ghost } from '../invariants/ghost.ts'
import type { Model } from '../model/model.ts'
import type { RunContext, Where } from './site.ts'

export class LegacyWatches {
  readonly cluster: ClusterWatch

  constructor(model: Model, run: RunContext) {
    const ghostOf = (id: number) => {
      const partition = (name: string) => model.node(id).replicas.get(name) ?? model.node(id).metadataLog
      return {
        partition,
        batchAt: (name: string, offset: number) => partition(name).batchAt(offset),
      } as unknown as Ghost
    }
    const report = (kind: 'safety' | 'liveness') => (name: string) => (message: string, where?: Where) =>
      model.isDamaged ? run.covered(`excused ${name}`) : run.violated(kind, name, message, where)
    const nowUs = () => model.nowUs

    this.cluster = new ClusterWatch({
      ...{ voters: model.voters, nowUs, ghostOf, broken: report('safety') },
      disk: (id) => model.node(id).disk(),
    })
    model.listen({ DiskReplaced: ({ node }) => this.cluster.onDiskWiped(node) })
  }

  onResponse(response: SeenResponse): void {
    this.cluster.onResponse(response)
  }

  onEvent(node: number, event: BrokerEvent): void {
    this.cluster.onEvent(node, event)
  }

  afterEvent(): void {
    this.cluster.afterEvent()
  }
}
