/** Connects the invariants of the quorum and of groups to the model until they listen to facts. */

import type { BrokerEvent } from '../../broker/observe/events.ts'
import type { SeenRequest, SeenResponse } from '../facts/wire-tap.ts'
import { ClusterWatch } from '../invariants/cluster/cluster-watch.ts'
import type { Ghost } from '../invariants/ghost.ts'
import { GroupWatch } from '../invariants/groups/group-watch.ts'
import { type ObligationBase, ObligationWatch } from '../invariants/obligations/obligation-watch.ts'
import type { Model } from '../model/model.ts'
import type { RunContext, Where } from './site.ts'

export class LegacyWatches {
  readonly cluster: ClusterWatch
  readonly #groups: GroupWatch
  readonly #obligations: ReadonlyMap<number, ObligationWatch>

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

    const obliged = (id: number) => {
      const node = model.node(id)
      const quietSinceUs = () => node.quietSinceUs()
      const { momentUs, slackUs } = node
      const rest = { setting: node.setting.bind(node), isServing: () => node.isServing, broken: report('liveness') }
      return { nowUs, quietSinceUs, momentUs, slackUs, ...rest } as unknown as ObligationBase
    }
    this.#obligations = new Map(model.nodes.map(({ id }) => [id, new ObligationWatch(obliged(id))]))
    this.#groups = new GroupWatch({
      ...{ state: model.metadata, ghostOf, obliged, broken: report('safety'), late: report('liveness') },
      nameOf: (id) => model.node(id).name,
      logOf: (topic, index) => model.logOf(topic, index) as never,
    })
  }

  onRequest(request: SeenRequest): void {
    if (this.#obligations.has(request.client)) return
    for (const obligations of this.#obligations.values()) obligations.onRequest(request)
    this.#groups.onRequest(request)
  }

  onResponse(response: SeenResponse): void {
    this.cluster.onResponse(response)

    this.#obligations.get(response.request.server)?.onResponse(response)
    this.#groups.onResponse(response)
  }

  onEvent(node: number, event: BrokerEvent): void {
    this.cluster.onEvent(node, event)

    this.#obligations.get(node)?.onEvent(event)
  }

  afterEvent(): void {
    this.cluster.afterEvent()

    for (const obligations of this.#obligations.values()) obligations.afterEvent()
  }
}
