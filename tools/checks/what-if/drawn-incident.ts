/**
 * Draws up to two disruptions, with any victim, moment and length. It shares no list with the search, which goes by roles and chooses
 * its moments.
 */

import { apis } from '../../../src/protocol/apis.ts'
import type { Chooser } from '../../../src/sim/draws/chooser.ts'
import type { Fault, Strike } from '../../../src/sim/plan/plan.ts'
import { type Burst, CONSUMERS, PRODUCER } from '../../../src/sim/plan/what-if.ts'
import { type Disruption, type Incident, TOPIC } from '../../../src/what-if/search/plan-of.ts'
import { waitsOf } from '../../../src/what-if/search/waits.ts'
import type { Setup } from '../../../src/what-if/setup.ts'

type Blow = Omit<Fault, 'id' | 'trigger'>
type Faults = Disruption['faults']

const LOST = [apis.produce, apis.produce, apis.fetch, apis.offsetCommit, apis.metadata] as const

export function drawnIncident(choose: Chooser, setup: Setup): Incident {
  const level = choose.pick('level', [
    'healthy',
    ...times(3, 'routine'),
    ...times(7, 'one'),
    ...times(9, 'two'),
  ] as const)
  const lengthMsMax = Math.ceil(1.3 * waitsOf(setup).silentMs)
  const parts = (level === 'two' ? [0, 1] : [0]).map((at) => {
    const own = choose.within(at)
    const isRoutine = level === 'routine' || (level === 'two' && own.oneIn('isRoutine', 5))
    const faults = level === 'healthy' ? () => [] : isRoutine ? routine(own, setup) : failure(own, setup)
    const afterMs = at === 0 ? own.between('atMs', 0, 5000) : own.upTo('atMs', lengthMsMax)
    const lengthMs = Math.max(200, own.upTo('lengthMs', lengthMsMax))
    const strikes = faults(0, lengthMs)
    // Only a fault with a length can last until the healing.
    const lasts = JSON.stringify(strikes) !== JSON.stringify(faults(0, 1)) && own.oneIn('lasts', 3)
    const disruption: Disruption = {
      words: `${JSON.stringify(strikes)} after ${afterMs} ms${lasts ? ', until the end' : ''}`,
      faults,
      bursts: (atMs) => burstsAt(atMs, own, setup),
      ...(!lasts && { briefMs: lengthMs }),
    }
    return [disruption, afterMs] as const
  })
  const words = parts.map(([disruption]) => disruption.words).join('; ')
  return {
    id: 'drawn',
    kinds: [],
    level,
    words,
    parts: parts.toSorted((a, b) => a[1] - b[1]),
    forMs: choose.between('forMs', waitsOf(setup).downMs, lengthMsMax),
  }
}

function routine(choose: Chooser, setup: Setup): Faults {
  const { brokers, nodes } = machinesOf(setup)
  const restart = (downMs: number): Strike => ({ kind: 'clean-restart', downMs })
  const replicas = choose.shuffled('replicas', brokers).slice(0, setup.shape.replicas)
  const rolling: Strike = {
    kind: 'rolling-restart',
    nodes: choose.shuffled('order', nodes),
    downMs: choose.upTo('downMs', 5000),
    gapMs: 3000,
  }
  const moved: Faults = (atMs) => [
    { trigger: { on: 'time', atMs }, strike: { kind: 'reassignment', topic: TOPIC, partition: 0, nodes: replicas } },
    { trigger: { on: 'time', atMs: atMs + 150 }, strike: { kind: 'preferred-election' } },
  ]
  return choose.pick('kind', [
    timed((ms) => [{ node: choose.pick('node', nodes), strike: restart(ms) }]),
    timed((ms) => [{ node: choose.pick('node', brokers), strike: restart(ms) }]),
    timed((ms) => [{ client: choose.pick('consumer', CONSUMERS), strike: restart(ms) }]),
    timed(() => [{ strike: rolling }]),
    moved,
  ])
}

function failure(choose: Chooser, setup: Setup): Faults {
  const { brokers, nodes } = machinesOf(setup)
  const ofAny = (ms: number): readonly Strike[] => [
    { kind: 'process-kill', downMs: ms },
    { kind: 'pause', forMs: ms },
    { kind: 'partition', direction: 'both', forMs: ms },
  ]
  const ofNodes = (ms: number): readonly Strike[] => [
    ...ofAny(ms),
    { kind: 'power-loss', downMs: ms },
    { kind: 'cut-off', forMs: ms },
  ]
  const broker = choose.pick('broker', [1, ...brokers])
  const ofBroker = timed((ms) => [
    { node: broker, strike: choose.pick('strike', [...ofNodes(ms), { kind: 'wiped-disk', downMs: ms }]) },
  ])
  const others = brokers.filter((node) => node !== broker)
  const on = choose.pick('on', ['request', 'response'])
  const lost: Faults = (waitMs) => [
    {
      waitMs,
      trigger: { on, api: choose.pick('api', LOST).key, nth: choose.between('nth', 1, 4) },
      strike: { kind: 'lost-message' },
    },
  ]
  const racks = setup.racks.map((rack) => rack.nodes)
  return choose.pick('kind', [
    ...times(5, ofBroker),
    timed((ms) => [{ node: choose.pick('node', nodes), strike: choose.pick('strike', ofNodes(ms)) }]),
    timed((forMs) => [{ strike: { kind: 'blocked-port', a: [broker], b: others, listener: 'broker', forMs } }]),
    timed((ms) => [{ client: choose.pick('consumer', CONSUMERS), strike: choose.pick('strike', ofAny(ms)) }]),
    timed((ms) => [{ client: choose.pick('consumer', CONSUMERS), strike: choose.pick('strike', ofAny(ms)) }]),
    // Writes stop while the only producer is away, so it returns.
    timed(() => [{ client: PRODUCER, strike: choose.pick('strike', ofAny(choose.upTo('awayMs', 40_000))) }]),
    lost,
    ...(racks.length === 0
      ? []
      : [timed((downMs) => [{ strike: { kind: 'power-outage', nodes: choose.pick('rack', racks), downMs } }])]),
  ])
}

function burstsAt(atMs: number, choose: Chooser, { shape: { workMs } }: Setup): readonly Burst[] {
  const fromMs = atMs - choose.upTo('leadMs', 1000)
  const stream = {
    kind: 'stream',
    atMs: fromMs,
    count: choose.between('count', 5, 40),
    everyMs: choose.upTo('everyMs', 100),
  } as const
  const backlog = { kind: 'backlog', atMs: fromMs, count: choose.upTo('count', 20), workMs } as const
  return choose.pick('bursts', [[], [stream], [stream], [backlog]])
}

function timed(blows: (forMs: number) => readonly Blow[]): Faults {
  return (atMs, forMs) => blows(forMs).map((blow) => ({ trigger: { on: 'time', atMs }, ...blow }))
}

function machinesOf(setup: Setup) {
  const brokers = Array.from({ length: setup.simulated.brokers }, (_, at) => at + 1)
  return { brokers, nodes: [...new Set([...brokers, ...setup.controllers])] }
}

function times<const T>(count: number, value: T): readonly T[] {
  return Array.from({ length: count }, () => value)
}
