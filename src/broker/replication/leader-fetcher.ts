/**
 * Copies the partitions that one other broker leads: one fetch is under way at a time, for all of them, in a session.
 *
 * The leader holds that fetch while it has nothing new. A partition that comes meanwhile (its topic is new, or its leader
 * changed) would wait for as long; so it is fetched beside, on a connection of its own, in short turns, until the large
 * fetch has ended and takes it along. An answer to either counts only for what would still be asked.
 *
 * A partition whose fetch fails is left alone for `replica.fetch.backoff.ms`. Not here: which partitions these are
 * (`followers.ts`), and what an answer means (`follower-answer.ts`). Source: Kafka's `ReplicaFetcherThread`.
 */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { FetchResponse } from '../../protocol/messages/01-fetch.ts'
import type { Timer } from '../../world/clock.ts'
import type { Address } from '../../world/network.ts'
import type { World } from '../../world/world.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import type { Observer } from '../observe/observer.ts'
import type { Peers } from '../peers/peers.ts'
import { takeAnswer } from './follower-answer.ts'
import { FollowerSession, type SessionTarget } from './follower-session.ts'
import { askRange } from './leader-range.ts'
import type { Partition } from './partition.ts'
import type { FetchPosition, ReplicationRules } from './rules.ts'
import type { Throttle } from './throttle.ts'

export interface FetcherOptions {
  readonly world: World
  readonly observer: Observer
  readonly settings: BrokerSettings
  readonly rules: ReplicationRules
  readonly nodeId: number
  readonly brokerEpoch: () => number
  /** Where a broker listens; undefined while it is not known. */
  readonly addressOf: (brokerId: number) => Address | undefined
  /** Connections for the large fetch, and for what is asked beside it. */
  readonly peers: Peers
  readonly peersBeside: Peers
  readonly throttle: Throttle
  /** An answer was taken: what waits for the partitions may go on. */
  readonly settled: () => void
}

interface Followed {
  readonly partition: Partition
  /** Monotonic time in microseconds before which it is left alone. */
  readyUs: number
  /** How many records the leader's high watermark was ahead at the last answer. */
  lag: number
}

/** What a request asked of a partition. */
interface Asked {
  readonly followed: Followed
  readonly position: FetchPosition
}

/** How long the leader may hold what is fetched beside the large fetch, in ms. */
const BESIDE_WAIT_MS = 20
/** The leader knows the session differently, or not at all: another one is begun at once. */
const SESSION_ERRORS: readonly number[] = [
  errorCode.FETCH_SESSION_ID_NOT_FOUND,
  errorCode.INVALID_FETCH_SESSION_EPOCH,
  errorCode.FETCH_SESSION_TOPIC_ID_ERROR,
]
/** How long a partition is left alone whose copies are held back. */
const THROTTLED_US = 500_000
const NO_SESSION = { sessionId: 0, sessionEpoch: -1, forgotten: [] }

export class LeaderFetcher {
  readonly #options: FetcherOptions
  readonly #leaderId: number
  readonly #followed = new Map<string, Followed>()
  readonly #session = new FollowerSession()
  /** What each fetch that is under way asks for. */
  #underWay: ReadonlyMap<string, Asked> | undefined
  #besideUnderWay = false
  #timer: Timer | undefined
  #isStopped = false

  constructor(options: FetcherOptions, leaderId: number) {
    this.#options = options
    this.#leaderId = leaderId
  }

  get isEmpty(): boolean {
    return this.#followed.size === 0
  }

  /** Follows a partition, or goes on with one that can be fetched again. */
  follow(partition: Partition): void {
    const key = keyOf(partition)
    if (this.#followed.get(key)?.partition !== partition) this.#followed.set(key, { partition, readyUs: 0, lag: 0 })
    this.#wake()
  }

  forget(partition: Partition): void {
    const key = keyOf(partition)
    if (this.#followed.get(key)?.partition === partition) this.#followed.delete(key)
  }

  stop(): void {
    this.#isStopped = true
    this.#timer?.cancel()
    this.#followed.clear()
  }

  /** Fetches in an event of its own, so that what one event brings about is asked for together. */
  #wake(delayUs = 0): void {
    if (this.#isStopped) return
    this.#timer?.cancel()
    this.#timer = this.#options.world.clock.setTimer(delayUs, () => {
      this.#timer = undefined
      this.#fetch()
    })
  }

  #fetch(): void {
    if (this.#isStopped) return
    const ready = this.#ready()
    if (this.#underWay === undefined) {
      if (ready.size > 0) return this.#fetchAll(ready)
    } else if (!this.#besideUnderWay) {
      const beside = new Map([...ready].filter(([key, asked]) => !this.#isUnderWay(key, asked)))
      if (beside.size > 0) this.#fetchBeside(beside)
    }
    this.#waitForPause()
  }

  #isUnderWay(key: string, { followed }: Asked): boolean {
    return this.#underWay?.get(key)?.followed === followed
  }

  /** Partitions that can be fetched now. */
  #ready(): Map<string, Asked> {
    const nowUs = this.#options.world.clock.monotonicUs()
    const ready = new Map<string, Asked>()
    for (const [key, followed] of this.#followed) {
      const position = followed.readyUs <= nowUs ? followed.partition.fetchPosition : undefined
      if (position === undefined) continue
      if (followed.lag > 0 && this.#options.throttle.holdsBack(followed.partition)) {
        followed.readyUs = nowUs + THROTTLED_US
      } else {
        ready.set(key, { followed, position })
      }
    }
    return ready
  }

  /** Where a partition is left alone, looks again when that is over. */
  #waitForPause(): void {
    const nowUs = this.#options.world.clock.monotonicUs()
    let soonest = Number.MAX_SAFE_INTEGER
    for (const { readyUs } of this.#followed.values()) if (readyUs > nowUs) soonest = Math.min(soonest, readyUs)
    if (soonest < Number.MAX_SAFE_INTEGER && this.#timer === undefined) this.#wake(soonest - nowUs)
  }

  #fetchAll(asked: ReadonlyMap<string, Asked>): void {
    this.#underWay = asked
    const targets = new Map([...asked].map(([key, one]) => [key, this.#targetOf(one)]))
    const { targets: changed, ...session } = this.#session.next(targets)
    const waitMs = this.#options.settings.value('replica.fetch.wait.max.ms')
    this.#send(this.#options.peers, { ...session, targets: changed }, waitMs, (response) => {
      this.#underWay = undefined
      if (response?.errorCode === errorCode.NONE) this.#session.answered(response.sessionId)
      else this.#session.lost()
      this.#answered(asked, response)
    })
  }

  #fetchBeside(asked: ReadonlyMap<string, Asked>): void {
    this.#besideUnderWay = true
    const targets = [...asked.values()].map((one) => this.#targetOf(one))
    this.#send(this.#options.peersBeside, { ...NO_SESSION, targets }, BESIDE_WAIT_MS, (response) => {
      this.#besideUnderWay = false
      this.#answered(asked, response)
    })
  }

  #answered(asked: ReadonlyMap<string, Asked>, response: FetchResponse | undefined): void {
    if (this.#isStopped) return
    if (response?.errorCode === errorCode.NONE) {
      this.#takeAll(asked, response)
      this.#options.settled()
    } else if (response === undefined || !SESSION_ERRORS.includes(response.errorCode)) {
      for (const { followed } of asked.values()) this.#pause(followed)
    }
    this.#wake()
  }

  #takeAll(asked: ReadonlyMap<string, Asked>, { responses }: FetchResponse): void {
    const { world, rules } = this.#options
    for (const { topicId, partitions } of responses) {
      for (const answer of partitions) {
        const one = asked.get(`${topicId}/${answer.partitionIndex}`)
        if (one === undefined || this.#followed.get(keyOf(one.followed.partition)) !== one.followed) continue
        const taken = takeAnswer({ codecs: world.codecs, rules }, one.followed.partition, one.position, answer)
        const { partition } = one.followed
        this.#options.throttle.copied(partition, answer.records?.length ?? 0)
        one.followed.lag = answer.highWatermark - partition.log.endOffset
        if (taken.kind === 'out-of-range') this.#settleRange(one)
        else if (taken.kind === 'failed') this.#pause(one.followed, taken.problem)
      }
    }
  }

  /** The leader does not have the offset: what is done depends on what it has. */
  #settleRange({ followed, position }: Asked): void {
    const { rules, nodeId, peersBeside, observer } = this.#options
    const { partition } = followed
    this.#pause(followed)
    const address = this.#options.addressOf(this.#leaderId)
    if (address === undefined) return
    askRange({ peers: peersBeside, address, nodeId, timeoutMs: this.#timeoutMs }, partition, (range) => {
      const now = partition.fetchPosition
      if (range === undefined || now === undefined || !rules.isAnswerTo(position, now) || this.#isStopped) return
      const next = rules.outOfRange(range, partition.log.endOffset)
      const has = `its leader has offsets ${range.startOffset} to ${range.endOffset}`
      if (next.kind !== 'go-on') {
        observer.warn(
          `${partition.log.directory} ends at ${partition.log.endOffset}, and ${has}; it is cut to follow it`,
        )
      }
      if (next.kind === 'truncate') partition.cutTo(next.endOffset)
      else if (next.kind === 'begin-anew') partition.cut({ beginAt: next.offset })
    })
  }

  #pause(followed: Followed, problem?: string): void {
    const { world, settings, observer } = this.#options
    const pauseMs = settings.value('replica.fetch.backoff.ms')
    followed.readyUs = world.clock.monotonicUs() + pauseMs * 1000
    if (problem === undefined) return
    observer.error(
      `${followed.partition.log.directory} does not follow broker ${this.#leaderId}: ${problem}; tried again in ${pauseMs} ms`,
    )
  }

  get #timeoutMs(): number {
    return this.#options.settings.value('replica.socket.timeout.ms')
  }

  #targetOf({ followed: { partition }, position }: Asked): SessionTarget {
    const { topic, topicId, index, log } = partition
    return {
      topic,
      topicId,
      partition: index,
      currentLeaderEpoch: position.leaderEpoch,
      fetchOffset: position.offset,
      lastFetchedEpoch: position.lastFetchedEpoch,
      logStartOffset: log.startOffset,
      partitionMaxBytes: this.#options.settings.value('replica.fetch.max.bytes'),
    }
  }

  #send(
    peers: Peers,
    { sessionId, sessionEpoch, targets, forgotten }: ReturnType<FollowerSession['next']>,
    maxWaitMs: number,
    done: (response: FetchResponse | undefined) => void,
  ): void {
    const { settings, nodeId, brokerEpoch, addressOf, world } = this.#options
    const address = addressOf(this.#leaderId)
    if (address === undefined) return void world.clock.setTimer(0, () => done(undefined))
    const replica = { replicaId: nodeId, replicaEpoch: brokerEpoch() }
    const body = (version: number) => ({
      ...(version >= 15 ? { replicaState: replica } : { replicaId: nodeId }),
      maxWaitMs,
      sessionId,
      sessionEpoch,
      minBytes: settings.value('replica.fetch.min.bytes'),
      maxBytes: settings.value('replica.fetch.response.max.bytes'),
      topics: byTopic(targets, (target) => target),
      forgottenTopicsData: byTopic(forgotten, ({ partition }) => partition),
    })
    peers.request(address, apis.fetch, body, maxWaitMs + this.#timeoutMs, (_error, response) => done(response))
  }
}

/** Groups partitions by their topics, in the order in which these come. */
function byTopic<T>(targets: readonly SessionTarget[], tell: (target: SessionTarget) => T) {
  const topics = new Map<string, { topic: string; topicId: SessionTarget['topicId']; partitions: T[] }>()
  for (const target of targets) {
    const { topic, topicId } = target
    const known = topics.get(topicId)
    if (known === undefined) topics.set(topicId, { topic, topicId, partitions: [tell(target)] })
    else known.partitions.push(tell(target))
  }
  return [...topics.values()]
}

function keyOf({ topicId, index }: Partition): string {
  return `${topicId}/${index}`
}
