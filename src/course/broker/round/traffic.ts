/** What the clients of a round share: the history that they record, and the knowledge of which failures a fault excuses. */

import { inBoth } from '../../../lab/bilingual.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { checkHistory } from '../../../workloads/checker/check-history.ts'
import { History } from '../../../workloads/history/history.ts'
import type { Connection, Pending } from '../client/connection.ts'
import type { Partition } from '../client/partition.ts'
import type { Outcome } from '../client/requests.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { type Exchange, expectFields, Mistake } from '../mistake.ts'

const CLIENTS_MAX = 1000

export class Traffic {
  readonly cluster: Cluster
  readonly stage: number
  /** Its values are the names of batches. */
  readonly history: History = new History({ concurrency: CLIENTS_MAX, nowUs: () => this.history.operations.length })
  /** By the index of the operation that they complete, and the batch. */
  readonly #exchanges = new Map<number, ReadonlyMap<unknown, Exchange>>()
  #clients = 0
  /** It is odd during a fault. */
  #era = 0
  #maySend = true

  constructor(cluster: Cluster, stage: number) {
    this.cluster = cluster
    this.stage = stage
  }

  newProcess(): number {
    return this.#clients++
  }

  /** Runs a fault. Requests in flight go on, and new ones are sent only while it calls `flow`. */
  async during(fault: (flow: () => Promise<void>) => Promise<void>): Promise<void> {
    this.#era++
    this.#maySend = false
    await fault(async () => {
      this.#maySend = true
      await this.cluster.patience.sleep(0.15)
      this.#maySend = false
    })
    this.#era++
    this.#maySend = true
  }

  /**
   * Sends requests to the partition's leader, on one of a client's `connections`. Returns the responses up to the first that a
   * kill or an election has cost. None of the requests is in flight afterwards. @throws {Mistake}
   */
  async ask<Result>(
    partition: Partition,
    connections: Map<object, Connection>,
    send: (connection: Connection) => readonly Pending<Result>[] | Promise<readonly Pending<Result>[]>,
  ): Promise<readonly Result[]> {
    const { cluster } = this
    while (!this.#maySend) await cluster.patience.until(() => this.#maySend, Infinity)
    const { leader, epoch } = partition
    const program = cluster.program(leader)
    const connection = connections.getOrInsertComputed(program, () => cluster.connect(leader))
    const sent = await send(connection)
    for (const { exchange } of sent) if (!(await this.#awaitEnd(connection, exchange))) break
    const results: Result[] = []
    for (const pending of sent) {
      if (pending.exchange.response === undefined && program.mayExit) break
      const result = await pending.reply()
      if (isOutcome(result)) {
        if (result.errorCode === errorCode.NOT_LEADER_OR_FOLLOWER && partition.epoch !== epoch) break
        expectFields<Outcome>(
          result,
          { errorCode: errorCode.NONE },
          inBoth('The leader has refused a valid request.', '리더가 올바른 요청을 거부했습니다.'),
        )
      }
      results.push(result)
    }
    return results
  }

  /** Notes the exchange of each batch in the history's latest operation. */
  completedBy(exchanges: readonly (readonly [batch: string, exchange: Exchange])[]): void {
    this.#exchanges.set(this.history.operations.length - 1, new Map(exchanges))
  }

  /** Every partition must have been read to its end. @throws {Mistake} */
  judge(): void {
    const [finding] = checkHistory(this.history.operations)
    if (finding === undefined) return
    const { anomaly, message, key, values, offsets, operations } = finding
    const what = inBoth(
      `What the clients have seen fits no single log (${anomaly}). ${message}`,
      `클라이언트들이 본 내용을 하나의 로그로 설명할 수 없습니다(${anomaly}). 파티션 ${key}, 배치 ${values.join(', ')}, 오프셋 ${offsets.join(', ')}.`,
    )
    const exchanges = operations.flatMap((index) =>
      values.flatMap((value) => this.#exchanges.get(index)?.get(value) ?? []),
    )
    throw new Mistake(what, [...new Set(exchanges)].slice(0, 2))
  }

  /** The time for a response counts only while there is no fault. */
  async #awaitEnd(connection: Connection, exchange: Exchange): Promise<boolean> {
    for (;;) {
      const era = this.#era
      if (await this.cluster.patience.until(() => exchange.response !== undefined || connection.isClosed)) return true
      if (era === this.#era && era % 2 === 0) return false
    }
  }
}

const isOutcome = (result: unknown): result is Outcome => 'errorCode' in Object(result)
