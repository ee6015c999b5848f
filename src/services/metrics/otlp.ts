/**
 * Reads the gauges and sums of OpenTelemetry's `MetricsData`, which are all that Kafka's clients send. With Protobuf's field numbers:
 *
 *     MetricsData { 1: { 1: resource { 1: KeyValue }, 2: scope { 2: Metric } } }
 *     Metric      { 1: name, 5: gauge { 1: Point }, 7: sum { 1: Point } }
 *     Point       { 4: double, 6: sfixed64, 7: KeyValue }
 *     KeyValue    { 1: key, 2: { 1: string, 3: int64 } }
 *
 * It reads lazily instead of decoding the whole message, so that a scrape can pause or stop after any point.
 */

import protobuf from 'protobufjs/minimal.js'

export interface Point {
  readonly name: string
  readonly attributes: readonly (readonly [key: string, value: string])[]
  readonly value: number
}

/** Protobuf's wire types. */
const VARINT = 0
const FIXED_64 = 1
const DELIMITED = 2
/** Further attributes of a resource or a point are ignored. */
const ATTRIBUTES_MAX = 16
/** Longer names, keys and values are cut. */
const TEXT_BYTES_MAX = 255

/** Yields the points up to the first malformed byte, and undefined before each part, since any number of them may have no point. */
export function* pointsOf(data: Uint8Array): Generator<Point | undefined, void> {
  try {
    for (const ofResource of parts(data, 1)) {
      yield
      const [resource] = parts(ofResource, 1)
      const shared = resource === undefined ? [] : attributesOf(resource, 1)
      for (const scope of parts(ofResource, 2)) {
        yield
        for (const metric of parts(scope, 2)) {
          yield
          yield* pointsOfMetric(metric, shared)
        }
      }
    }
  } catch (error) {
    // protobufjs throws plain errors and range errors.
    if (error instanceof TypeError) throw error
  }
}

function* pointsOfMetric(metric: Uint8Array, shared: Point['attributes']): Generator<Point, void> {
  const name = textOf(metric, 1) ?? ''
  const [gauge] = parts(metric, 5)
  const [sum] = parts(metric, 7)
  for (const point of parts(gauge ?? sum ?? new Uint8Array(), 1)) {
    const [double] = fields(point, 4, FIXED_64)
    const [integer] = fields(point, 6, FIXED_64)
    const value = double?.double() ?? Number(integer?.sfixed64().toString())
    yield { name, attributes: [...shared, ...attributesOf(point, 7)], value }
  }
}

function attributesOf(message: Uint8Array, field: number): Point['attributes'] {
  const attributes: (readonly [string, string])[] = []
  for (const pair of parts(message, field)) {
    const [value = new Uint8Array()] = parts(pair, 2)
    const [integer] = fields(value, 3, VARINT)
    attributes.push([textOf(pair, 1) ?? '', textOf(value, 1) ?? integer?.int64().toString() ?? ''])
    if (attributes.length === ATTRIBUTES_MAX) break
  }
  return attributes
}

function textOf(message: Uint8Array, field: number): string | undefined {
  const [bytes] = parts(message, field)
  return bytes && Buffer.from(bytes.subarray(0, TEXT_BYTES_MAX)).toString()
}

function* parts(message: Uint8Array, field: number): Generator<Uint8Array, void> {
  for (const reader of fields(message, field, DELIMITED)) yield reader.bytes()
}

/** Yields a reader at each value of the field. The caller must read that value before it takes the next. */
function* fields(message: Uint8Array, field: number, wireType: number): Generator<protobuf.Reader, void> {
  const reader = new protobuf.Reader(message)
  while (reader.pos < reader.len) {
    const tag = reader.uint32()
    if (tag === ((field << 3) | wireType)) yield reader
    else reader.skipType(tag & 7)
  }
}
