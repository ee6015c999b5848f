import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { startApache } from '../../../tools/twin/apache.ts'
import type { RunningBroker } from '../../../tools/twin/broker.ts'
import { runCampaign } from '../../../tools/twin/campaign.ts'
import { compareMembers } from '../../../tools/twin/members/compare-members.ts'
import { compareMixedMembers } from '../../../tools/twin/members/compare-mixed-members.ts'
import { compareNewConsumers } from '../../../tools/twin/members/compare-new-consumers.ts'
import { comparePatterns } from '../../../tools/twin/members/compare-patterns.ts'
import { startSamsa } from '../../../tools/twin/samsa.ts'
import { serveGroups } from '../../../tools/twin/serve-groups.ts'
import { storyOf } from '../../../tools/twin/story.ts'
import { amount } from '../../support/amount.ts'
import { apacheKafka } from '../../support/processes/commands.ts'

/** Apache Kafka's start, twice: it formats its directory in a process of its own. */
const START_MS = 300_000
const SEQUENCES = amount(80, 40)
const GROUPS = amount(12, 6)
/** The same in every run: `npm run test:long twin` draws others. */
const SEED = 1

describe.skipIf(apacheKafka === undefined)('samsa beside Apache Kafka (SAMSA_APACHE_KAFKA)', () => {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-twin-'))
  const running: RunningBroker[] = []

  beforeAll(async () => {
    running.push(await startApache(apacheKafka!, folder), await startSamsa())
  }, START_MS)

  afterAll(async () => {
    for (const broker of running) await broker.stop()
    rmSync(folder, { recursive: true, force: true })
  })

  it('answers random sequences of requests as Apache Kafka does, and stores the same data', async () => {
    const [apache, samsa] = running as [RunningBroker, RunningBroker]
    const options = { samsa, apache, sequences: SEQUENCES, seed: SEED, lanes: 4, shrinks: true, findingsMax: 3 }
    const { findings, sequences } = await runCampaign(options)
    expect(findings.map(storyOf).join('\n\n')).toBe('')
    expect(sequences).toBeGreaterThanOrEqual(SEQUENCES)
  })

  let patterns: ReturnType<typeof comparePatterns> | undefined

  it('lets members of groups join, leave and take over as Apache Kafka does', async () => {
    const [apache, samsa] = running as [RunningBroker, RunningBroker]
    await Promise.all([samsa, apache].map(serveGroups))
    // It waits nearly all the time, and has groups and topics of its own.
    patterns = comparePatterns({ samsa, apache })
    patterns.catch(() => undefined)
    expect((await compareMembers({ samsa, apache, sequences: GROUPS, seed: SEED })).join('\n\n')).toBe('')
  })

  it('changes the protocol of a group with members as Apache Kafka does', async () => {
    const [apache, samsa] = running as [RunningBroker, RunningBroker]
    await Promise.all([samsa, apache].map(serveGroups))
    expect((await compareMixedMembers({ samsa, apache, sequences: GROUPS, seed: SEED })).join('\n\n')).toBe('')
  })

  it('assigns partitions to members of the new protocol as Apache Kafka does', async () => {
    const [apache, samsa] = running as [RunningBroker, RunningBroker]
    await Promise.all([samsa, apache].map(serveGroups))
    expect((await compareNewConsumers({ samsa, apache, sequences: GROUPS, seed: SEED })).join('\n\n')).toBe('')
  })

  it('finds the topics that members subscribe to by pattern as Apache Kafka does', async () => {
    expect((await patterns!).join('\n\n')).toBe('')
  })
})
