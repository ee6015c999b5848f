/**
 * The loss budget: which replicas may have lost records that they confirmed, and which may lose them next.
 *
 * A partition's window opens when a broker with a replica crashes, and closes when every crashed replica has registered again
 * and is in the ISR with all committed records. A *victim* is a replica that lost power or its disk, or has a flipped bit. At most
 * `min(min.insync.replicas, replication factor) − 1` replicas may be victims in one window. Without eligible leader replicas
 * (KIP-966) none may be, because the last member of the ISR is elected again whatever it has lost.
 *
 * A killed process loses nothing, but the controller cannot tell it from a victim. So while there are victims, one complete
 * replica that can be elected must not have crashed. The same holds for a shutdown that does not record the broker's epoch,
 * because the disk is full or the broker has not registered yet.
 *
 * Under a user's design, the ISR does not tell who is complete or can be elected, and a design could shape it so that its own
 * losses are declined or excused. So only the faults count: while there are victims, fewer than `min.insync.replicas` may have crashed.
 *
 * A single replica has no budget: a power loss may always take what it has not flushed. A topic that exposes only flushed
 * records loses nothing in a power loss. Source: the durability contract.
 */

import { decodeText } from '../../../broker/log/checkpoint-text.ts'
import { CLEAN_SHUTDOWN_MARKER } from '../../../broker/log/directory/file-names.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import type { LossCause } from '../../faults/loss-budget.ts'
import type { Cluster } from '../cluster.ts'
import type { FactBus } from '../fact-bus.ts'
import type { PartitionLog } from '../nodes/node.ts'

type Needs = Pick<Cluster, 'metadata' | 'topicNames' | 'node' | 'nodes' | 'logs' | 'isDamaged' | 'isOfDesign'>

/** What a node was at a crash. */
interface Identity {
  readonly brokerEpoch: number
  /** The node's processes until the crash. One of their registrations may still be committed, which does not count. */
  readonly incarnationIds: readonly Uuid[]
}

interface Crash extends Identity {
  readonly isVictim: boolean
  /** Whether it is a victim of more than rot. */
  readonly hasLoss: boolean
  /** The highest log end offset that the replica had at a crash in this window. */
  readonly endOffset: number
}

export class LossWindows {
  readonly #model: Needs
  readonly #isBeyondContract: boolean
  readonly #windows = new Map<PartitionLog, Map<number, Crash>>()
  /** The last crash of each node, also if it has opened no window, because its partitions had no records yet. */
  readonly #lastCrashes = new Map<number, Identity>()
  readonly #incarnationIds = new Map<number, readonly Uuid[]>()

  constructor(model: Needs, bus: FactBus, isBeyondContract: boolean) {
    this.#isBeyondContract = isBeyondContract
    this.#model = model
    bus.addPart({
      BrokerRegistering: ({ node, incarnationId }) =>
        this.#incarnationIds.set(node, [...(this.#incarnationIds.get(node) ?? []), incarnationId]),
      ProcessEnded: ({ node, how }) =>
        how === 'clean' ? this.#stop(node) : this.#crash(node, how === 'process-kill' ? 'process' : 'power'),
      DiskReplaced: ({ node }) => this.#crash(node, 'disk'),
      FileCorrupted: ({ node }) => this.#crash(node, 'disk', ({ name }) => model.node(node).rot.endangers(name)),
      MetadataBatchCommitted: ({ records }) => {
        if (records.some(({ type }) => type === 'PartitionRecord' || type === 'PartitionChangeRecord')) {
          this.#close()
          this.#noteCrashedIsrs()
        }
        for (const record of records) if (record.type === 'ClearElrRecord') this.#clearEligible(record.topicName)
      },
    })
  }

  /** Whether all of these nodes may crash in this way now, as far as the named partition or all are concerned. */
  allows(nodes: readonly number[], cause: LossCause, partition?: string): boolean {
    this.#close()
    for (const [key, { replicas, adding }] of this.#model.metadata.partitions) {
      if (partition !== undefined && this.#model.logs.get(key)?.name !== partition) continue
      const hit = nodes.filter((node) => replicas.includes(node))
      if (hit.length > 0 && cause === 'disk' && replicas.length - adding.length <= 1) return false
      const log = this.#model.logs.get(key)
      if (hit.length === 0 || log === undefined || !isAtRisk(log)) continue
      const crashed = new Set([...(this.#windows.get(log)?.keys() ?? []), ...hit])
      const victims = new Set([...this.victims(log), ...(takes(cause, log) ? hit : [])])
      if (victims.size > 0 && !this.#survives(log, crashed, victims.size)) return false
    }
    return true
  }

  /** Whether a partition has several replicas, none of which is being moved or is a victim of anything but rot. */
  hasOnlyRot(partition: string): boolean {
    this.#close()
    const log = [...this.#model.logs.values()].find((each) => each.name === partition && each.partition !== undefined)
    if (log === undefined || !isAtRisk(log) || log.partition!.adding.length > 0) return false
    const crashes = [...(this.#windows.get(log)?.values() ?? [])]
    return !crashes.some(({ hasLoss }) => hasLoss)
  }

  /** The replicas that may lack committed records. */
  victims(log: PartitionLog): readonly number[] {
    return [...(this.#windows.get(log) ?? [])].filter(([, { isVictim }]) => isVictim).map(([node]) => node)
  }

  /** Whether a replica is a victim that had this offset when it crashed. */
  mayHaveLost(log: PartitionLog, node: number, offset: number): boolean {
    const crash = this.#windows.get(log)?.get(node)
    return crash?.isVictim === true && offset < crash.endOffset
  }

  /** Whether a replica is a victim whose broker has not registered again, so that the controller cannot know of the loss. */
  isUndetected(log: PartitionLog, node: number): boolean {
    const crash = this.#windows.get(log)?.get(node)
    return crash?.isVictim === true && !this.#hasRegisteredAgain(node, crash)
  }

  #crash(node: number, cause: LossCause, isRotten?: (log: PartitionLog) => boolean): void {
    this.#close()
    const brokerEpoch = this.#model.metadata.brokers.get(node)?.brokerEpoch ?? -1
    const incarnationIds = this.#incarnationIds.get(node) ?? []
    if (isRotten === undefined) this.#lastCrashes.set(node, { brokerEpoch, incarnationIds })
    for (const log of this.#model.logs.values()) {
      if (!log.isAssignedTo(node) || !isAtRisk(log) || isRotten?.(log) === false) continue
      const window = this.#windows.get(log) ?? new Map<number, Crash>()
      const isVictim = takes(cause, log) || window.get(node)?.isVictim === true
      const hasLoss = (takes(cause, log) && isRotten === undefined) || window.get(node)?.hasLoss === true
      const endOffset = Math.max(log.replicaAt(node)?.endOffset ?? 0, window.get(node)?.endOffset ?? 0)
      this.#windows.set(log, window.set(node, { brokerEpoch, incarnationIds, isVictim, hasLoss, endOffset }))
      const victims = this.victims(log).length
      if (!this.#isBeyondContract || victims === 0 || this.#survives(log, new Set(window.keys()), victims)) continue
      this.#exceed(log, node)
    }
  }

  /** The budget cannot decline a shutdown that turns out to look like a crash, even that of the last complete replica. */
  #stop(node: number): void {
    const marker = decodeText(this.#model.node(node).disk().read('', CLEAN_SHUTDOWN_MARKER) ?? new Uint8Array())
    const registered = this.#model.metadata.brokers.get(node)
    if (registered === undefined || marker?.includes(`"brokerEpoch":${registered.brokerEpoch}}`)) return
    this.#crash(node, 'process')
    for (const [log, window] of this.#windows) {
      if (!log.isAssignedTo(node) || this.#hasCandidate(log, new Set(window.keys()))) continue
      for (const [id, crash] of window) {
        if (crash.isVictim && !this.#isBack(log, id, crash)) this.#exceed(log, id)
      }
    }
  }

  /** A change of `min.insync.replicas` empties the ELR, as in Kafka, even if the last complete replica is in it. */
  #clearEligible(topic: string): void {
    for (const [log, window] of this.#windows) {
      const isCleared =
        log.partition !== undefined && (topic === '' || this.#model.topicNames.get(log.partition.topicId) === topic)
      if (!isCleared || this.#hasCandidate(log, new Set(window.keys()))) continue
      for (const node of this.victims(log)) this.#exceed(log, node)
    }
  }

  /**
   * A replica that leaves an ISR of sufficient size does not become eligible, even if all remaining members have crashed unnoticed.
   * That takes `min.insync.replicas` unclean shutdowns, one more than KIP-966 tolerates.
   */
  #noteCrashedIsrs(): void {
    for (const [log, window] of this.#windows) {
      const { isr } = log.partition!
      const isUnnoticed = (node: number) => window.has(node) && !this.#hasRegisteredAgain(node, window.get(node)!)
      if (isr.length < log.minInSync || !isr.every(isUnnoticed)) continue
      for (const node of this.victims(log)) if (isr.includes(node)) this.#exceed(log, node)
    }
  }

  /** Any replica may lead next, so only what all of them have flushed is safe. */
  #exceed(log: PartitionLog, node: number): void {
    const safeEnds = (log.partition?.replicas ?? []).map((id) => {
      const { batches = [], flushedEnd = 0 } = log.replicaAt(id) ?? {}
      return Math.min(flushedEnd, batches.find((batch) => !log.holds(batch))?.header.baseOffset ?? Infinity)
    })
    this.#model.node(node).damage.applyExcessLoss(log, Math.min(log.endOffset, ...safeEnds))
  }

  #close(): void {
    for (const [log, window] of this.#windows) {
      const isOver = log.partition === undefined || [...window].every(([node, crash]) => this.#isBack(log, node, crash))
      if (!isOver) continue
      this.#windows.delete(log)
      if (this.#model.isDamaged && isIntact(log)) for (const { damage } of this.#model.nodes) damage.applyIntact(log)
    }
  }

  #isBack(log: PartitionLog, node: number, crash: Crash): boolean {
    const isRepaired = !this.#model.node(node).rot.endangers(log.name)
    return (
      log.partition!.isr.includes(node) && this.#hasRegisteredAgain(node, crash) && isComplete(log, node) && isRepaired
    )
  }

  #survives(log: PartitionLog, crashed: ReadonlySet<number>, victims: number): boolean {
    const budget = this.#model.metadata.tracksEligibleLeaders ? log.minInSync - 1 : 0
    return victims <= budget && this.#hasCandidate(log, crashed)
  }

  /** Whether a complete replica that has not crashed can be elected. Under a design, whether Kafka would be sure to have one. */
  #hasCandidate(log: PartitionLog, crashed: ReadonlySet<number>): boolean {
    if (this.#model.isOfDesign) return crashed.size < log.minInSync
    const { isr, elr } = log.partition!
    const staysEligible = (node: number): boolean => {
      const last = this.#lastCrashes.get(node)
      return !crashed.has(node) && (last === undefined || this.#hasRegisteredAgain(node, last))
    }
    return [...isr, ...elr].some((node) => staysEligible(node) && isComplete(log, node))
  }

  #hasRegisteredAgain(node: number, { brokerEpoch, incarnationIds }: Identity): boolean {
    const registered = this.#model.metadata.brokers.get(node)
    if (registered === undefined || incarnationIds.includes(registered.incarnationId)) return false
    return brokerEpoch !== registered.brokerEpoch
  }
}

/** Uncommitted records count, because a leader may still commit them on the last fetch of a follower that has crashed. */
function isAtRisk(log: PartitionLog): boolean {
  const hasRecords = ({ node, endOffset }: PartitionLog['replicas'][number]) =>
    endOffset > 0 && log.isAssignedTo(node.id)
  return log.replicationFactor > 1 && (log.endOffset > 0 || log.replicas.some(hasRecords))
}

/** Whether every in-sync replica has every batch that was ever committed. */
function isIntact(log: PartitionLog): boolean {
  const committed = log.batchesFrom(0)
  const hasAll = (node: number) =>
    committed.every(({ header }) => {
      const held = log.replicaAt(node)?.batchAt(header.baseOffset)
      return held !== undefined && log.holds(held)
    })
  return log.partition?.isr.every(hasAll) === true
}

function takes(cause: LossCause, log: PartitionLog): boolean {
  return cause === 'disk' || (cause === 'power' && !log.replicas.every(({ flushesFirst }) => flushesFirst))
}

function isComplete(log: PartitionLog, node: number): boolean {
  return (log.replicaAt(node)?.endOffset ?? -1) >= log.endOffset
}
