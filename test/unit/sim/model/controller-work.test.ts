import { expect, test } from 'vitest'
import { ObservedCluster } from '../../../../src/properties/fixtures/observed-cluster.ts'
import { apis } from '../../../../src/protocol/apis.ts'

test("a tenant's request is work that the controller's other duties wait for, until its response", () => {
  const cluster = new ObservedCluster({ invariants: [], security: 'sasl' })
  const call = { api: apis.deleteAcls.key, request: { filters: [] } }
  const isBusy = () => cluster.model.controllers.termAt(1)!.hasWorkFromBefore(Infinity)
  cluster.trace(1, { type: 'ControllerElected', epoch: 1 })
  cluster.trace(1, { type: 'ControllerRequestStarted', clientId: 'tenant-1', version: 3, ...call })
  expect(isBusy()).toBe(true)
  cluster.trace(1, { type: 'ControllerRequestAnswered', ...call, response: { filterResults: [] } })
  expect(isBusy()).toBe(false)
})
