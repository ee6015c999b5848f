/** Other people's PostgreSQL clients run unmodified in the simulator, and create their tables in their own way. */

import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { amount } from '../support/amount.ts'
import { INSTALL } from '../support/processes/npm-clients.ts'
import { campaign, withoutPostgres } from '../support/processes/postgres.ts'
import { newerNode, simulations } from './sample-services.ts'

const folder = join(simulations, 'postgres')
const prisma = join(simulations, '../node_modules/prisma/build/index.js')

test.for(['pg', 'postgres-js', 'typeorm', 'drizzle', 'sequelize', 'knex', 'prisma'])(
  'a service on %s passes, and runs the same way twice',
  async (CLIENT, { skip }) => {
    skip(...withoutPostgres)
    skip(!existsSync(prisma) || newerNode === undefined, `needs Node 22 (or SAMSA_NODE_22), and ${INSTALL}`)
    if (CLIENT === 'prisma') {
      // Prisma would otherwise look for updates, and download a program that `generate` does not use.
      const env = { ...process.env, CHECKPOINT_DISABLE: '1', PRISMA_SCHEMA_ENGINE_BINARY: process.execPath }
      execFileSync(newerNode!, [prisma, 'generate', '--no-hints'], { cwd: folder, env })
    }
    const { code, output, result } = await campaign(
      join(folder, 'clients.sim.mjs'),
      ['--from=2', `--seeds=${amount(3, 1)}`, '--twice'],
      { CLIENT },
      newerNode,
    )
    expect(code, output).toBe(0)
    expect(output).toContain('app calls db COMMIT')
    expect(result.application.warnings).toEqual([])
  },
)
