/** What the parts of a connection need from the network. */

import type { NetworkErrorCode } from '../../../world/network.ts'
import type { KeyedDraws } from '../../draws/keyed-draws.ts'
import type { EventLoop } from '../../loop/event-loop.ts'
import type { Incarnation } from '../incarnation.ts'
import type { NetworkInjector } from './network-faults.ts'
import type { NetworkProfile } from './network-profile.ts'

export interface Wire {
  readonly loop: EventLoop
  readonly draws: KeyedDraws
  readonly profile: NetworkProfile
  readonly injector: NetworkInjector | undefined
  /** True once random packet loss has ended. */
  readonly isHealed: boolean
  /** True if the node's host has power. */
  isUp(node: number): boolean
  /** The time until which one node cannot reach the other on this port. It is in the past if there is no partition. */
  blockedUntilUs(from: number, to: number, port: number): number
}

/** What a pipe needs from the endpoints at its ends. */
export interface PipeEnd {
  readonly incarnation: Incarnation
  readonly gone: boolean
  readonly paused: boolean
  buffer(): Uint8Array | undefined
  received(count: number): void
  established(): void
  peerEnded(): void
  allSent(): void
  broken(code: NetworkErrorCode, message: string): void
}
