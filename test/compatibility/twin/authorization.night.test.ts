import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { startApache } from '../../../tools/twin/apache.ts'
import { compareEveryApi } from '../../../tools/twin/authorization/every-api.ts'
import { securedSettings } from '../../../tools/twin/authorization/secured.ts'
import type { RunningBroker } from '../../../tools/twin/broker.ts'
import { runCampaign } from '../../../tools/twin/campaign.ts'
import { startSamsa } from '../../../tools/twin/samsa.ts'
import { storyOf } from '../../../tools/twin/story.ts'
import { apacheKafka } from '../../support/processes/commands.ts'

const START_MS = 300_000
const SEQUENCES = 60

describe.skipIf(apacheKafka === undefined)('samsa beside Apache Kafka, with an authorizer (SAMSA_APACHE_KAFKA)', () => {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-twin-'))
  const running: RunningBroker[] = []

  beforeAll(async () => {
    running.push(await startSamsa(securedSettings))
    running.push(await startApache(apacheKafka!, folder, securedSettings))
  }, START_MS)

  afterAll(async () => {
    for (const broker of running) await broker.stop()
    rmSync(folder, { recursive: true, force: true })
  })

  it('answers random sequences under random ACLs as Apache Kafka does', async () => {
    const [samsa, apache] = running as [RunningBroker, RunningBroker]
    const options = { samsa, apache, sequences: SEQUENCES, seed: 1, lanes: 4, shrinks: true, findingsMax: 3 }
    const { findings, sequences } = await runCampaign({ ...options, hasAcls: true })
    expect(findings.map(storyOf).join('\n\n')).toBe('')
    expect(sequences).toBeGreaterThanOrEqual(SEQUENCES)
  })

  it('allows, denies and refuses every API and version as Apache Kafka does', async () => {
    const { requests, differences } = await compareEveryApi(running as [RunningBroker, RunningBroker])
    expect(differences).toEqual([])
    expect(requests).toBeGreaterThan(600)
  })
})
