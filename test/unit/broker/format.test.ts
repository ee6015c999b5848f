import { beforeEach, describe, expect, it } from 'vitest'
import { Broker } from '../../../src/broker/broker.ts'
import {
  chosenLevels,
  directoryInfo,
  FeatureChoiceError,
  type FormatOptions,
  formatDirectory,
} from '../../../src/broker/format.ts'
import { parseMetaProperties } from '../../../src/broker/log/directory/meta-properties.ts'
import type { LogLine } from '../../../src/broker/observe/observer.ts'
import { writeBootstrap } from '../../../src/broker/quorum/snapshots/bootstrap-checkpoint.ts'
import { snapshotRules } from '../../../src/broker/quorum/snapshots/rules.ts'
import { SimulatedMachine } from '../../../src/properties/fixtures/simulated-machine.ts'
import type { MetadataRecordInput } from '../../../src/protocol/metadata-records/table.ts'

const CLUSTER = 'MkU3OEVBNTcwNTJENDM2Qg'

let machine: SimulatedMachine

beforeEach(() => {
  machine = new SimulatedMachine()
})

function format(options: Partial<FormatOptions> = {}) {
  return machine.run(formatDirectory(machine.world, { nodeId: 1, clusterId: CLUSTER, ...options }))
}

describe('formatting a directory', () => {
  it('assigns it to a node and a cluster, with its own id and the initial feature levels', async () => {
    expect(await format({ nodeId: 3 })).toBe('formatted')
    expect(machine.names('')).toEqual(expect.arrayContaining(['bootstrap.checkpoint', 'meta.properties']))
    expect(parseMetaProperties(machine.peek('meta.properties'))).toMatchObject({ nodeId: 3, clusterId: CLUSTER })
    expect(await machine.run(directoryInfo(machine.world))).toMatchObject({ nodeId: 3, clusterId: CLUSTER })
  })

  it('survives a power loss once it is done', async () => {
    await format()
    machine.crash('powerLoss')
    machine.startProcess()
    expect(await machine.run(directoryInfo(machine.world))).toMatchObject({ nodeId: 1, clusterId: CLUSTER })
    expect(machine.names('')).toContain('bootstrap.checkpoint')
  })

  it('is refused if it is already formatted, and changes nothing', async () => {
    await format()
    const before = machine.peek('meta.properties')
    await expect(format({ nodeId: 2 })).rejects.toThrow(/already formatted, for node 1 of cluster .*--ignore-formatted/)
    expect(await format({ ignoreFormatted: true })).toBe('was-formatted')
    expect(machine.peek('meta.properties')).toEqual(before)
  })

  it('is refused if it belongs to another node or cluster, even if formatted directories are skipped', async () => {
    await format()
    await expect(format({ ignoreFormatted: true, nodeId: 2 })).rejects.toThrow(/belongs to node 1, not to node 2/)
    await expect(format({ ignoreFormatted: true, clusterId: 'other' })).rejects.toThrow(/not to other/)
  })

  it('completes an interrupted format, but refuses a directory with unrelated files', async () => {
    await machine.place('bootstrap.checkpoint', new Uint8Array(10))
    expect(await format()).toBe('formatted')

    machine = new SimulatedMachine()
    await machine.place('cat.jpg', new Uint8Array(10))
    await expect(format()).rejects.toThrow(/not empty \(cat\.jpg\)/)
    expect(machine.names('')).not.toContain('meta.properties')
  })

  it('is refused while a node runs on the directory', async () => {
    await start()
    await expect(format({ ignoreFormatted: true })).rejects.toThrow(/stop the other process/)
  })
})

describe('the initial feature levels', () => {
  it('are given by a release or one by one', () => {
    expect([...chosenLevels('4.0', new Map())]).toEqual([
      ['metadata.version', 25],
      ['group.version', 1],
      ['transaction.version', 2],
    ])
    expect([...chosenLevels('4.2', new Map())]).toEqual([
      ['metadata.version', 29],
      ['group.version', 1],
      ['transaction.version', 2],
      ['eligible.leader.replicas.version', 1],
      ['share.version', 1],
    ])
    const without = new Map([['eligible.leader.replicas.version', 0]])
    expect(chosenLevels(undefined, without).get('eligible.leader.replicas.version')).toBe(0)
    expect(chosenLevels('4.0-IV3', new Map()).get('metadata.version')).toBe(25)
    const features = new Map([
      ['metadata.version', 25],
      ['group.version', 0],
    ])
    expect(chosenLevels(undefined, features).get('metadata.version')).toBe(25)
  })

  it.each([
    ['4.5', [], /unknown release 4\.5; supported are: 4\.0, 4\.0-IV3/],
    [undefined, [['metadata.version', 34]], /metadata\.version is set to level 34, and levels 25 to 33 are supported/],
    [undefined, [['share.version', 2]], /share\.version is set to level 2, and levels 0 to 1 are supported/],
    [undefined, [['streams.version', 1]], /streams\.version is set to level 1, which is not supported/],
    [undefined, [['kraft.version', 1]], /kraft\.version/],
    ['4.0', [['metadata.version', 25]], /give only one/],
  ] as const)('are refused if this program does not support them: %s %j', (release, features, message) => {
    expect(() => chosenLevels(release, new Map(features))).toThrow(FeatureChoiceError)
    expect(() => chosenLevels(release, new Map(features))).toThrow(message)
  })
})

describe('a node that starts on a formatted directory', () => {
  it('initializes the cluster from bootstrap.checkpoint, only once', async () => {
    await format()
    await place([feature('metadata.version', 25), config('retention.ms', '1234567')])
    const first = await start()
    await machine.run(first.stop())
    expect(metadataRecordTexts().filter((text) => text === 'retention.ms')).toHaveLength(1)
    machine.crash('kill')
    machine.startProcess()
    await start()
    expect(metadataRecordTexts().filter((text) => text === 'retention.ms')).toHaveLength(1)
    expect(machine.halts).toEqual([])
  })

  it.each([
    ['a level that is not supported', [['metadata.version', 34]], /metadata\.version is set to level 34, and levels/],
    [
      'a feature that is not known',
      [
        ['metadata.version', 25],
        ['no.such.feature', 1],
      ],
      /no\.such\.feature is set to level 1/,
    ],
    ['no metadata.version', [], /does not set metadata\.version/],
  ] as const)('is refused, with nothing written, if the file has %s', async (_what, levels, message) => {
    await format()
    await place(levels.map(([name, level]) => feature(name, level)))
    const before = machine.node.disk.files()
    await expect(start()).rejects.toThrow(message)
    expect(machine.node.disk.files()).toEqual(before)
  })

  it('is refused, with nothing written, if the file is damaged', async () => {
    await format()
    const bytes = machine.peek('bootstrap.checkpoint').slice()
    bytes[bytes.length >> 1]! ^= 1
    await machine.place('bootstrap.checkpoint', bytes)
    const before = machine.node.disk.files()
    await expect(start()).rejects.toThrow(/bootstrap\.checkpoint cannot be used: .*restore the file/)
    expect(machine.node.disk.files()).toEqual(before)
    await machine.place('bootstrap.checkpoint', bytes.subarray(0, 90))
    machine.crash('kill')
    machine.startProcess()
    await expect(start()).rejects.toThrow(/bootstrap\.checkpoint cannot be used/)
  })
})

function start(onLogLine: LogLine = () => undefined): Promise<Broker> {
  const listen = { host: 'node-1', port: 9092 }
  return machine.run(Broker.start(machine.world, { listen, onLogLine }))
}

function place(records: readonly MetadataRecordInput[]): Promise<void> {
  const { world } = machine
  return machine.run(
    new Promise<void>((resolve) =>
      writeBootstrap(world, snapshotRules, records, () => {
        world.promises.mark()
        resolve()
      }),
    ),
  )
}

function feature(name: string, featureLevel: number): MetadataRecordInput {
  return { type: 'FeatureLevelRecord', version: 0, name, featureLevel }
}

function config(name: string, value: string): MetadataRecordInput {
  return { type: 'ConfigRecord', version: 0, resourceType: 4, resourceName: '', name, value }
}

/** Names in the metadata log, as they stand in its bytes. */
function metadataRecordTexts(): string[] {
  const text = String.fromCharCode(...machine.peek('__cluster_metadata-0/00000000000000000000.log'))
  return text.match(/retention\.ms|metadata\.version/g) ?? []
}
