/** The moving picture shows what the recording says, and nothing else. */

import { beforeAll, describe, expect, test } from 'vitest'
import { nodeHost } from '../../../src/campaign/node-host.ts'
import { crc32c } from '../../../src/compression/crc32c.ts'
import { duplicateRecords, lostRecords } from '../../../src/lab/metrics/measures.ts'
import { type Film, filmOf } from '../../../src/lab/motion/film/film.ts'
import { HOP_US } from '../../../src/lab/motion/film/pace.ts'
import { subjectOfScene } from '../../../src/lab/motion/film/scene-subject.ts'
import { frameOf } from '../../../src/lab/motion/frame/frame.ts'
import type { FrameOptions } from '../../../src/lab/motion/frame/shot.ts'
import type { Shape } from '../../../src/lab/motion/shape.ts'
import { summaryOf } from '../../../src/lab/recording/batch-content.ts'
import type { RecordedScene } from '../../../src/lab/recording/recorded-scene.ts'
import { Recording } from '../../../src/lab/recording/recording.ts'
import { SceneRun } from '../../../src/lab/running/scene-run.ts'
import { memberOf, oneBroker, threeBrokers } from '../../../src/lab/scenes/clusters.ts'
import type { Scene } from '../../../src/lab/scenes/scene.ts'
import { encodeEndTxnMarker } from '../../../src/protocol/control-records.ts'
import { scripted } from '../../support/lab/attempts.ts'

const projector: FrameOptions = { language: 'en', width: 880, height: 480 }
const phone: FrameOptions = { language: 'ko', width: 366, height: 0 }

async function filmed(scene: Scene, script: string, seconds: number): Promise<Film & { run: RecordedScene }> {
  const run = await new SceneRun(scene, scripted(scene, script)).advanceTo(seconds * 1000, nodeHost())
  return { ...filmOf(subjectOfScene(run)), run }
}

const shapesAt = (film: Film, atUs: number, options = projector) => frameOf(film, atUs, options).shapes
const hasLook = ({ attributes }: Shape, look: string) => String(attributes['class']).split(' ').includes(look)
const keysWith = (shapes: readonly Shape[], look: string) =>
  shapes.flatMap((shape) => (hasLook(shape, look) ? shape.key : []))
const textOf = (shapes: readonly Shape[], key: string) => shapes.find((shape) => shape.key === key)?.text
const everyUs = (stepUs: number, endUs: number) =>
  Array.from({ length: Math.floor(endUs / stepUs) }, (_, index) => index * stepUs)
const secondsIn = (words: string | undefined) => Number(/[\d.]+/.exec(words ?? '')?.[0])

describe('a leader that is killed', () => {
  let film: Film & { run: RecordedScene }
  let oldLeader = 0
  let newLeader = 0
  let movedUs = 0

  beforeAll(async () => {
    const scene = threeBrokers(1)
    oldLeader = (await filmed(scene, '', 0)).run.recording.pictureAt(0).leader
    film = await filmed(scene, `2.3 kill ${oldLeader}`, 8)
    const move = film.histories.get('orders-0')!.leaders.at(-1)!
    newLeader = move.value
    movedUs = move.atUs
  })

  test('every travelling dot belongs to a message that is on the network, and every such message has its dots', () => {
    const kinds = new Set<string>()
    for (const atUs of everyUs(17_000, 2_300_000)) {
      const shapes = shapesAt(film, atUs)
      const expected = film.run.messages.flatMap(({ api, isResponse, sentUs, arrivedUs = 0, cargo = [] }, index) => {
        if (sentUs > atUs || arrivedUs <= atUs) return []
        return cargo.flatMap(({ partition, count }) => {
          kinds.add(`${api} ${isResponse}`)
          const key = `flight-${index}-${partition}`
          return api === 'Produce' && isResponse
            ? key
            : Array.from({ length: count > 4 ? 3 : count }, (_, dot) => `${key} ${dot}`)
        })
      })
      const drawn = shapes.filter(({ key, tag }) => tag === 'circle' && key.startsWith('flight-'))
      expect(drawn.map(({ key }) => key)).toEqual(expected)
    }
    expect(kinds.size).toBe(3)
  })

  test('every dot in a row is a record of that replica, and the newest is always there', () => {
    for (const atUs of everyUs(230_000, film.endUs)) {
      const dots = keysWith(shapesAt(film, atUs), 'dot')
      for (const [node, { endOffset }] of film.run.recording.pictureAt(atUs).replicas) {
        const offsets = dots.flatMap((key) => (key.startsWith(`orders-0@${node}:`) ? Number(key.split(':')[1]) : []))
        if (offsets.length > 0 || node !== oldLeader) expect(offsets.at(-1) ?? -1).toBe(endOffset - 1)
      }
    }
  })

  test('a frame does not depend on the frames before it, and its keys are unique', () => {
    const times = everyUs(410_000, film.endUs)
    const forwards = times.map((atUs) => shapesAt(film, atUs))
    const again = filmOf(subjectOfScene(film.run))
    expect(
      times
        .toReversed()
        .map((atUs) => shapesAt(again, atUs))
        .reverse(),
    ).toEqual(forwards)
    for (const shapes of forwards) expect(new Set(shapes.map(({ key }) => key)).size).toBe(shapes.length)
  })

  test('it goes dark, and its countdown ends when the controller fences it', () => {
    const fencedUs = film.steps.find(({ change, atUs }) => change.kind === 'fenced' && atUs > 0)!.atUs
    const key = `countdown ${oldLeader} words`
    expect(textOf(shapesAt(film, 2_200_000), key)).toBeUndefined()
    expect(keysWith(shapesAt(film, 2_400_000), 'down')).toEqual([`machine ${oldLeader}`])
    expect(Math.abs(secondsIn(textOf(shapesAt(film, fencedUs - 1_500_000), key)) - 1.5)).toBeLessThan(0.4)
    expect(textOf(shapesAt(film, fencedUs), key)).toBeUndefined()
  })

  test('the crown moves to the new leader at the moment of the election', () => {
    expect(newLeader).not.toBe(oldLeader)
    expect(keysWith(shapesAt(film, movedUs - 1), 'crown')).toEqual([`orders-0@${oldLeader} crown`])
    expect(keysWith(shapesAt(film, movedUs), 'crown')).toEqual([
      `orders-0@${newLeader} crown`,
      'orders-0 leadership crown',
    ])
  })

  test('with reduced motion, a shape stays where it is for as long as its message travels', () => {
    const { key, message } = film.flights.find(({ kind }) => kind === 'copy')!
    const places = (options: FrameOptions) =>
      [message.sentUs, message.arrivedUs! - 1].map(
        (atUs) => shapesAt(film, atUs, options).find((shape) => shape.key === `${key} 0`)!.attributes['cy'],
      )
    expect(new Set(places(projector)).size).toBe(2)
    expect(new Set(places({ ...projector, isStill: true })).size).toBe(1)
  })

  test('playing shows a usual message for the length of a hop, and a quiet time at full speed', () => {
    const { pace, flights, usualUs } = film
    const { sentUs } = flights.find(({ message }) => message.arrivedUs! - message.sentUs === usualUs)!.message
    expect((pace.playedUs(sentUs + usualUs) - pace.playedUs(sentUs)) / HOP_US).toBeCloseTo(1, 1)
    expect(pace.advance(4_000_000, 100_000)).toBe(4_100_000)
    for (const atUs of everyUs(97_000, film.endUs))
      expect(pace.advance(0, pace.playedUs(atUs) - pace.playedUs(0))).toBeCloseTo(atUs, 3)
  })

  test.each([projector, { ...projector, height: 240 }, phone])(
    'everything is inside a picture of $width × $height',
    (options) => {
      for (const atUs of everyUs(310_000, film.endUs)) {
        const { shapes, width, height, isNarrow } = frameOf(film, atUs, options)
        expect(isNarrow).toBe(options === phone)
        const outside = shapes.filter(({ tag, attributes: { x, y, cx, cy } }) => {
          const left = Number(x ?? cx)
          const top = Number(y ?? cy)
          return tag !== 'path' && !(left >= 0 && left <= width && top >= 0 && top <= height)
        })
        expect(outside).toEqual([])
      }
    },
  )

  test('hidden parts are left out, and the others keep their places', () => {
    const some = shapesAt(film, 2_000_000, { ...projector, shows: ['producers', 'brokers', 'legend'] })
    const machines = (shapes: readonly Shape[]) => shapes.filter((shape) => hasLook(shape, 'machine'))
    expect(machines(some).map(({ attributes }) => attributes['data-machine'])).toEqual(['shop', '1', '2', '3'])
    expect(machines(shapesAt(film, 2_000_000))).toEqual(expect.arrayContaining(machines(some)))
    expect(keysWith(some, 'row')).toEqual([])
  })
})

test('records that a power loss takes stay as ghosts, as many as the metric counts', async () => {
  const film = await filmed(oneBroker(1, { everyMs: 500 }), '2-3 power 1', 9)
  const lost = lostRecords(film.run, film.endUs)
  expect(lost).toBeGreaterThan(0)
  expect(keysWith(shapesAt(film, 1_900_000), 'lost')).toEqual([])
  expect(textOf(shapesAt(film, film.endUs), 'footer lost')).toBe(`${lost} acknowledged, but lost`)
})

test.each([
  ['false', 1],
  ['true', 0],
])('a retry with enable.idempotence=%s is marked as %d duplicates', async (idempotence, count) => {
  const film = await filmed(
    oneBroker(1, { everyMs: 1000 }),
    `0 set shop enable.idempotence ${idempotence}; 0.9 drop 1 shop Produce`,
    3,
  )
  expect(duplicateRecords(film.run, film.endUs)).toBe(count)
  expect(keysWith(shapesAt(film, film.endUs), 'duplicate').filter((key) => /^orders-0@1:\d+$/.test(key))).toHaveLength(
    count,
  )
})

test('records wait in the producer while their batch lingers', async () => {
  const film = await filmed(oneBroker(1, { everyMs: 300 }), '0 set shop linger.ms 1000', 2)
  const held = (atUs: number) => keysWith(shapesAt(film, atUs), 'dot').filter((key) => key.startsWith('machine shop'))
  expect([100_000, 400_000, 700_000].map((atUs) => held(atUs).length)).toEqual([1, 2, 3])
})

test('a killed member keeps its partition until its session expires, and then another member reads its records again', async () => {
  const scene = oneBroker(1, { everyMs: 500 })
  const consumers = ['ann', 'bob'].map((name) => ({ ...memberOf('billing', name), workMs: 400 }))
  const plain = await filmed({ ...scene, consumers }, '', 4)
  const work = plain.readings.find(({ atUs }) => atUs > 2_000_000)!
  const killMs = Math.ceil(work.atUs / 1000) + 100
  const film = await filmed({ ...scene, consumers }, `${killMs / 1000} kill ${work.client}`, 9)
  const wire = `${work.client} reads orders-0`
  expect(keysWith(shapesAt(film, work.atUs), 'reads')).toEqual([wire, `${wire} head`])
  expect(keysWith(shapesAt(film, killMs * 1000 + 1_000_000), 'stalled')).toEqual([wire])
  const taken = film.ownerships.at(-1)!
  expect(keysWith(shapesAt(film, taken.fromUs), 'wire')).toEqual([
    'shop writes orders-0',
    `${taken.client} reads orders-0`,
  ])
  expect(textOf(shapesAt(film, taken.fromUs), `orders-0 ownership ${taken.client} number`)).toBe('P0')
  expect(textOf(shapesAt(film, film.endUs), 'footer repeated')).toMatch(/^\d read again$/)
})

test('without the content of its batches, a log still tells markers from records', async () => {
  const { run } = await filmed(oneBroker(1, { everyMs: 1000, counts: [2, 2] }), '', 3)
  const { endOffset } = run.recording.pictureAt(run.endUs).replicas.get(1)!
  const marker = { type: 'COMMIT' as const, producerId: 1, producerEpoch: 0, coordinatorEpoch: 0, timestamp: 0 }
  const summary = summaryOf(encodeEndTxnMarker(marker, crc32c))
  const batch = { baseOffset: endOffset, endOffset: endOffset + 1, epoch: 0, summary }
  const step = { atUs: run.endUs, event: run.events.length, change: { kind: 'appended', node: 1, batch } } as const
  const partitions = new Map([['orders-0', new Recording([...run.recording.steps, step], run.messages)]])
  const shapes = shapesAt(filmOf({ ...subjectOfScene(run), partitions }), run.endUs)
  expect(shapes.map(({ text }) => text)).toContain(`${endOffset} records`)
  expect(keysWith(shapes, 'commit')).toContain(`orders-0@1:${endOffset}`)
})
