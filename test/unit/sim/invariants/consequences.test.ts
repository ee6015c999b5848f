import { expect, test } from 'vitest'
import { handlersOf } from '../../../../src/broker/handlers/table.ts'
import { ObservedCluster } from '../../../../src/properties/fixtures/observed-cluster.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import { consequences } from '../../../../src/sim/invariants/consequences.ts'
import { invariants } from '../../../../src/sim/invariants/table.ts'
import type { Fact } from '../../../../src/sim/model/facts.ts'
import { CheckedConsequences, callConsequences } from '../../../../src/sim/run/checked-consequences.ts'

const byName = new Map(invariants.map((invariant) => [invariant.name, invariant]))

test('exactly the APIs that are served have an entry', () => {
  const served = [...handlersOf('broker').values(), ...handlersOf('controller').values()].map(({ api }) => api.name)
  expect(new Set(Object.keys(consequences))).toEqual(new Set(served))
})

test('every invariant that an entry names watches every cluster', () => {
  const named = Object.values(consequences).flatMap((entry) => {
    if (entry.kind === 'traffic') return entry.invariants
    const others = entry.kind === 'change' ? [entry.refusal, entry.nothingElse] : []
    return [...entry.success.map(({ invariant }) => invariant), ...others]
  })
  expect(named.filter((name) => !byName.has(name))).toEqual([])
})

test('the invariant of a later consequence listens to the fact at which it shows', () => {
  const deaf = callConsequences.filter(({ invariant, at }) => at && !byName.get(invariant)?.on[at])
  expect(deaf.map(({ name }) => name)).toEqual([])
})

test('a consequence counts once, and only after a call that has succeeded and has not only validated', () => {
  const cluster = new ObservedCluster({ invariants: [] })
  const counted: string[] = []
  const checked = new CheckedConsequences(cluster.model, (counter) => counted.push(counter))
  const atResponse = checked.of('S43 security changes take effect')!
  const later = checked.of('S42 quotas are enforced')!
  cluster.model.listen({ AlterClientQuotasResponse: atResponse })
  const call = (validateOnly: boolean, code: number) => {
    cluster.request(1, apis.alterClientQuotas, { validateOnly })({ entries: [{ errorCode: code }] })
    later({ type: 'Served' } as Fact)
  }
  call(true, errorCode.NONE)
  call(false, errorCode.INVALID_REQUEST)
  expect(counted).toEqual([])
  call(false, errorCode.NONE)
  call(false, errorCode.NONE)
  expect(counted).toEqual([
    'consequence of AlterClientQuotas: the quotas are committed',
    'consequence of AlterClientQuotas: clients are throttled by them',
  ])
})
