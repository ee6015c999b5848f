import { describe, expect, test, vi } from 'vitest'
import type { BrokerEvent } from '../../../../src/broker/observe/events.ts'
import type { DiskOperation, DiskOperationKind } from '../../../../src/sim/devices/sim-disk/disk-faults.ts'
import { createSimulatedMachines } from '../../../../src/sim/devices/simulated-machines.ts'
import { FaultEngine } from '../../../../src/sim/faults/fault-engine.ts'
import type { LossCause } from '../../../../src/sim/faults/loss-budget.ts'
import type { Victim } from '../../../../src/sim/faults/target.ts'
import { EventKind } from '../../../../src/sim/loop/event-kinds.ts'
import { nobody } from '../../../../src/sim/loop/event-queue.ts'
import type { Fault, PlanProfile, Strike, Trigger } from '../../../../src/sim/plan/plan.ts'

const ready: BrokerEvent = { type: 'BrokerReady', partitions: 0 }
const onReady = (nth = 1): Trigger => ({ on: 'event', type: 'BrokerReady', nth })
const atMs = (ms: number): Trigger => ({ on: 'time', atMs: ms })
const on = (kind: DiskOperationKind): Trigger => ({ on: 'disk', operation: kind, nth: 1 })
const operation = (kind: DiskOperationKind): DiskOperation => ({ node: 1, kind, path: 'f', bytes: 9, ordinal: 1 })

const kill: Strike = { kind: 'process-kill', downMs: 70 }
const reset: Strike = { kind: 'reset-connections' }

/** An engine with its own machines. It records the calls to its victims, and which fault fired at which millisecond. */
function newEngine(faults: readonly Fault[], profile: PlanProfile = 'default', untouchable: readonly LossCause[] = []) {
  const plan = { profile, faults, nodes: [1, 2, 3].map((id) => ({ id, roles: ['controller'] as const })) }
  const machines = createSimulatedMachines({ seed: 1 })
  const node = machines.addNode({ id: 1, hostName: 'broker' })
  machines.addNode({ id: 2, hostName: 'broker-2' })
  machines.addNode({ id: 10, hostName: 'client' })
  const asked: unknown[] = []
  const struck: string[] = []
  const victim: Victim = {
    node: 1,
    appliedEnd: 0,
    crash: (how, downMs, item) => asked.push(['crash', how, downMs, item]),
    crashing: (downMs) => asked.push(['crashing', downMs]),
    restartCleanly: (downMs) => asked.push(['restart', downMs]),
    syncFailed: () => asked.push(['sync failed']),
    failApply: (to) => asked.push(['fails to apply', to]),
    loseLogs: (downMs) => asked.push(['loseLogs', downMs]),
    move: (downMs) => asked.push(['move', downMs]),
    wipe: (downMs) => asked.push(['wipe', downMs]),
    loseDisk: () => asked.push(['lose disk']),
    rotted: (path) => asked.push(['rotted', path]),
  }
  const { loop } = machines
  const second: Victim = {
    ...victim,
    node: 2,
    crash: (how, downMs, item) => asked.push(['2: crash', how, downMs, item]),
  }
  const victims = new Map([victim, second].map((each): [number, Victim] => [each.node, each]))
  const engine = new FaultEngine({
    plan,
    reliesOnRecords: true,
    machines,
    victims,
    leader: () => 1,
    mayLose: (_nodes, cause) => !untouchable.includes(cause),
    onStruck: ({ id }, isDeclined) => struck.push(`${isDeclined ? 'declined ' : ''}${id} at ${loop.nowUs / 1000}`),
  })
  loop.afterEvent = () => engine.afterEvent()
  return {
    engine,
    machines,
    node,
    asked,
    struck,
    /** Does something at a time. */
    at: (ms: number, act: () => void) => loop.scheduleAt(ms * 1000, EventKind.harness, nobody, act),
    /** Until nothing is left to happen. */
    runOn: () => {
      while (loop.step());
    },
  }
}

describe('when faults fire', () => {
  test('a late message is the n-th of its API and direction, and delays no other', () => {
    const trigger: Trigger = { on: 'request', api: 56, nth: 2 }
    const { engine, struck } = newEngine([{ id: 4, trigger, strike: { kind: 'late-message', byMs: 30 } }])
    engine.arm()
    const request = { kind: 'request', api: 56, node: 1 } as const
    const sent = [request, { ...request, api: 1 }, { ...request, kind: 'response' } as const, request, request]
    expect(sent.map((message) => engine.onMessage(message))).toEqual([
      undefined,
      undefined,
      undefined,
      { kind: 'delay', us: 30_000, resetsSender: false },
      undefined,
    ])
    expect(struck).toEqual(['4 at 0'])
  })

  test('a trigger with a client counts only the messages of that client', () => {
    const trigger: Trigger = { on: 'request', api: 0, nth: 1, client: 'writer' }
    const { engine } = newEngine([{ id: 1, trigger, strike: { kind: 'lost-message' } }])
    engine.arm()
    const verdicts = ['reader', null, 'writer'].map((clientId) =>
      engine.onMessage({ kind: 'request', api: 0, node: 1, clientId }),
    )
    expect(verdicts).toEqual([undefined, undefined, { kind: 'reset' }])
  })

  test('a lost message resets its connection, even if another fault delays it', () => {
    const trigger: Trigger = { on: 'response', api: 0, nth: 1 }
    const { engine, struck } = newEngine([
      { id: 1, trigger, strike: { kind: 'lost-message' } },
      { id: 2, trigger, strike: { kind: 'late-message', byMs: 30 } },
    ])
    engine.arm()
    expect(engine.onMessage({ kind: 'response', api: 0, node: 1 })).toEqual({ kind: 'reset' })
    expect(struck).toEqual(['1 at 0', '2 at 0'])
  })

  test('a node that is cut off loses its links to other nodes, but not to clients', () => {
    const { engine, machines, runOn } = newEngine([{ id: 1, trigger: atMs(1), strike: { kind: 'cut-off', forMs: 30 } }])
    const partition = vi.spyOn(machines.network, 'partition')
    engine.arm()
    runOn()
    expect(partition.mock.calls).toEqual([[2, 1, 'both', 31_000]])
  })

  test('any other fault that a message triggers hits its node after the event', () => {
    const trigger: Trigger = { on: 'response', api: 0, nth: 1, node: 2 }
    const { engine, asked } = newEngine([{ id: 4, trigger, strike: kill }])
    engine.arm()
    for (const node of [1, 2]) expect(engine.onMessage({ kind: 'response', api: 0, node })).toBeUndefined()
    expect(asked).toEqual([])
    engine.afterEvent()
    expect(asked).toEqual([['2: crash', 'process-kill', 70, 4]])
  })

  test('times count from when faults were armed', () => {
    const { engine, asked, struck, at, runOn } = newEngine([{ id: 4, trigger: atMs(30), strike: kill }])
    at(500, () => engine.arm())
    runOn()
    expect([asked, struck]).toEqual([[['crash', 'process-kill', 70, 4]], ['4 at 530']])
  })

  test('a fault that an event triggers is injected after that event, not within it', () => {
    const { engine, asked, at, runOn } = newEngine([{ id: 4, trigger: onReady(), strike: kill }])
    engine.arm()
    at(5, () => {
      engine.onEvent(1, ready)
      expect(asked).toEqual([])
    })
    runOn()
    expect(asked).toEqual([['crash', 'process-kill', 70, 4]])
  })

  test('a fault that follows another counts occurrences and time from when that one fired', () => {
    const { engine, struck, at, runOn } = newEngine([
      { id: 1, trigger: onReady(2), strike: reset },
      { id: 2, after: 1, trigger: onReady(1), strike: reset },
      { id: 3, after: 1, trigger: atMs(7), strike: reset },
      { id: 4, after: 2, trigger: atMs(0), strike: reset },
    ])
    engine.arm()
    for (const ms of [10, 20, 30]) at(ms, () => engine.onEvent(1, ready))
    runOn()
    expect(struck).toEqual(['1 at 20', '3 at 27', '2 at 30', '4 at 30'])
  })

  test('a fault that waits counts only the occurrences after its wait', () => {
    const { engine, struck, at, runOn } = newEngine([
      { id: 1, waitMs: 15, trigger: onReady(), strike: reset },
      { id: 2, after: 1, waitMs: 15, trigger: onReady(), strike: reset },
      { id: 3, waitMs: 2, trigger: atMs(3), strike: reset },
    ])
    engine.arm()
    for (const ms of [10, 20, 30, 40]) at(ms, () => engine.onEvent(1, ready))
    runOn()
    expect(struck).toEqual(['3 at 5', '1 at 20', '2 at 40'])
  })

  test('a fault on a named state fires when that state is entered for its partition', () => {
    const trigger: Trigger = { on: 'state', state: 'cleaning', nth: 1, partition: 'a-0' }
    const { engine, struck, at, runOn } = newEngine([{ id: 1, trigger, strike: reset }])
    engine.arm()
    at(1, () => engine.onEvent(1, { type: 'StateEntered', state: 'isr-change-pending', partition: 'a-0' }))
    at(2, () => engine.onEvent(1, { type: 'StateEntered', state: 'cleaning', partition: 'a-1' }))
    at(3, () => engine.onEvent(1, { type: 'StateEntered', state: 'cleaning', partition: 'a-0' }))
    runOn()
    expect(struck).toEqual(['1 at 3'])
  })

  test("a disk trigger with a state counts only after that state, on its node and in its partition's directory", () => {
    const trigger: Trigger = { on: 'disk', operation: 'read', nth: 1, afterState: 'cleaning' }
    const { engine } = newEngine([{ id: 1, trigger, strike: { kind: 'disk-error' } }])
    const read = (node: number, path: string) => engine.onDisk({ ...operation('read'), node, path })
    engine.arm()
    expect(read(1, 'a-0/0.log')).toBeUndefined()
    engine.onEvent(1, { type: 'StateEntered', state: 'cleaning', partition: 'a-0' })
    expect([read(2, 'a-0/0.log'), read(1, 'a-1/0.log')]).toEqual([undefined, undefined])
    expect(read(1, 'a-0/0.log')).toEqual({ kind: 'error' })
  })

  test('a fault whose predecessor is not in the plan counts from the start', () => {
    const { engine, struck, at, runOn } = newEngine([{ id: 2, after: 1, trigger: onReady(), strike: reset }])
    engine.arm()
    at(10, () => engine.onEvent(1, ready))
    runOn()
    expect(struck).toEqual(['2 at 10'])
  })

  test('a fault for the same node as its predecessor waits for that node, and targets it', () => {
    const onSame: Trigger = { on: 'event', type: 'BrokerReady', nth: 1, node: 'same' }
    const { engine, asked, struck, at, runOn } = newEngine([
      { id: 1, trigger: atMs(5), strike: reset, node: 2 },
      { id: 2, after: 1, trigger: onSame, strike: kill },
      { id: 3, after: 1, trigger: atMs(15), strike: kill, node: 'same' },
      // Its predecessor is not in the plan, so any node counts.
      { id: 4, after: 9, trigger: onSame, strike: kill },
    ])
    engine.arm()
    at(8, () => engine.onEvent(1, ready))
    at(9, () => engine.onEvent(2, ready))
    runOn()
    expect(struck).toEqual(['1 at 5', '4 at 8', '2 at 9', '3 at 20'])
    expect(asked.map((each) => (each as unknown[])[0])).toEqual(['crash', '2: crash', '2: crash'])
  })

  test('nothing fires before faults are armed, nor once they are disarmed', () => {
    const { engine, struck, at, runOn } = newEngine([
      { id: 1, trigger: onReady(), strike: reset },
      { id: 2, trigger: atMs(100), strike: reset },
      { id: 3, trigger: on('sync'), strike: kill },
      { id: 4, trigger: atMs(1), strike: { kind: 'refuse-connections', forMs: 1000 } },
    ])
    at(1, () => engine.onEvent(1, ready))
    at(2, () => engine.arm())
    at(50, () => {
      expect(engine.onConnect(1)).toEqual({ kind: 'refuse' })
      engine.disarm()
      engine.onEvent(1, ready)
      expect(engine.onDisk(operation('sync'))).toBeUndefined()
      expect(engine.onConnect(1)).toBeUndefined()
    })
    runOn()
    expect(struck).toEqual(['4 at 3'])
  })
})

describe('a fault that targets a client', () => {
  const pause: Strike = { kind: 'pause', forMs: 30 }
  const onJoin: Trigger = { on: 'event', type: 'RequestAnswered', nth: 1, api: 11 }
  const joined = (clientId: string): BrokerEvent => ({ type: 'RequestAnswered', api: 11, clientId, correlationId: 1 })

  test('hits the named client, or the one whose request triggered it', () => {
    for (const [client, trigger] of [['client', atMs(5)] as const, ['asker', onJoin] as const]) {
      const { engine, machines, struck, at, runOn } = newEngine([{ id: 1, trigger, client, strike: pause }])
      const seen: boolean[] = []
      machines.node(10).startProcess()
      engine.arm()
      at(5, () => engine.onEvent(1, joined('client')))
      for (const ms of [20, 40]) at(ms, () => seen.push(machines.loop.isPaused(10), machines.loop.isPaused(1)))
      runOn()
      expect([struck, seen]).toEqual([['1 at 5'], [true, false, false, false]])
    }
  })

  test('is declined if there is no such client, and the next fault targets the node of its own trigger', () => {
    const { engine, asked, struck, at, runOn } = newEngine([
      { id: 1, trigger: atMs(1), client: 'nobody', strike: pause },
      { id: 2, trigger: atMs(2), client: 'broker', strike: pause },
      { id: 3, trigger: onJoin, client: 'asker', strike: reset },
      { id: 4, after: 3, trigger: onReady(), node: 'same', strike: kill },
    ])
    engine.arm()
    at(5, () => engine.onEvent(1, joined('client')))
    at(7, () => engine.onEvent(1, ready))
    runOn()
    expect(struck).toEqual(['declined 1 at 1', 'declined 2 at 2', '3 at 5', '4 at 7'])
    expect(asked).toEqual([['crash', 'process-kill', 70, 4]])
  })
})

describe('a fault on a disk operation', () => {
  const verdictOn = (kind: DiskOperationKind, strike: Strike) => {
    const { engine, asked, struck } = newEngine([{ id: 1, trigger: on(kind), strike }])
    engine.arm()
    const verdict = engine.onDisk(operation(kind))
    return { verdict, asked, struck: struck.length }
  }

  test('crashes the node before, during or after the operation, by default after it', () => {
    const during = verdictOn('append', { kind: 'power-loss', downMs: 9, when: 'during' })
    expect(during.verdict).toEqual({ kind: 'crash', when: 'during', how: 'powerLoss' })
    expect(during.asked).toEqual([['crashing', 9]])
    expect(verdictOn('sync', kill).verdict).toEqual({ kind: 'crash', when: 'after', how: 'kill' })
  })

  test('makes the operation fail, and a failed sync is recorded because it may have lost data', () => {
    const failing: Strike = { kind: 'disk-error' }
    expect(verdictOn('append', failing)).toEqual({ verdict: { kind: 'error' }, asked: [], struck: 1 })
    expect(verdictOn('sync', failing).asked).toEqual([['sync failed']])
    expect(verdictOn('syncDirectory', failing).asked).toEqual([['sync failed']])
  })

  test('can be the loss of a whole disk, which is taken from the budget only once', () => {
    const { engine, asked, at, runOn } = newEngine([{ id: 1, trigger: on('sync'), strike: { kind: 'lost-disk' } }])
    engine.arm()
    at(1, () => engine.onDisk(operation('sync')))
    runOn()
    expect(asked).toEqual([['lose disk']])
  })

  test('tears or stalls an append', () => {
    expect(verdictOn('append', { kind: 'torn-append' }).verdict).toEqual({ kind: 'torn' })
    expect(verdictOn('create', { kind: 'torn-append' }).verdict).toEqual({ kind: 'error' })
    expect(verdictOn('append', { kind: 'stalled-append', forMs: 3 }).verdict).toEqual({ kind: 'stall', us: 3000 })
  })

  test('makes a sync take longer, and nothing else', () => {
    const slow: Strike = { kind: 'slow-operation', byMs: 40 }
    expect(verdictOn('sync', slow)).toEqual({ verdict: { kind: 'delay', us: 40_000 }, asked: [], struck: 1 })
  })

  test('and another on the same operation both fire: one as the verdict, one after the event', () => {
    const { engine, struck, at, runOn } = newEngine([
      { id: 1, trigger: on('append'), strike: { kind: 'disk-error' } },
      { id: 2, trigger: on('append'), strike: reset },
      { id: 3, after: 2, trigger: atMs(0), strike: reset },
    ])
    engine.arm()
    at(1, () => expect(engine.onDisk(operation('append'))).toEqual({ kind: 'error' }))
    runOn()
    expect(struck).toEqual(['1 at 1', '2 at 1', '3 at 1'])
  })

  test('of another kind lets the operation pass and is injected after the event', () => {
    const { engine, asked, at, runOn } = newEngine([
      { id: 1, trigger: on('append'), strike: { kind: 'clean-restart', downMs: 5 } },
    ])
    engine.arm()
    at(1, () => {
      expect(engine.onDisk(operation('append'))).toBeUndefined()
      expect(asked).toEqual([])
    })
    runOn()
    expect(asked).toEqual([['restart', 5]])
  })
})

describe('the loss budget', () => {
  const rot: Fault = { id: 1, trigger: onReady(), strike: { kind: 'rot', path: '.log', at: 3 } }
  const wipe: Fault = { id: 2, trigger: onReady(), strike: { kind: 'wiped-disk', downMs: 8 } }
  const sequel: Fault = { id: 3, after: 1, trigger: atMs(0), strike: reset }

  const struckIn = (profile: PlanProfile) => {
    const tried = newEngine([rot, wipe, sequel], profile)
    const file = tried.node.startProcess().disk.open('00.log', { create: true })
    file.append([new Uint8Array(10)])
    tried.engine.arm()
    tried.at(1, () => tried.engine.onEvent(1, ready))
    tried.runOn()
    return { ...tried, bytes: [...tried.node.disk.peek('00.log')] }
  }

  test('rot and a wiped disk are declined in the default profile, and the faults that follow them still fire', () => {
    const { struck, asked, bytes } = struckIn('default')
    expect([struck, asked]).toEqual([['declined 1 at 1', 'declined 2 at 1', '3 at 1'], []])
    expect(bytes).toEqual(new Array(10).fill(0))
  })

  test('power losses and failed syncs are allowed only if all partitions survive them', () => {
    const outage: Strike = { kind: 'power-outage', nodes: [1, 2], downMs: 5 }
    const faults: readonly Fault[] = [
      { id: 1, trigger: atMs(1), strike: { kind: 'power-loss', downMs: 5 } },
      { id: 2, trigger: atMs(2), strike: outage },
      { id: 3, trigger: { on: 'disk', operation: 'sync', nth: 1 }, strike: { kind: 'disk-error' } },
      { id: 4, trigger: { on: 'disk', operation: 'sync', nth: 2 }, strike: { kind: 'power-loss', downMs: 5 } },
      { id: 5, trigger: { on: 'disk', operation: 'append', nth: 1 }, strike: { kind: 'disk-error' } },
    ]
    const tried = (profile: PlanProfile) => {
      const { engine, struck, at, runOn } = newEngine(faults, profile, ['power'])
      engine.arm()
      for (const kind of ['sync', 'sync', 'append'] as const) {
        at(5, () => engine.onDisk({ node: 1, kind, path: '00.log', ordinal: 1, bytes: 0 }))
      }
      runOn()
      return struck
    }
    const declined = [1, 2].map((id) => `declined ${id} at ${id}`)
    expect(tried('default')).toEqual([...declined, 'declined 3 at 5', 'declined 4 at 5', '5 at 5'])
    expect(tried('beyond-the-promise')).toEqual(['1 at 1', '2 at 2', '3 at 5', '4 at 5', '5 at 5'])
  })

  test('faults that end a process are allowed only if another replica can lead', () => {
    const strikes: readonly Strike[] = [
      ...[kill, { kind: 'failed-apply', to: 'image' } as const, reset],
      { kind: 'clean-restart', downMs: 5 },
    ]
    const faults = strikes.map((strike, index) => ({ id: index + 1, trigger: atMs(index + 1), strike }))
    const { engine, struck, runOn } = newEngine(faults, 'default', ['process'])
    engine.arm()
    runOn()
    expect(struck).toEqual(['declined 1 at 1', 'declined 2 at 2', '3 at 3', '4 at 4'])
  })

  test('rot and a wiped disk are injected in the profile beyond-the-promise', () => {
    const { struck, asked, bytes } = struckIn('beyond-the-promise')
    expect([struck, asked]).toEqual([
      ['1 at 1', '2 at 1', '3 at 1'],
      [
        ['rotted', '00.log'],
        ['wipe', 8],
      ],
    ])
    expect(bytes.filter((byte) => byte !== 0)).toEqual([8])
  })

  test('an injected and a declined fault give different hashes', () => {
    expect(struckIn('default').machines.hash.digest).not.toBe(struckIn('beyond-the-promise').machines.hash.digest)
  })
})

describe('what a fault does between two events', () => {
  const tenMsLater = (strike: Strike) => {
    const tried = newEngine([{ id: 1, trigger: atMs(10), strike }])
    tried.node.startProcess()
    tried.engine.arm()
    return tried
  }

  test('a pause freezes the process for exactly its duration', () => {
    const { machines, at, runOn } = tenMsLater({ kind: 'pause', forMs: 30 })
    const seen: boolean[] = []
    for (const ms of [9, 20, 39, 41]) at(ms, () => seen.push(machines.loop.isPaused(1)))
    runOn()
    expect(seen).toEqual([false, true, true, false])
  })

  test('a full disk has only the given bytes free, until the fault ends', () => {
    const { node, at, runOn } = tenMsLater({ kind: 'full-disk', leftBytes: 100, forMs: 30 })
    const left: number[] = []
    at(20, () => left.push(node.disk.freeBytes))
    at(50, () => left.push(node.disk.freeBytes + node.disk.usedBytes))
    runOn()
    expect(left).toEqual([100, Number.MAX_SAFE_INTEGER])
  })

  test('the wall clock jumps, and connections are refused for a while', () => {
    const jumping = tenMsLater({ kind: 'clock-jump', byMs: -5000 })
    const beforeMs = jumping.node.clock.wallMs(0)
    jumping.runOn()
    expect(jumping.node.clock.wallMs(0) - beforeMs).toBe(-5000)

    const { engine, at, runOn } = tenMsLater({ kind: 'refuse-connections', forMs: 30 })
    const refused: boolean[] = []
    for (const ms of [9, 11, 39, 41]) at(ms, () => refused.push(engine.onConnect(1)?.kind === 'refuse'))
    runOn()
    expect(refused).toEqual([false, true, true, false])
  })

  test('a disk error without a disk trigger counts as injected and does nothing', () => {
    const { asked, struck, runOn } = tenMsLater({ kind: 'disk-error' })
    runOn()
    expect([asked, struck]).toEqual([[], ['1 at 10']])
  })
})
