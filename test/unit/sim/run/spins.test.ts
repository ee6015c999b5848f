import { expect, test } from 'vitest'
import { ObservedCluster } from '../../../../src/properties/fixtures/observed-cluster.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { EventKind } from '../../../../src/sim/loop/event-kinds.ts'
import { EventLoop } from '../../../../src/sim/loop/event-loop.ts'
import { Spins } from '../../../../src/sim/run/spins.ts'

interface Chain {
  readonly kind: EventKind
  readonly delayUs: number
  readonly act?: (spins: Spins) => void
  readonly settings?: Readonly<Record<string, string>>
}

/** Fires 600 events at a broker, each of which schedules the next. */
function run({ kind, delayUs, act, settings = {} }: Chain) {
  const node = new ObservedCluster({ invariants: [], settings }).model.node(1)
  const loop = new EventLoop()
  const spins = new Spins(loop)
  const fire = (): void => {
    act?.(spins)
    loop.schedule(delayUs, kind, { node: 1, alive: true }, fire)
  }
  fire()
  let problem: string | undefined
  while (loop.events < 600 && loop.step()) problem ??= spins.afterEvent(node)
  return { problem, isSuspected: spins.isSuspected }
}

const requests: Chain = { kind: EventKind.delivery, delayUs: 5000, act: (spins) => spins.onRequest(apis.fetch) }
const deletion = { type: 'SegmentDeleted', partition: 'orders-0', baseOffset: 0 } as const

test.each<[string, Chain]>([
  ['sets timers without a delay', { kind: EventKind.timer, delayUs: 0 }],
  ['reads a slow disk without end', { kind: EventKind.diskRead, delayUs: 5000 }],
  ['sends a request after each response', requests],
])('a broker spins if it %s', (_, chain) => {
  expect(run(chain)).toEqual({ problem: expect.stringContaining('the broker is in a loop'), isSuspected: true })
})

test.each<[string, Chain]>([
  ['pauses', { kind: EventKind.timer, delayUs: 1000 }],
  ['makes progress', { kind: EventKind.diskSync, delayUs: 0, act: (spins) => spins.onTrace(deletion) }],
  ['receives a message in many pieces', { kind: EventKind.delivery, delayUs: 0 }],
  ['downloads a snapshot', { ...requests, act: (spins) => spins.onRequest(apis.fetchSnapshot) }],
  ['is configured not to wait', { ...requests, settings: { 'replica.fetch.backoff.ms': '0' } }],
])('a broker does not spin if it %s', (_, chain) => {
  expect(run(chain)).toEqual({ problem: undefined, isSuspected: false })
})
