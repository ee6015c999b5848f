/**
 * Fetches and acknowledges records for two members that never join their group, so that its offsets can be reset at any time. That
 * also lets them read the same few records again and again.
 */

import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import {
  ACKNOWLEDGE_TYPE,
  type AcknowledgementBatch,
  SHARE_SESSION_EPOCH,
} from '../../../protocol/messages/79-share-acknowledge.ts'
import { getOrInsert } from '../../../world/maps.ts'
import { Probe, type ProbedPartition } from './probe.ts'

const { gap, accept, release, reject, renew } = ACKNOWLEDGE_TYPE
/** The second id is as long as one may be. */
const members = ['first', '00000000-0000-0000-0000-000000000002']
/** Releases are frequent, so that records reach the delivery limit. */
const verdicts = [release, release, release, accept, accept, reject, gap]

/** What a member believes about its session with one broker. */
interface Session {
  readonly member: string
  readonly node: number
  epoch: number
  /** The offsets that it has got and not acknowledged, by topic id and index. */
  readonly held: Map<string, number[]>
}

const keyOf = (topicId: string, index: number): string => `${topicId}/${index}`

export class FetchProbe extends Probe {
  readonly #sessions = new Map<string, Session>()
  /** By member, the request that has not been awaited. */
  readonly #pending = new Map<string, Promise<unknown>>()
  #isConfigured = false
  /** What the next step must do, because the group has no usable state or no records left. */
  #needs: 'offsets' | 'deletion' | undefined = 'offsets'

  protected async step(): Promise<unknown> {
    const { dice } = this
    if (!this.#isConfigured) return this.#configure()
    if (this.#needs !== undefined || dice.oneIn(30)) return this.#reset()
    if (dice.oneIn(14)) return dice.oneIn(3) ? this.#fenceLeader() : this.describeOffsets()
    const member = dice.pick(members)
    if (dice.oneIn(20)) return this.#drop(member)
    await this.#pending.get(member)
    const node = dice.pick(this.partitions).leaderId
    if (node < 0) return this.findPartitions()
    const session = getOrInsert(this.#sessions, `${member} ${node}`, () => ({
      member,
      node,
      epoch: 0,
      held: new Map(),
    }))
    const holds = [...session.held.values()].some((offsets) => offsets.length > 0)
    const sent = (holds ? dice.oneIn(2) : session.epoch > 0 && dice.oneIn(8))
      ? this.#acknowledge(session)
      : this.#fetch(session)
    this.#pending.set(member, sent)
    return dice.oneIn(4) ? undefined : sent
  }

  async #configure(): Promise<void> {
    const { dice } = this
    this.#isConfigured = true
    await this.session.client.setGroupConfigs(this.groupId, {
      'share.auto.offset.reset': dice.pick(['earliest', 'earliest', 'latest', 'by_duration:PT1S', 'by_duration:P1D']),
      'share.isolation.level': dice.pick(['read_committed', 'read_uncommitted']),
      'share.delivery.count.limit': dice.pick(['2', '3', '4', '5']),
      'share.partition.max.record.locks': '100',
      'share.renew.acknowledge.enable': dice.mostly('true', ['false'], 3),
    })
  }

  async #reset(): Promise<unknown> {
    const { dice, partitions } = this
    const needs = this.#needs
    this.#needs = undefined
    if (needs === 'deletion' || (needs === undefined && dice.oneIn(3))) await this.deleteOffsets()
    return this.alterOffsets(partitions, [0, 0, 0, 0, 1, 3, -1, -1])
  }

  /** A later leader reads the state. Only its deletion lets the real one continue. */
  #fenceLeader(): Promise<unknown> {
    const about = this.dice.pick(this.partitions)
    const topics = [
      { topicId: about.topicId, partitions: [{ partition: about.index, leaderEpoch: about.leaderEpoch + 1 }] },
    ]
    return this.ask(apis.readShareGroupState, { groupId: this.groupId, topics }, { about })
  }

  #drop(member: string): void {
    this.disconnect(member)
    for (const session of this.#sessions.values())
      if (session.member === member) session.epoch = SHARE_SESSION_EPOCH.open
  }

  async #fetch(session: Session): Promise<void> {
    const { dice } = this
    const sender = this.#senderOf(session)
    const isOpening = sender.shareSessionEpoch === SHARE_SESSION_EPOCH.open
    const isRenewAck = !isOpening && dice.oneIn(12)
    const acknowledged = dice.oneIn(isOpening ? 12 : 3) || isRenewAck ? this.#acknowledgements(session, isRenewAck) : []
    const added = this.partitions.filter(({ leaderId }) =>
      leaderId === session.node ? isOpening !== dice.oneIn(6) : dice.oneIn(8),
    )
    const forgotten = dice.oneIn(12) ? [dice.pick(this.partitions)] : []
    const limits = {
      maxWaitMs: dice.pick([0, 0, 20, 200, 500]),
      minBytes: dice.mostly(1, [0, 500, 100_000], 8),
      maxBytes: dice.mostly(1_000_000, [1, 200, 600]),
      maxRecords: dice.mostly(dice.pick([1, 2, 3, 7, 10, 50, 500, 500]), [0], 16),
    }
    const body = {
      ...sender,
      ...(isRenewAck && !dice.oneIn(6) ? { maxWaitMs: 0, minBytes: 0, maxBytes: 0, maxRecords: 0 } : limits),
      batchSize: dice.pick([1, 3, 500]),
      shareAcquireMode: dice.mostly(dice.below(2), [2], 40),
      isRenewAck,
      topics: [...added.map((partition) => listed(partition, [])), ...acknowledged],
      forgottenTopicsData: forgotten.map(({ topicId, index }) => ({ topicId, partitions: [index] })),
    }
    if (dice.oneIn(20)) body.topics.unshift(listed(this.unknownPartition(), []))
    const response = await this.requester(session.member).send(apis.shareFetch, body, { node: session.node })
    await this.#advance(session, sender.shareSessionEpoch, response)
    const results =
      response?.responses.flatMap(({ topicId, partitions }) => partitions.map((one) => ({ topicId, ...one }))) ?? []
    for (const { topicId, partitionIndex, acquiredRecords } of results) {
      const offsets = getOrInsert(session.held, keyOf(topicId, partitionIndex), () => [])
      for (const { firstOffset, lastOffset } of acquiredRecords)
        for (let offset = firstOffset; offset <= lastOffset; offset++)
          if (!offsets.includes(offset)) offsets.push(offset)
    }
    const isIdle =
      response?.errorCode === errorCode.NONE &&
      [...this.#sessions.values()].every(({ held }) => [...held.values()].flat().length === 0)
    if (results.some((one) => one.errorCode === errorCode.UNKNOWN_SERVER_ERROR) || (isIdle && dice.oneIn(3)))
      this.#needs ??= 'offsets'
    if (
      results.some((one) => one.errorCode !== errorCode.NONE && one.currentLeader.leaderId === session.node) &&
      dice.oneIn(2)
    )
      this.#needs = 'deletion'
  }

  async #acknowledge(session: Session): Promise<void> {
    const sender = this.#senderOf(session)
    const isRenewAck = this.dice.oneIn(5)
    const body = { ...sender, isRenewAck, topics: this.#acknowledgements(session, isRenewAck) }
    if (this.dice.oneIn(12)) body.topics.push(listed(this.unknownPartition(), this.#batchesOf([0], verdicts)))
    // A second connection repeats it with the next epoch, while the first one is being stored.
    const repeated = {
      ...body,
      shareSessionEpoch: this.dice.mostly(sender.shareSessionEpoch + 1, [SHARE_SESSION_EPOCH.close]),
    }
    const [response, second] = await Promise.all([
      this.requester(session.member).send(apis.shareAcknowledge, body, { node: session.node }),
      this.dice.oneIn(6) && this.requester().send(apis.shareAcknowledge, repeated, { node: session.node }),
    ])
    if (second && second.errorCode === errorCode.NONE) return this.#advance(session, repeated.shareSessionEpoch, second)
    await this.#advance(session, sender.shareSessionEpoch, response)
  }

  #senderOf({ member, epoch }: Session) {
    const { dice } = this
    const { open, close } = SHARE_SESSION_EPOCH
    return {
      groupId: dice.mostly<string | null>(this.groupId, [null], 80),
      memberId: dice.mostly<string | null>(member, [null, '', 'x'.repeat(37), 'nobody'], 40),
      shareSessionEpoch: dice.mostly(epoch, [open, close, close, epoch + 1, epoch - 1], 9),
    }
  }

  async #advance(session: Session, epoch: number, response: { readonly errorCode: number } | undefined): Promise<void> {
    if (response?.errorCode === errorCode.NONE) session.epoch = epoch + 1
    else if (response?.errorCode !== errorCode.INVALID_REQUEST) session.epoch = SHARE_SESSION_EPOCH.open
    if (response === undefined) await this.findPartitions()
  }

  /** Some of the member's records, or by mistake some of the other member's. */
  #acknowledgements(session: Session, isRenewAck: boolean) {
    const { dice } = this
    const isForeign = dice.oneIn(10)
    const owner =
      (isForeign && [...this.#sessions.values()].find((one) => one.node === session.node && one !== session)) || session
    return this.partitions.flatMap((partition) => {
      const held = owner.held.get(keyOf(partition.topicId, partition.index))?.sort((one, other) => one - other) ?? []
      const from = dice.oneIn(2) ? 0 : dice.below(held.length + 1)
      const offsets = held.slice(from, dice.oneIn(2) ? undefined : from + 1 + dice.below(6))
      if (offsets.length === 0)
        return dice.oneIn(6)
          ? listed(partition, [{ firstOffset: 0, lastOffset: dice.below(3), acknowledgeTypes: [accept] }])
          : []
      const batches = this.#batchesOf(offsets, isRenewAck ? [renew, renew, renew, accept] : verdicts)
      if (dice.oneIn(5)) return listed(partition, this.#spoiled(batches))
      if (!isForeign && !isRenewAck && !dice.oneIn(10)) held.splice(from, offsets.length)
      return listed(partition, batches)
    })
  }

  #batchesOf(offsets: readonly number[], types: readonly number[]): AcknowledgementBatch[] {
    const { dice } = this
    const ranges: { firstOffset: number; lastOffset: number }[] = []
    for (const offset of offsets) {
      const last = ranges.at(-1)
      if (last?.lastOffset === offset - 1 && !dice.oneIn(8)) last.lastOffset = offset
      else ranges.push({ firstOffset: offset, lastOffset: offset })
    }
    return ranges.map((range) => {
      const length = dice.oneIn(2) ? 1 : range.lastOffset - range.firstOffset + 1
      return { ...range, acknowledgeTypes: Array.from({ length }, () => dice.pick(types)) }
    })
  }

  /** Gives the last batch a flaw, or takes it to the edge of one. */
  #spoiled(batches: readonly AcknowledgementBatch[]): readonly AcknowledgementBatch[] {
    const last = batches.at(-1)!
    const { firstOffset, lastOffset } = last
    const one = (first: number, end: number, type: number = accept) => ({
      firstOffset: first,
      lastOffset: end,
      acknowledgeTypes: [type],
    })
    const flawed = this.dice.pick([
      [one(firstOffset, lastOffset + 1)],
      [one(firstOffset, lastOffset + 1)],
      [last, one(lastOffset, lastOffset)],
      [],
      [one(firstOffset, lastOffset + 200)],
      [one(firstOffset - 1, lastOffset)],
      [one(lastOffset, lastOffset - 1)],
      [last, one(lastOffset, lastOffset, release)],
      [last, one(lastOffset - 1, lastOffset)],
      [one(firstOffset, lastOffset, this.dice.pick([-1, renew, renew + 1]))],
      [{ ...last, acknowledgeTypes: this.dice.pick([[], new Array(lastOffset - firstOffset + 2).fill(accept)]) }],
    ])
    return [...batches.slice(0, -1), ...flawed]
  }
}

function listed({ topicId, index }: ProbedPartition, acknowledgementBatches: readonly AcknowledgementBatch[]) {
  return { topicId, partitions: [{ partitionIndex: index, acknowledgementBatches }] }
}
