/** The shards of `samsa properties`: what each adds to its JSON result, and their fold. */

import { extensionDigest } from '../../extension/load-extension.ts'
import { argumentsOf, failedOf, type PropertiesReport, titleOf } from '../../properties/report/properties-report.ts'
import { type PropertyResult, withTally } from '../../properties/runner/result.ts'
import { propertiesBuildId } from '../../properties/runner/round-pool.ts'
import { samsaCommand } from '../../real/samsa-command.ts'
import type { Shard, StoredShard } from '../../search/shard.ts'
import { buildOf, type ShardKind } from '../search/shard-kind.ts'
import { propertiesPublication } from './publication.ts'

type StoredSearch = Pick<PropertiesReport, 'choice' | 'guarantees' | 'results' | 'wallMs' | 'wasInterrupted'>

interface PropertyShard extends StoredShard {
  readonly extensionDigest?: string | undefined
  readonly properties: StoredSearch
}

export const propertyShards: ShardKind<PropertyShard> = {
  build: buildOf(propertiesBuildId),
  factsOf: ({ properties, count, extensionDigest }) => ({
    settings: { 'the options': `"${argumentsOf(properties.choice)}"`, 'the code of --extension': extensionDigest },
    isCutShort: properties.wasInterrupted,
    hasFinding: failedOf(properties).length > 0,
    commandOf: (index) => `${samsaCommand()} ${argumentsOf(properties.choice)} --shard ${index}/${count}`,
  }),
  fold(shards, { provenance }) {
    const searches = shards.map(({ properties }) => properties)
    const wallMs = searches.reduce((sum, each) => sum + each.wallMs, 0)
    const report = { ...searches[0]!, results: mergedResults(searches), wallMs, provenance, samsa: samsaCommand() }
    return { ...propertiesPublication(report), subject: titleOf(report) }
  },
}

/** The field `shard` of the JSON result. */
export function storedShard(report: PropertiesReport, shard: Shard): PropertyShard {
  const { choice, guarantees, results, wallMs, wasInterrupted } = report
  const properties = { choice, guarantees, results, wallMs, wasInterrupted }
  const digest = choice.extension && extensionDigest(choice.extension.file)
  return { kind: 'properties', build: propertyShards.build(), ...shard, extensionDigest: digest, properties }
}

function mergedResults(searches: readonly StoredSearch[]): readonly PropertyResult[] {
  const byName = new Map<string, PropertyResult>()
  for (const result of searches.flatMap(({ results }) => results)) {
    const earlier = byName.get(result.name)
    byName.set(result.name, earlier === undefined ? result : withTally(earlier, result))
  }
  return [...byName.values()]
}
