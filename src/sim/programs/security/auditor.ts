/**
 * One audit: a user with fixed ACLs sends every probe that concerns its permissions, about the workload's own resources. It checks
 * nothing itself. The model does not see the requests of tenants, so any effect of a forbidden one violates an invariant.
 */

import { outcomeOf } from '../../../protocol/response-outcome.ts'
import { Dice } from '../../../workloads/inspector/dice.ts'
import { BROKER_PORT, CONTROLLER_PORT } from '../../devices/ports.ts'
import { UNKNOWN_ID, UNKNOWN_PARTITION } from '../../faults/stranger/invalid-request.ts'
import { denialsIn } from '../../invariants/security/authorization.ts'
import { neededPermissions } from '../../invariants/security/needed-permissions.ts'
import type { Permission } from '../../model/security/permissions.ts'
import type { Plan } from '../../plan/plan.ts'
import { type AuditStep, auditorOf, credentialsOf, OPEN_RESOURCE } from '../../plan/security.ts'
import { hostNameOf, isCluster, nodesIn } from '../../plan/topology.ts'
import type { Machine, ObservedModel } from '../program.ts'
import type { Probe } from './probe.ts'
import { harmlessWith, probes } from './probes.ts'
import { RawConnection, type RawRequest } from './raw-connection.ts'
import { absentTarget } from './tenant.ts'

/** An audit ends after this time, so that faults do not make it prolong the run. */
const AUDIT_US = 4_000_000
const WAIT_MS = 1000
const RETRY_MS = 250
/** These need only a permission on the cluster, but a coordinator responds only when its earlier writes are committed. */
const OF_COORDINATORS = /ShareGroupState|AddPartitionsToTxn/

interface Attempt {
  readonly name: string
  readonly kind: Probe['kind']
  readonly request: RawRequest
  /** Whether the broker needs no controller and no coordinator for it. */
  readonly isPrompt: boolean
}

interface Surroundings {
  readonly model: ObservedModel
  nowUs(): number
}

export async function audit(
  machine: Machine,
  plan: Plan,
  step: AuditStep,
  { model, nowUs }: Surroundings,
): Promise<void> {
  const { clock } = machine.world
  const endUs = clock.monotonicUs() + AUDIT_US
  const attempts = attemptsOf(machine, plan, step, model)
  const sendAll = async (role: 'broker' | 'controller', port: number): Promise<void> => {
    const nodes = nodesIn(plan, role)
    const left = attempts.filter(({ kind }) => (kind === 'of-nodes') === (role === 'controller'))
    const goesOn = () => left.length > 0 && clock.monotonicUs() < endUs
    for (let turn = Math.max(0, nodes.indexOf(step.broker)); goesOn(); turn++) {
      const node = nodes[turn % nodes.length]!
      await RawConnection.use(machine, { host: hostNameOf(plan, node), port }, async (connection) => {
        let isOpen = await connection.logIn(credentialsOf(auditorOf(step), 'OAUTHBEARER'))
        while (isOpen && goesOn()) {
          const { name, request, isPrompt } = left.shift()!
          const sinceUs = nowUs()
          const response = await connection.request(request, WAIT_MS)
          const wait = {
            tenant: step.tenant,
            sinceUs,
            throttleMs: 0,
            overdueMs: Math.floor((nowUs() - sinceUs) / 1000),
          }
          if (isPrompt && response === undefined) model.apply({ type: 'TenantWaited', node, ...wait })
          const outcome = denialsIn(response).length > 0 ? 'denied' : outcomeOf(response)
          machine.log(`sends ${name} v${request.version} as ${auditorOf(step)}: ${outcome}`)
          isOpen = response !== undefined
        }
      })
      if (goesOn()) await machine.sleep(RETRY_MS)
    }
  }
  await Promise.all([sendAll('broker', BROKER_PORT), isCluster(plan) && sendAll('controller', CONTROLLER_PORT)])
}

/** The forbidden changes come last, so that a wrong decision usually shows before its damage does. */
function attemptsOf(
  machine: Machine,
  plan: Plan,
  step: AuditStep,
  { metadata, topicNames }: ObservedModel,
): readonly Attempt[] {
  const { Topic: topic, Group: groupId, TransactionalId: transactionalId } = step.resources
  const dice = new Dice(step.variant)
  const idOf = (wanted: string | null) => [...metadata.topics].find(([, name]) => name === wanted)?.[0]
  const topicId = idOf(topic) ?? UNKNOWN_ID
  const real = { ...absentTarget(machine, topic), topicId, groupId, transactionalId, others: [OPEN_RESOURCE] }
  const names = { topic: `${topic}-absent`, groupId: `${groupId}-absent`, transactionalId: `${transactionalId}-absent` }
  const absent = { ...real, ...names, partition: UNKNOWN_PARTITION }
  const isListed = ({ type, operation }: Permission) => step.permissions.includes(`${type}:${operation}`)
  const harmless: Attempt[] = []
  const forbidden: Attempt[] = []
  for (const [name, { api, kind, versions, request }] of Object.entries(probes)) {
    if (name === 'DeleteTopicsByNameAndById' && (topicId === UNKNOWN_ID || mayAcceptOneEntry(plan, step))) continue
    const version = dice.oneIn(3) ? versions.max : versions.min + dice.below(versions.max - versions.min + 1)
    const { needs, shows, isForwarded } = neededPermissions.get(api)!
    const change = request({ ...real, isForbidden: true }, version)
    const needsIf = (has: boolean) =>
      needs?.(change.body as never, { version, has: () => has, topicNames, createsTopics: true }) ?? []
    const concerned = [...needsIf(false), ...needsIf(true)].flat()
    const needsOthers = isForwarded || kind === 'of-nodes' || OF_COORDINATORS.test(api.name)
    const isPrompt = !needsOthers && concerned.every(({ type }) => type === 'Topic' || type === 'Cluster')
    const add = (list: Attempt[], sent: RawRequest) =>
      list.splice(dice.below(list.length + 1), 0, { name, kind, request: sent, isPrompt })
    const isList = shows !== undefined && (concerned.length === 0 || dice.oneIn(2))
    if (!isList && !concerned.some(isListed)) continue
    const isDenied = step.permissionType === 'Deny' && needsIf(false).some((need) => need.every(isListed))
    if (isDenied && kind !== 'reads') {
      add(forbidden, change)
      if (!isForwarded && !dice.oneIn(3)) continue
    }
    if (!(name in harmlessWith) || idOf(harmlessWith[name]!))
      add(harmless, request(kind === 'reads' ? real : absent, version))
  }
  // An acknowledgement reaches its topics only in the session that a fetch has opened.
  const isLate = ({ name }: Attempt) => Number(name === 'ShareAcknowledgeById')
  return [...harmless.sort((one, other) => isLate(one) - isLate(other)), ...forbidden]
}

/** A deletion by name and by id would take effect if the topic got a new id meanwhile, or if only the name were denied. */
function mayAcceptOneEntry({ operations }: Plan, { permissionType, permissions }: AuditStep): boolean {
  const isHidden = permissionType === 'Deny' && permissions.includes('Topic:Describe')
  return isHidden || operations.some(({ kind }) => kind === 'delete-topic')
}
