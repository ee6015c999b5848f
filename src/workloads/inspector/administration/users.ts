/** Changes and describes the quotas and SCRAM credentials of users and client ids that no client has. */

import { apis } from '../../../protocol/apis.ts'
import type { Dice } from '../dice.ts'
import type { Inspection } from '../inspection.ts'

const names = ['scratch-a', 'scratch-b']
const user = (entityName: string | null) => ({ entityType: 'user', entityName })
const clientId = (entityName: string | null) => ({ entityType: 'client-id', entityName })
const entities = [
  [user('scratch-a')],
  [clientId('scratch-a')],
  [clientId('scratch-b'), user('scratch-a')],
  [user('scratch-b'), clientId(null)],
]
const quotaKeys = ['producer_byte_rate', 'consumer_byte_rate', 'request_percentage']

export async function administerQuotas(at: Inspection): Promise<void> {
  const { dice } = at
  for (const isFirst of [true, false]) {
    const entries = entities.map((entity) => ({
      entity,
      ops: quotaKeys
        .filter(() => !dice.oneIn(3))
        .map((key) => ({ key, value: dice.mostly(1000 + dice.below(2), [0], 12), remove: !isFirst && !dice.oneIn(3) })),
    }))
    await at.send(apis.alterClientQuotas, () => ({ entries, validateOnly: !isFirst && dice.oneIn(3) }))
    for (const strict of [true, false])
      await at.send(apis.describeClientQuotas, () => ({ components: quotaFilter(dice), strict }))
  }
}

/** The types of a match are 0 for a name, 1 for the default and 2 for any. One filter in four is invalid. */
function quotaFilter(dice: Dice) {
  const components = dice.pick([['user'], ['client-id'], ['client-id', 'user']]).map((entityType) => {
    const matchType = dice.pick([0, 0, 1, 2, 2])
    return { entityType, matchType, match: matchType === 0 ? dice.pick(names) : null }
  })
  const flaws = [
    {},
    { entityType: '' },
    { entityType: 'team' },
    { entityType: 'ip' },
    { matchType: 3 },
    { match: null },
  ]
  const flawed = { entityType: 'user', matchType: 0, match: 'scratch-a', ...dice.pick(flaws) }
  return dice.oneIn(4) ? [flawed, ...components] : components
}

export async function administerCredentials(at: Inspection): Promise<void> {
  const { dice } = at
  const upsertion = (name: string, mechanism = 1 + dice.below(2)) => ({
    name,
    mechanism,
    iterations: dice.pick([4096, 5000, 16_384]),
    salt: Uint8Array.of(dice.below(256), dice.below(256)),
    saltedPassword: new Uint8Array(32 * mechanism).fill(dice.below(256)),
  })
  const created = names.map((name) => upsertion(name))
  const { name, mechanism } = created[0]!
  const changes = [
    { deletions: [], upsertions: created },
    { deletions: [{ name, mechanism: dice.mostly(mechanism, [3 - mechanism]) }], upsertions: [upsertion(names[1]!)] },
  ]
  for (const change of changes) {
    await at.send(apis.alterUserScramCredentials, () => change)
    const users = dice.oneIn(3) ? null : dice.several(3, () => ({ name: dice.pick([...names, 'nobody']) }))
    await at.send(apis.describeUserScramCredentials, () => ({ users }))
  }
}
