/** The recorded messages that the picture shows, and how far each has travelled at a moment. */

import { type Cargo, type Message, REGISTRY_API } from '../../recording/message.ts'
import { isNode, type Subject } from './subject.ts'

/** One partition's share of a message. A call to the schema registry has no cargo. */
export type Flight = { readonly key: string; readonly message: Message } & (
  | { readonly kind: 'produce' | 'acknowledge' | 'copy' | 'fetch'; readonly cargo: Cargo }
  | { readonly kind: 'call'; readonly cargo?: undefined }
)

export interface Progress {
  /** From 0 at the sender to 1 at the receiver. */
  readonly share: number
  readonly opacity: number
  /** Whether it waits halfway, because its link is cut or slow. */
  readonly isHeld: boolean
}

/** A message that takes this many times longer than usual is held up by a fault. */
const HELD_FACTOR = 4

/** In the order in which they were sent. */
export function flightsOf({ messages, machines, partitions }: Subject): readonly Flight[] {
  const byId = new Map(machines.map((machine) => [machine.id, machine]))
  return messages.flatMap((message, index): readonly Flight[] => {
    const { api, isResponse, cargo = [] } = message
    const receiver = byId.get(message.to)
    if (receiver === undefined || !byId.has(message.from)) return []
    if (api === REGISTRY_API) return [{ key: `flight-${index}`, kind: 'call', message }]
    const ofFetch = isNode(receiver) ? 'copy' : 'fetch'
    const kind = api.endsWith('Fetch') ? ofFetch : isResponse ? 'acknowledge' : 'produce'
    return cargo
      .filter(({ partition }) => partitions.has(partition))
      .map((each) => ({ key: `flight-${index}-${each.partition}`, kind, message, cargo: each }))
  })
}

/** The median time on the network. Returns undefined if nothing has arrived. */
export function usualUsOf(flights: readonly Flight[]): number | undefined {
  const times = flights.flatMap(({ message: { sentUs, arrivedUs } }) =>
    arrivedUs === undefined ? [] : arrivedUs - sentUs,
  )
  return times.sort((one, other) => one - other)[times.length >> 1]
}

/** The times `[from, until)` in which it moves. A message that is held up waits halfway, between two such times. */
export function movesOf({ sentUs, arrivedUs }: Message, usualUs: number): readonly (readonly [number, number])[] {
  if (arrivedUs === undefined) return [[sentUs, sentUs + usualUs]]
  if (arrivedUs - sentUs <= HELD_FACTOR * usualUs) return [[sentUs, arrivedUs]]
  return [
    [sentUs, sentUs + usualUs / 2],
    [arrivedUs - usualUs / 2, arrivedUs],
  ]
}

/** Returns undefined if it is not on the network. A message that never arrives fades out halfway. */
export function progressOf(message: Message, atUs: number, usualUs: number): Progress | undefined {
  if (atUs < message.sentUs || atUs >= (message.arrivedUs ?? message.sentUs + usualUs)) return undefined
  const moves = movesOf(message, usualUs)
  const shares = moves.map(([fromUs, untilUs]) => Math.min(1, Math.max(0, (atUs - fromUs) / (untilUs - fromUs))))
  const share = shares.reduce((sum, each) => sum + each) / moves.length
  if (message.arrivedUs !== undefined || share < 0.5)
    return { share, opacity: 1, isHeld: share === 0.5 && moves.length > 1 }
  return { share: 0.5, opacity: 2 - 2 * share, isHeld: true }
}
