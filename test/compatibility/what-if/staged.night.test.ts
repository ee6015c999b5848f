/** Each finding happens on Apache Kafka with the real client, and the same incident is harmless with the remedy. */

import { afterAll, describe, expect, it } from 'vitest'
import type { WhatIfSetup } from '../../../src/index.ts'
import { apacheKafka } from '../../support/processes/commands.ts'
import { python } from './applications.ts'
import { findings, type StagedFinding } from './findings.ts'
import { LinkedCluster } from './linked-cluster.ts'
import { Scene } from './scene.ts'

let shared: LinkedCluster | undefined
afterAll(() => shared?.close())

/** The cases share a cluster for as long as they have the same brokers and settings. */
async function clusterFor(setup: WhatIfSetup): Promise<LinkedCluster> {
  if (shared !== undefined && shared.settings === setup.settings && shared.brokers.length === setup.brokers)
    return shared
  shared?.close()
  shared = new LinkedCluster(setup)
  await shared.open()
  return shared
}

async function expectHarm({ question, incident, setup, remedy }: StagedFinding, isRemedied: boolean): Promise<void> {
  const given = isRemedied ? { ...setup, ...remedy } : setup
  const scene = await Scene.open(await clusterFor(given), given, isRemedied)
  try {
    await incident.stage(scene)
    const { happened, records } = await scene.outcome()
    const seen = `${isRemedied ? 'with' : 'without'} the remedy: ${JSON.stringify(records)}`
    expect(happened[question], seen).toBe(!isRemedied)
  } catch (error) {
    process.stderr.write(scene.log)
    throw error
  } finally {
    await scene.close()
  }
}

describe.skipIf(apacheKafka === undefined)('on Apache Kafka (set SAMSA_APACHE_KAFKA)', () => {
  for (const finding of findings) {
    it(`${finding.setup.client}: ${finding.name}${finding.remedy ? ', but not with the remedy' : ''}`, async ({
      skip,
    }) => {
      skip(finding.setup.client === 'librdkafka' && python === undefined, 'set SAMSA_PYTHON')
      if (finding.remedy !== undefined) await expectHarm(finding, true)
      await expectHarm(finding, false)
    })
  }
})
