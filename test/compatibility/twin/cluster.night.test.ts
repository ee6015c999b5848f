import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { startApacheCluster } from '../../../tools/twin/apache.ts'
import { runCampaign } from '../../../tools/twin/campaign.ts'
import { startSamsaCluster } from '../../../tools/twin/samsa.ts'
import { storyOf } from '../../../tools/twin/story.ts'
import { apacheKafka } from '../../support/processes/commands.ts'

const SEQUENCES = 60
const STOP_MS = 120_000

it.skipIf(apacheKafka === undefined)(
  'three brokers and a controller respond as those of Apache Kafka do, and store the same data (SAMSA_APACHE_KAFKA)',
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'samsa-twin-'))
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
    const apache = await startApacheCluster(apacheKafka!, folder)
    onTestFinished(apache.stop, STOP_MS)
    const samsa = await startSamsaCluster()
    onTestFinished(samsa.stop, STOP_MS)
    const options = { samsa, apache, sequences: SEQUENCES, seed: 1, lanes: 4, shrinks: false, findingsMax: 3 }
    const { findings, sequences } = await runCampaign(options)
    expect(findings.map(storyOf).join('\n\n')).toBe('')
    expect(sequences).toBeGreaterThanOrEqual(SEQUENCES)
  },
  900_000,
)
