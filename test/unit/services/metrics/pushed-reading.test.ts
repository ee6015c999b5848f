import protobuf from 'protobufjs/minimal.js'
import { expect, it } from 'vitest'
import type { Uuid } from '../../../../src/protocol/uuid.ts'
import { Pace } from '../../../../src/services/metrics/pace.ts'
import { readPushed } from '../../../../src/services/metrics/pushed-reading.ts'

const tagged = (number: number, wireType: number) => protobuf.Writer.create().uint32((number << 3) | wireType)
const field = (number: number, ...parts: readonly (Uint8Array | string)[]) =>
  tagged(number, 2)
    .bytes(Buffer.concat(parts.map((part) => Buffer.from(part))))
    .finish()
const attribute = (number: number, key: string, value: string) =>
  field(number, field(1, key), field(2, field(1, value)))
const double = (value: number) => tagged(4, 1).double(value).finish()
const metric = (name: string, kind: number, ...point: readonly Uint8Array[]) =>
  field(2, field(1, name), field(kind, field(1, ...point)))
const data = (...metrics: readonly Uint8Array[]) =>
  field(1, field(1, attribute(1, 'group.id', 'g')), field(2, ...metrics))
const labels = (name: string, more = '') =>
  `{name="${name}",client_id="app",client_instance_id="0",group_id="g"${more}}`

async function read(...all: readonly Uint8Array[]) {
  const pushes = all.map((metrics, at) => ({ instanceId: String(at) as Uuid, clientId: 'app', metrics }))
  return [...(await readPushed(pushes, new Pace()))]
}

const valid = data(
  metric('rate', 5, double(1.5), attribute(7, 'topic', 'a"b')),
  metric('total', 7, tagged(6, 1).sfixed64(-7).finish()),
)

it('gauges and sums become samples, with their attributes as labels', async () => {
  expect(await read(valid)).toEqual([
    [labels('rate', ',topic="a\\"b"'), 1.5],
    [labels('total'), -7],
  ])
})

it('a client cannot pose as another, repeat a series, or write an invalid label or value', async () => {
  const odd = ['client_instance_id', '__name__', '1st', ''].map((key) => attribute(7, key, 'x'))
  const metrics = [
    metric('a', 5, double(1), ...odd),
    metric('a', 5, double(2), attribute(7, 'empty', '')),
    metric('b', 5, double(Infinity)),
    metric('c', 5),
  ]
  expect(await read(data(...metrics))).toEqual([[labels('a'), 2]])
})

it('neither malformed bytes nor a flood of points hide the metrics of other clients', async () => {
  const damaged = [...valid.keys()].flatMap((at) => [
    valid.subarray(0, at),
    Uint8Array.from(valid).fill(0xff, at, at + 1),
  ])
  const flood = data(...Array.from({ length: 8000 }, (_, at) => metric(String(at).padEnd(250, 'x'), 5, double(0))))
  expect((await read(flood)).length).toBeLessThan(7000)
  expect((await read(...damaged, flood, valid)).slice(-2).map(([, value]) => value)).toEqual([1.5, -7])
})

it('metrics without points count towards the limit of their client', async () => {
  const afterEmpty = (count: number) => data(Buffer.alloc(2 * count, field(2)), metric('last', 5, double(1)))
  expect(await read(afterEmpty(10))).toEqual([[labels('last'), 1]])
  expect(await read(afterEmpty(100_000))).toEqual([])
})
