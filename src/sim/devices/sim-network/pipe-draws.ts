/**
 * The random draws for one direction of a connection: latencies, segment sizes, and the effect of a reset. They are
 * keyed by the pair of nodes and the ordinal of the connection between them, so other connections do not affect them.
 */

import type { DrawKey } from '../../draws/keyed-draws.ts'
import type { PipeIdentity } from './pipe-identity.ts'
import type { Wire } from './wire.ts'

/** Node ids are below this limit, so that a pair of them fits in one integer. */
export const NODES_MAX = 65_536

/** The initial retransmission timeout, which doubles after each loss. */
const RESEND_US = 200_000
/** The maximum number of times that one segment is lost. */
const LOSSES_MAX = 5

export class PipeDraws {
  readonly #wire: Wire
  readonly #latency: DrawKey
  readonly #split: DrawKey
  readonly #cut: DrawKey
  readonly #break: DrawKey
  readonly #lag: DrawKey
  readonly #resend: DrawKey
  readonly #loopback: boolean
  #latencies = 0
  #splits = 0
  #lags = 0
  #resends = 0

  constructor(wire: Wire, identity: PipeIdentity) {
    this.#wire = wire
    const actor = identity.from * NODES_MAX + identity.to
    const item = identity.pairOrdinal * 2 + (identity.byOpener ? 1 : 0)
    this.#latency = wire.draws.of('network.latency', actor, item)
    this.#split = wire.draws.of('network.split', actor, item)
    this.#cut = wire.draws.of('network.cut', actor, item)
    this.#break = wire.draws.of('network.break', actor, item)
    this.#lag = wire.draws.of('network.lag', actor, item)
    this.#resend = wire.draws.of('network.resend', actor, item)
    this.#loopback = identity.from === identity.to
  }

  /** The one-way latency of the next segment. */
  latencyUs(): number {
    const { profile } = this.#wire
    const ordinal = this.#latencies++
    if (this.#loopback) return this.#latency.exponentialUs(profile.loopbackLatencyUs, ordinal)
    const beyond = Math.max(0, profile.latencyMeanUs - profile.latencyMinUs)
    return profile.latencyMinUs + this.#latency.exponentialUs(beyond, ordinal)
  }

  /**
   * The delay caused by losing the last segment of a send, once or repeatedly. The loss of an earlier segment costs
   * nothing, because the following segments reveal it immediately.
   */
  resendingUs(): number {
    const { profile, isHealed } = this.#wire
    const { resentPerMillion } = profile
    if (resentPerMillion === 0 || isHealed || this.#loopback) return 0
    const ordinal = this.#resends++ * (LOSSES_MAX + 1)
    if (!this.#resend.chance(resentPerMillion, ordinal)) return 0
    let losses = 1
    while (losses < LOSSES_MAX && this.#resend.chance(500_000, ordinal + losses)) losses++
    return RESEND_US * ((1 << losses) - 1)
  }

  /** The length of the next segment, of at most `most` bytes. */
  segmentBytes(most: number): number {
    const { profile } = this.#wire
    const ordinal = this.#splits++
    if (most === 1 || !this.#split.chance(profile.splitPerMillion, ordinal)) return most
    return 1 + this.#cut.below(most - 1, ordinal)
  }

  /** True if a reset discards the bytes in flight instead of following them. */
  resetLoses(): boolean {
    return this.#break.chance(this.#wire.profile.resetLosesPerMillion, 0)
  }

  /** True if the kernel of a killed process ends this connection with a reset instead of a FIN. */
  killResets(): boolean {
    return this.#break.chance(this.#wire.profile.killResetsPerMillion, 1)
  }

  /** The time from the end of a stall or partition to the next retransmission. */
  lagUs(): number {
    return this.#lag.below(this.#wire.profile.retransmitLagMaxUs + 1, this.#lags++)
  }
}
