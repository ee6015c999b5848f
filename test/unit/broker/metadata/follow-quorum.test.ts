import { describe, expect, it } from 'vitest'
import { followQuorum } from '../../../../src/broker/metadata/follow-quorum.ts'
import { MetadataImage } from '../../../../src/broker/metadata/image.ts'
import { MetadataError } from '../../../../src/broker/metadata/metadata-error.ts'
import { type MetadataRules, metadataRules } from '../../../../src/broker/metadata/rules.ts'
import { Observer } from '../../../../src/broker/observe/observer.ts'
import {
  decoded,
  partitionRecord,
  topicIdOf,
  topicRecord,
} from '../../../../src/properties/fixtures/metadata-records.ts'
import { ScriptedQuorum } from '../../../../src/properties/fixtures/scripted-quorum.ts'
import { SimulatedMachine } from '../../../../src/properties/fixtures/simulated-machine.ts'

function following(rules: MetadataRules = metadataRules) {
  const machine = new SimulatedMachine()
  const { world } = machine
  const lines: string[] = []
  const observer = new Observer(world.trace, (level, message) => lines.push(`${level}: ${message}`))
  const image = new MetadataImage()
  const quorum = new ScriptedQuorum()
  followQuorum(image, quorum, { world, observer, rules })
  quorum.elect()
  const commit = (...records: Parameters<ScriptedQuorum['replicate']>[0]): void => {
    quorum.replicate(records)
    quorum.commit()
  }
  return { machine, image, lines, commit }
}

describe('an image that follows a quorum', () => {
  it('reports each step with its offset and hash', () => {
    const { machine, image, commit } = following()
    commit(topicRecord('orders', topicIdOf(1)), partitionRecord(topicIdOf(1), 0))
    const { endOffset, hash } = image
    expect(image.topic('orders')).toBeDefined()
    expect(machine.events.at(-1)).toEqual({ type: 'ImageApplied', endOffset, hash })
  })

  it('halts the node on a record that contradicts the log', () => {
    const { machine, lines, commit } = following()
    commit(partitionRecord(topicIdOf(1), 0))
    expect(machine.halts).toEqual([expect.any(MetadataError)])
    expect(lines).toEqual([expect.stringMatching(/^error: the metadata records .* cannot be applied: /)])
  })

  it('halts the node before it applies any of a batch that finalizes an unsupported feature level', () => {
    const { machine, image, lines, commit } = following()
    const level = { type: 'FeatureLevelRecord' as const, version: 0, name: 'metadata.version', featureLevel: 34 }
    commit(topicRecord('orders', topicIdOf(1)), decoded(level))
    expect(machine.halts).toEqual([expect.any(MetadataError)])
    expect(lines[0]).toMatch(/metadata\.version is set to level 34, and levels 25 to 33 are supported/)
    expect([image.endOffset, image.topic('orders')]).toEqual([0, undefined])
  })

  it('applies nothing more once it has halted its node', () => {
    const { machine, image, commit } = following()
    commit(partitionRecord(topicIdOf(1), 0))
    commit(topicRecord('orders', topicIdOf(1)))
    expect([machine.halts.length, image.endOffset, image.topic('orders')]).toEqual([1, 0, undefined])
  })

  it('continues with a partial state if the rule to halt is disabled', () => {
    const { machine, image, commit } = following({ ...metadataRules, afterFailedApply: 'go-on' })
    commit(topicRecord('orders', topicIdOf(1)), partitionRecord(topicIdOf(2), 0))
    commit(topicRecord('bills', topicIdOf(3)), partitionRecord(topicIdOf(3), 0))
    expect(machine.halts).toEqual([])
    expect([...image.topics()].map(({ name }) => name)).toEqual(['orders', 'bills'])
  })
})
