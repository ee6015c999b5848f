/**
 * Reads all partitions during the run, and commits an offset for the group a few times per second.
 *
 * A partition is readable while fetches return records, or return none because the consumer has everything that was
 * acknowledged. So reads can be available while writes are not. The consumer is not a member of the group, because a
 * rebalance would stop all partitions and hide which of them was unavailable.
 */

import { Consumer } from '../../client/consumer.ts'
import { setCommittedOffsets } from '../../client/group/group-admin.ts'
import type { Services } from '../../client/services.ts'
import { Availability } from './availability.ts'
import type { Probe, StuckPart } from './resumption.ts'
import { numberOf, type PartitionState, type Session } from './session.ts'

/** A fetch of an idle partition takes this long, so shorter gaps cannot be measured. */
const FETCH_WAIT_MS = 50
const POLL_MS = 1000
const PAUSE_MS = 100
const COMMIT_EVERY_MS = 200

export class Reader {
  readonly commits: Availability
  readonly #session: Session
  readonly #consumer: Consumer
  readonly #committer: Services

  /** Starts to read. */
  constructor(session: Session) {
    const { partitions, settings } = session
    this.#session = session
    this.commits = new Availability(settings.gapMsMin)
    this.#committer = session.connect()
    const services = session.connect({
      retrying: ({ partition }, error) => partitions[partition]!.reads.noteError(error),
      fetchedNothing: ({ partition }) => this.#fetchedNothing(partitions[partition]!),
    })
    this.#consumer = new Consumer(services, { fetchMaxWaitMs: FETCH_WAIT_MS, autoOffsetReset: 'latest' })
    this.#consumer.assign(partitions.map(({ partition }) => ({ topic: settings.topic, partition, from: 0 })))
    for (const { reads } of partitions) reads.expect(session.nowMs())
    session.spawn(this.#read())
    if (settings.group !== null) session.spawn(this.#commit(settings.group))
  }

  /** Whether the cluster has never allowed this client to use the group. */
  get isDenied(): boolean {
    return !this.commits.hasSucceeded && this.commits.errors.includes('GROUP_AUTHORIZATION_FAILED')
  }

  /** Commits count only if they have ever worked. */
  newProbes(): readonly Probe[] {
    const probe = (service: Availability, what: Omit<StuckPart, 'errors'>): Probe => {
      // The next success may be that of an earlier request.
      const needed = service.successes + 2
      return () => (service.successes < needed ? [{ ...what, errors: service.errors }] : [])
    }
    return [
      ...this.#session.partitions.map(({ partition, reads }) => probe(reads, { part: 'reads', partition })),
      ...(this.commits.hasSucceeded ? [probe(this.commits, { part: 'commits' })] : []),
    ]
  }

  close(): void {
    this.#consumer.close()
    this.#committer.connections.close()
  }

  async #read(): Promise<void> {
    const session = this.#session
    for (;;) {
      const polled = await this.#consumer.poll(POLL_MS)
      if (this.#consumer.isClosed) return
      if (polled.kind === 'failed') {
        session.partitions[this.#consumer.lastFailed!.partition]!.reads.noteError(polled.error)
        await session.pause(PAUSE_MS)
        continue
      }
      const nowMs = session.nowMs()
      for (const record of polled.records) {
        const { ledger, reads } = session.partitions[record.partition]!
        if (!ledger.delivered.isFull) ledger.delivered.add(numberOf(record), record.offset)
        reads.succeed(nowMs, true)
      }
    }
  }

  #fetchedNothing({ partition, ledger, reads }: PartitionState): void {
    if (this.#position(partition) < ledger.acknowledged.endOffset) reads.noteError('NOT_YET_READABLE')
    else reads.succeed(this.#session.nowMs(), true)
  }

  async #commit(group: string): Promise<void> {
    const session = this.#session
    while (!this.#committer.isClosed()) {
      this.commits.expect(session.nowMs())
      const offset = { topic: session.settings.topic, partition: 0, offset: this.#position(0) }
      const outcome = await setCommittedOffsets(this.#committer, group, [offset])
      if (outcome.kind === 'ok') this.commits.succeed(session.nowMs(), false)
      else this.commits.noteError(outcome.error)
      await session.pause(COMMIT_EVERY_MS)
    }
  }

  #position(partition: number): number {
    return this.#consumer.position(this.#session.settings.topic, partition) ?? 0
  }
}
