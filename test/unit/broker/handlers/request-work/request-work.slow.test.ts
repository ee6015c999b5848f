/**
 * The work for a request grows no faster than the request and its response. Every list of every served API is made long, with equal
 * and with distinct entries. An entry must cost no more in a long list on a large node than in a short list on a small one.
 */

import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { ShareStateClient } from '../../../../../src/broker/coordinator/share-state-client.ts'
import { handlersOf } from '../../../../../src/broker/handlers/table.ts'
import { crc32c } from '../../../../../src/compression/crc32c.ts'
import { type Api, apis } from '../../../../../src/protocol/apis.ts'
import { errorCode, errorName } from '../../../../../src/protocol/errors.ts'
import type { Fields } from '../../../../../src/protocol/field.ts'
import { encodeBatch } from '../../../../../src/protocol/record-batch-encode.ts'
import { hasVersion } from '../../../../../src/protocol/schema.ts'
import { CrowdedBroker, type LongList } from './crowded-broker.ts'
import { SAMPLES } from './samples.ts'

const SMALL = 40
const LARGE = 200
/** An entry may cost this many steps more, because of background work and of sorting. */
const STEPS_SLACK = 30
/** Enough for an error and its message. */
const BYTES_PER_REPEAT_MAX = 150

/** The lists of a structure at any depth, each with the strings around it. */
function listsOf(
  fields: Fields,
  version: number,
  around: readonly string[] = [],
): { path: string[]; strings: readonly string[] }[] {
  const present = Object.entries(fields).filter(([, { versions }]) => hasVersion(versions, version))
  const own = present.filter(([, { type }]) => type.kind === 'primitive' && type.primitive === 'string')
  const strings = [...around, ...own.map(([name]) => name)]
  return present.flatMap(([name, { type }]) => {
    if (type.kind !== 'array') return []
    const inner = typeof type.of === 'string' ? [] : listsOf(type.of, version, strings)
    return [{ path: [name], strings }, ...inner.map((list) => ({ ...list, path: [name, ...list.path] }))]
  })
}

/** Each list at its newest version, and again at the last version that has other strings around it, such as a topic's name. */
function casesOf(api: Api) {
  const cases = new Map<string, Pick<LongList, 'api' | 'version' | 'path'> & { strings: readonly string[] }>()
  for (let version = api.versions.min; version <= api.versions.max; version++) {
    for (const list of listsOf(api.request.fields, version))
      cases.set(`${list.path} ${list.strings}`, { api, version, ...list })
  }
  return [...cases.values()]
}

const served = new Set([...handlersOf('broker').values(), ...handlersOf('controller').values()].map(({ api }) => api))
const withLists = [...served].filter((api) => casesOf(api).length > 0)

let small: CrowdedBroker
let large: CrowdedBroker

beforeAll(async () => {
  small = await CrowdedBroker.start(SMALL)
  large = await CrowdedBroker.start(LARGE)
})

/** The cost of each entry in the second half of a list. What a request costs once cancels out. */
async function perEntry(broker: CrowdedBroker, list: Omit<LongList, 'length'>, length: number) {
  // The first request may change something that the others then find unchanged.
  await broker.send({ ...list, length: 1 })
  const whole = await broker.send({ ...list, length })
  const half = await broker.send({ ...list, length: length / 2 })
  return { steps: (whole.steps - half.steps) / (length / 2), bytes: (whole.bytes - half.bytes) / (length / 2) }
}

it('every API with a list has a sample', () => {
  expect(Object.keys(SAMPLES).sort()).toEqual(withLists.map(({ name }) => name).sort())
})

it.each(withLists)(
  '$name costs the same for each entry, however many there are and whatever the node has',
  async (api) => {
    for (const broker of [small, large]) {
      const { error } = await broker.send({ api, version: api.versions.max, path: [], length: 1, repeats: true })
      expect(errorName(error)).toBe(SAMPLES[api.name]!['error'] ?? 'NONE')
    }
    const tooCostly: string[] = []
    for (const list of casesOf(api).flatMap((each) => [true, false].map((repeats) => ({ ...each, repeats })))) {
      const what = `${list.repeats ? 'equal' : 'distinct'} ${list.path.join('.')} of version ${list.version}`
      const few = await perEntry(small, list, SMALL)
      const stepsMax = 1.5 * Math.max(few.steps, 0) + STEPS_SLACK
      let many = await perEntry(large, list, LARGE)
      // A periodic task, such as a checkpoint, may have run during the request.
      if (many.steps > stepsMax) {
        await large.cluster.pass(700)
        many = await perEntry(large, list, LARGE)
      }
      if (many.steps > stepsMax) tooCostly.push(`${what}: ${few.steps} and ${many.steps} steps`)
      if (list.repeats && many.bytes > BYTES_PER_REPEAT_MAX) tooCostly.push(`${what}: ${many.bytes} bytes`)
    }
    expect(tooCostly).toEqual([])
  },
)

it('a request with many entries for a very long name is refused', async () => {
  for (const { strings, ...list } of withLists.flatMap(casesOf).filter((each) => each.strings.length > 0)) {
    const { body, bytes } = await small.send({ ...list, length: 600, repeats: true, longName: strings.at(-1) })
    const what = `${list.api.name} ${list.version}: ${list.path}`
    expect(new RegExp(`rrorCode":${errorCode.INVALID_REQUEST}\\b`).test(JSON.stringify(body)), what).toBe(true)
    expect(bytes, what).toBeLessThan(200_000)
  }
})

describe('DescribeShareGroupOffsets', () => {
  const partitions = Array.from({ length: SMALL }, (_, index) => index)
  const request = { api: apis.describeShareGroupOffsets, version: 1, length: 200, values: { partitions } }

  it('limits the repeats of a topic', async () => {
    const { body } = await small.send({ ...request, path: ['groups', 'topics'], repeats: true })
    expect(JSON.stringify(body).match(/topicName/g)?.length).toBe(17)
  })

  it('has few calls to the share coordinators pending, however many groups it describes', async () => {
    const { call } = ShareStateClient.prototype
    let pending = 0
    let pendingMax = 0
    onTestFinished(() => void vi.restoreAllMocks())
    vi.spyOn(ShareStateClient.prototype, 'call').mockImplementation(function (this: ShareStateClient, ...args) {
      const done = args.pop() as (...results: unknown[]) => void
      pendingMax = Math.max(pendingMax, ++pending)
      const counted = (...results: unknown[]): void => {
        pending--
        done(...results)
      }
      Reflect.apply(call, this, [...args, counted])
    })
    const { body, error } = await small.send({ ...request, path: ['groups'], repeats: false })
    expect(errorName(error)).toBe('NONE')
    expect(body).toMatchObject({ groups: Array(200).fill({ topics: [{ partitions: { length: SMALL } }] }) })
    expect(pendingMax).toBe(1000)
  })
})

describe('DescribeConfigs', () => {
  const describeAll = async (resourceType: number, names: readonly string[]) => {
    const resources = names.map((resourceName) => ({ resourceType, resourceName, configurationKeys: ['absent'] }))
    return (await small.cluster.ask(1, apis.describeConfigs, { resources })).results
  }

  it('takes every spelling of a broker id as a repeat', async () => {
    const names = ['', '+'].flatMap((sign) => Array.from({ length: 10 }, (_, zeros) => `${sign}${'0'.repeat(zeros)}1`))
    expect(await describeAll(4, names)).toHaveLength(17)
  })

  it('describes at most 10 000 groups', async () => {
    const results = await describeAll(
      32,
      Array.from({ length: 10_001 }, (_, index) => `g${index}`),
    )
    expect(results.slice(-2).map((result) => errorName(result.errorCode))).toEqual(['NONE', 'INVALID_REQUEST'])
  })
})

it('a list in the value of a setting costs the same for each element, however many there are', async () => {
  const stepsPerElement = async (length: number) => {
    const value = Array.from({ length }, (_, index) => `${index}:1`).join()
    const values = { name: 'leader.replication.throttled.replicas', configOperation: 2, value }
    const { steps, error } = await small.send({
      api: apis.incrementalAlterConfigs,
      version: 1,
      path: [],
      length: 1,
      repeats: true,
      values,
    })
    expect(errorName(error)).toBe('NONE')
    return steps / length
  }
  expect(await stepsPerElement(2000)).toBeLessThan((await stepsPerElement(200)) + STEPS_SLACK)
})

it('Produce lists at most 10 000 invalid records of a batch', async () => {
  const records = Array(10_001).fill({ timestamp: 2 ** 50, key: null, value: null })
  const values = { records: encodeBatch({ baseOffset: 0, records }, crc32c) }
  const { body } = await small.send({ api: apis.produce, version: 12, path: [], length: 1, repeats: true, values })
  expect(JSON.stringify(body).match(/batchIndexErrorMessage/g)?.length).toBe(10_000)
})
