/** The administrator and the tenants of a secured plan, as a program beside the workload. */

import { BROKER_PORT } from '../../devices/ports.ts'
import { GREEDY_TENANT, TENANTS } from '../../facts/tenants.ts'
import { ADMINISTRATOR, TENANT_RESOURCES } from '../../plan/security.ts'
import { hostNameOf } from '../../plan/topology.ts'
import type { Machine, ObservedModel, Program, ProgramContext, ProgramProcess } from '../program.ts'
import { administer } from './administrator.ts'
import { audit } from './auditor.ts'
import { burst } from './burst.ts'
import { limitBurst } from './burst-limits.ts'
import { matchPattern } from './matcher.ts'
import { RawConnection } from './raw-connection.ts'
import { survey } from './surveyor.ts'
import { visit } from './tenant.ts'

export const securityProgram: Program = {
  name: 'security',
  slot: 10,
  start(context) {
    const { plan, nowUs } = context
    const steps = plan.security?.steps ?? []
    const changes = steps.flatMap((step) =>
      'tenant' in step || step.kind === 'match-pattern' || step.kind === 'burst' ? [] : step,
    )
    const matches = steps.filter(({ kind }) => kind === 'match-pattern')
    const bursts = steps.filter((step) => step.kind === 'burst')
    let model: ObservedModel
    const tenants = TENANTS.map(
      (name): ProgramProcess => ({ name, restart: 'never', main: (machine) => runTenant(machine, context, model) }),
    )
    const greed = async (machine: Machine): Promise<void> => {
      await Promise.all(bursts.map((step) => burst(machine, plan, step, { model, nowUs })))
    }
    if (bursts.length > 0) tenants.push({ name: GREEDY_TENANT, restart: 'never', main: greed })
    const main = async (machine: Machine): Promise<void> => {
      await Promise.all([
        administer(machine, plan, changes),
        ...matches.map((step) => matchPattern(machine, plan, step)),
        ...bursts.map((step) => limitBurst(machine, plan, step)),
      ])
    }
    return {
      // A plan without any process to wait for runs until its faults are due.
      processes: steps.length === 0 ? [] : [{ name: ADMINISTRATOR, restart: 'never', main }, ...tenants],
      observe: (observed) => {
        model = observed
      },
    }
  },
}

/** The visits, audits and surveys of one tenant may overlap. */
async function runTenant(machine: Machine, { plan, nowUs }: ProgramContext, model: ObservedModel): Promise<void> {
  const readable = plan.topics[0]?.name ?? TENANT_RESOURCES[0]!
  const visits = plan.security?.steps.filter((step) => 'tenant' in step) ?? []
  const own = visits.filter(({ tenant }) => tenant === machine.name)
  await Promise.all(
    own.map(async (step) => {
      await machine.sleepUntil(step.atMs)
      if (step.kind === 'audit') return audit(machine, plan, step, { model, nowUs })
      if (step.kind === 'survey') return survey(machine, plan, step)
      const at = { type: 'TenantWaited', node: step.broker, tenant: step.tenant } as const
      await RawConnection.use(machine, { host: hostNameOf(plan, step.broker), port: BROKER_PORT }, (connection) =>
        visit(step, { machine, connection, readable, nowUs, stillWaits: (wait) => model.apply({ ...at, ...wait }) }),
      )
    }),
  )
}
