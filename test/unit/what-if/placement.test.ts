import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { levels } from '../../../src/what-if/levels.ts'
import type { WhatIfSetup } from '../../../src/what-if/options.ts'
import { changed } from '../../../src/what-if/search/changes.ts'
import { incidentsAt } from '../../../src/what-if/search/incidents.ts'
import { setupOf } from '../../../src/what-if/setup.ts'

const nodesOf = (given: WhatIfSetup) => Object.fromEntries(setupOf(given).racks.map(({ name, nodes }) => [name, nodes]))
const zones = { brokerRacks: ['a', 'b', 'c'], replicas: 3 }

test('the replicas and the controllers fill numbered racks in turn, and the output says so', () => {
  expect(nodesOf({ racks: 2, replicas: 3 })).toEqual({ 1: [1, 3, 4, 6], 2: [2, 5] })
  expect(nodesOf({ racks: 2, replicas: 2, replicaRacks: 1 })).toEqual({ 1: [1, 2, 4, 6], 2: [3, 5] })
  expect(setupOf({ racks: 2 }).caveats).toEqual([
    expect.stringMatching(/1, 2, 1, so the quorum has no majority without rack 1/),
  ])
  expect(setupOf({ racks: 3, combined: true }).caveats).toEqual([])
})

test('a controller can have a rack of its own', () => {
  expect(nodesOf({ racks: 2, controllerRacks: ['a', 'b', 'c'] })).toEqual({ a: [1, 3, 4], b: [2, 5], c: [6] })
})

test('the leader goes into the rack with the most controllers, even if it has few replicas', () => {
  const given = { brokerRacks: ['a', 'b', 'c', 'd'], controllerRacks: ['a', 'd', 'd'], replicas: 2 }
  expect(nodesOf(given)['d']).toEqual([1, 5, 6])
})

test('stated replicas are placed as they are, until a change replaces them', () => {
  const given = { brokerRacks: ['a', 'a', 'b', 'c'], replicasIn: { topic: ['a', 'a'], offsets: ['c'] } }
  expect(setupOf(given)).toMatchObject({
    shape: { replicas: 2, replicaRacks: 1 },
    replicas: { topic: [1, 2], offsets: [3] },
  })
  const more = changed(given, [{ part: 'topic', name: 'replicas', value: '3' }])
  expect(setupOf(more).shape).toMatchObject({ replicas: 3, replicaRacks: 3 })
})

test.for<[WhatIfSetup, RegExp]>([
  [{ ...zones, brokers: 4 }, /for 3 brokers, and the setup has 4/],
  [{ ...zones, controllerRacks: ['a'], controllers: 3 }, /for 1 controller, and the setup has 3/],
  [{ controllerRacks: ['a', 'b', 'c'] }, /without the brokers' racks/],
  [
    { ...zones, combined: true, controllerRacks: ['a', 'a', 'b'] },
    /rack a has 1 broker, which is too few for 2 combined/,
  ],
  [{ ...zones, replicasIn: { offsets: ['d'] } }, /rack d has 0 brokers/],
])('%j is refused', ([given, message]) => {
  expect(() => setupOf(given)).toThrow(message)
})

test('the simulated quorum breaks with the same racks as the real one, and no two incidents share an id', async () => {
  const racks = (minLength: number, maxLength: number) =>
    fc.array(fc.constantFrom('a', 'b', 'c', 'd'), { minLength, maxLength })
  await fc.assert(
    fc.property(racks(3, 12), racks(1, 9), fc.integer({ min: 1, max: 3 }), (brokerRacks, controllerRacks, replicas) => {
      const setup = setupOf({ brokerRacks, controllerRacks, replicas })
      const breaks = (lost: number, all: number) => all - lost <= all / 2
      for (const name of new Set(controllerRacks)) {
        const simulated = setup.racks
          .find((rack) => rack.name === name)
          ?.nodes.filter((node) => setup.controllers.includes(node))
        const real = controllerRacks.filter((rack) => rack === name)
        expect(breaks(simulated?.length ?? 0, setup.controllers.length)).toBe(
          breaks(real.length, controllerRacks.length),
        )
      }
      const ids = levels.flatMap((level) => incidentsAt(level, setup, setup.controllers[0]!)).map(({ id }) => id)
      expect(new Set(ids).size).toBe(ids.length)
    }),
    { seed: 1 },
  )
})
