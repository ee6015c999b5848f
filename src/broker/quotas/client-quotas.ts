/**
 * This broker's measurements of its clients against their quotas. Each broker enforces the whole quota by itself.
 *
 * The entity of a quota determines the _group_ of clients that share it: all connections of a user, of a client id, or
 * of one pair. A default entity gives each name its own group. Only groups with a quota are measured. Their memory is
 * bounded: beyond the limit, the group that was inactive longest is forgotten, and starts with an empty window again.
 *
 * The window alone would forgive a client whose single requests are worth more time than it spans, as Kafka does. So a
 * group also has a _debt_, which never expires but is paid off at the rate of the quota. Mutations are limited by the debt
 * alone, which makes it a token bucket.
 *
 * Amounts are integers: bytes, microseconds of request time, or millionths of a partition. Source: Kafka's
 * `ClientQuotaManager`; KIP-13, KIP-55, KIP-124, KIP-599.
 */

import type { Clock } from '../../world/clock.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import { MUTATION_RATE, type QuotaKey } from '../config/quota-settings.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { CLIENT_ID, USER } from '../metadata/quota-table.ts'
import { RateWindow, type WindowShape, windowShapeOf } from './rate-window.ts'
import type { QuotaRules } from './rules.ts'

/** The quota that applies to a client, and the group with which it shares it. */
export interface Quota {
  readonly key: QuotaKey
  /** In the unit of amounts; a positive integer. */
  readonly perSecond: number
  /** The group's names. A name is empty if the quota's entity does not have its type. */
  readonly user: string
  readonly clientId: string
  /** Unique for the key and the group. */
  readonly id: string
}

/** What a group has used in the current window. */
export interface QuotaUsage {
  readonly quota: Quota
  readonly perSecond: number
  /** The mean of the throttle times other than 0. */
  readonly throttleMs: number
}

export interface ClientQuotasOptions {
  readonly clock: Clock
  readonly settings: BrokerSettings
  readonly image: MetadataImage
  readonly rules: QuotaRules
}

interface Group {
  quota: Quota
  readonly used: RateWindow
  /** In thousandths of the quota's unit, at the time of the last charge. */
  debt: number
  chargedMs: number
  /** The number and the sum of the throttle times, from the first one on. */
  throttles: { readonly count: RateWindow; readonly totalMs: RateWindow } | undefined
}

/** One percent of a thread's time, in microseconds per second. */
export const PERCENT_US = 10_000
/** The amount of one created or deleted partition. */
export const PARTITION_AMOUNT = 1_000_000
/** The amount that a quota of 1 allows per second. */
const UNITS: Readonly<Record<QuotaKey, number>> = {
  producer_byte_rate: 1,
  consumer_byte_rate: 1,
  request_percentage: PERCENT_US,
  [MUTATION_RATE]: PARTITION_AMOUNT,
}
/** A higher quota counts as none. The limit keeps the products of rates and durations exact. */
const PER_SECOND_MAX = 100_000_000_000
const THROTTLE_MS_MAX = 0x7fff_ffff
/** The memory limit for all groups, which is enough for about 30 000 with short names. */
const GROUPS_BYTES_MAX = 32 * 1024 * 1024
/** The estimated size of a group without its names. */
const GROUP_BYTES = 1024

export class ClientQuotas {
  readonly rules: QuotaRules
  readonly #clock: Clock
  readonly #image: MetadataImage
  readonly #shape: WindowShape
  readonly #mutationBurstMs: number
  /** By `Quota.id`, least recently charged first. */
  readonly #groups = new Map<string, Group>()
  #groupsBytes = 0

  constructor({ clock, settings, image, rules }: ClientQuotasOptions) {
    this.rules = rules
    this.#clock = clock
    this.#image = image
    this.#shape = windowShapeOf(settings)
    this.#mutationBurstMs =
      settings.value('controller.quota.window.num') * settings.value('controller.quota.window.size.seconds') * 1000
  }

  /** The number of groups that are being measured. */
  get size(): number {
    return this.#groups.size
  }

  /** The quota that the current image gives this client, or undefined if it is unlimited. */
  quotaOf(key: QuotaKey, user: string, clientId: string): Quota | undefined {
    for (const entity of this.rules.precedence(user, clientId)) {
      const value = this.#image.quotas.get(entity, key)
      if (value === undefined) continue
      const perSecond = Math.max(Math.round(value * UNITS[key]), 1)
      // Kafka can store NaN, and enforces no limit for it.
      if (!(perSecond <= PER_SECOND_MAX)) return undefined
      const has = (type: string): boolean => entity.some(({ entityType }) => entityType === type)
      const names = [has(USER) ? user : null, has(CLIENT_ID) ? clientId : null]
      return { key, perSecond, user: names[0] ?? '', clientId: names[1] ?? '', id: JSON.stringify([key, ...names]) }
    }
    return undefined
  }

  /** Adds to what the quota's group has used. */
  charge(quota: Quota, amount: number): void {
    const nowMs = this.#nowMs
    const group = this.#groups.get(quota.id) ?? this.#newGroup(quota, nowMs)
    this.#groups.delete(quota.id)
    this.#groups.set(quota.id, group)
    group.quota = quota
    group.debt = debtOf(group, nowMs) + amount * 1000
    group.chargedMs = nowMs
    group.used.add(amount, nowMs)
  }

  /** Returns how long a client of the group must pause now, in ms, and counts that as a throttle unless it is 0. */
  throttle(quota: Quota): number {
    const group = this.#groups.get(quota.id)
    if (group === undefined) return 0
    const nowMs = this.#nowMs
    group.quota = quota
    const neededMs = this.#neededPauseMs(group, nowMs)
    if (neededMs === 0) return 0
    // A pause of the process is charged to whichever request it hits, so that must not cost a client much.
    const throttleMs = Math.min(neededMs, quota.key === 'request_percentage' ? this.#shape.sampleMs : THROTTLE_MS_MAX)
    group.throttles ??= { count: new RateWindow(this.#shape), totalMs: new RateWindow(this.#shape) }
    group.throttles.count.add(1, nowMs)
    group.throttles.totalMs.add(throttleMs, nowMs)
    return throttleMs
  }

  /** How much the group may still use without being throttled. Negative if it is over its quota. */
  allowance(quota: Quota): number {
    const nowMs = this.#nowMs
    const used = this.#groups.get(quota.id)?.used ?? new RateWindow(this.#shape)
    return Math.floor((quota.perSecond * used.durationMs(nowMs)) / 1000) - used.amount(nowMs)
  }

  /** The usage of the `count` most recently active groups, without those that were idle for the whole window. */
  usage(count: number): readonly QuotaUsage[] {
    const nowMs = this.#nowMs
    const active = [...this.#groups.values()].slice(-count).filter(({ used }) => used.amount(nowMs) > 0)
    return active.map(({ quota, used, throttles }) => ({
      quota,
      perSecond: Math.round((used.amount(nowMs) * 1000) / used.durationMs(nowMs)),
      throttleMs: throttles ? Math.round(throttles.totalMs.amount(nowMs) / (throttles.count.amount(nowMs) || 1)) : 0,
    }))
  }

  get #nowMs(): number {
    return Math.floor(this.#clock.monotonicUs() / 1000)
  }

  #neededPauseMs(group: Group, nowMs: number): number {
    const { key, perSecond } = group.quota
    const debt = Math.floor(debtOf(group, nowMs) / 1000)
    if (key === MUTATION_RATE) return this.rules.throttleMs(debt, this.#mutationBurstMs, perSecond)
    return Math.max(
      this.rules.throttleMs(group.used.amount(nowMs), group.used.durationMs(nowMs), perSecond),
      // The window never spans more than this, so the debt counts only if the window has forgotten too much.
      this.rules.throttleMs(debt, (this.#shape.samples + 1) * this.#shape.sampleMs, perSecond),
    )
  }

  /** Forgets idle groups, and further ones as long as the new group does not fit. */
  #newGroup(quota: Quota, nowMs: number): Group {
    this.#groupsBytes += bytesOf(quota.id)
    for (const [id, group] of this.#groups) {
      const isIdle = group.used.amount(nowMs) === 0 && debtOf(group, nowMs) === 0
      if (!isIdle && this.#groupsBytes <= GROUPS_BYTES_MAX) break
      this.#groups.delete(id)
      this.#groupsBytes -= bytesOf(id)
    }
    return { quota, used: new RateWindow(this.#shape), debt: 0, chargedMs: nowMs, throttles: undefined }
  }
}

/** Request time has no debt, because its throttle times are too short to pay one off. */
function debtOf({ quota, debt, chargedMs }: Group, nowMs: number): number {
  return quota.key === 'request_percentage' ? 0 : Math.max(debt - quota.perSecond * (nowMs - chargedMs), 0)
}

/** A group holds its names twice, with up to two bytes per character. */
function bytesOf(id: string): number {
  return GROUP_BYTES + 4 * id.length
}
