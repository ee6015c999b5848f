/**
 * Sends random request sequences to samsa and Apache Kafka and compares the responses.
 *
 * Prints what was covered and which accepted differences occurred. Any other difference fails the test and is printed
 * as the shortest sequence that shows it. `--members N` adds N sequences of members that join and leave a group, for
 * each protocol and for both in one group. With `--acls` both brokers have an authorizer, a user sends most requests under
 * drawn ACLs, and at the end every API is tried allowed, denied and not authenticated.
 *
 * Needs SAMSA_APACHE_KAFKA. 20 000 sequences take an hour or more on two cores.
 */

/// <reference path="../../src/cli/cli-progress.d.ts" />

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { SingleBar } from 'cli-progress'
import { Option } from 'commander'
import { integerIn } from '../../src/cli/option-values.ts'
import { apis } from '../../src/protocol/apis.ts'
import { counted, duration, grouped } from '../../src/render/figures.ts'
import { count, print, program, requireApache, seed } from '../runner/program.ts'
import { startApache, startApacheCluster } from './apache.ts'
import { compareEveryApi } from './authorization/every-api.ts'
import { securedSettings } from './authorization/secured.ts'
import { type CampaignReport, runCampaign } from './campaign.ts'
import { runMembersCampaign } from './members/campaign.ts'
import { acceptedTable, coverageTable } from './report.ts'
import type { ApiName } from './request.ts'
import { startSamsa, startSamsaCluster } from './samsa.ts'
import { storyOf } from './story.ts'

interface Options {
  readonly sequences: number
  readonly seed: number
  readonly lanes: number
  readonly shrink: boolean
  readonly members: number
  readonly transactions?: true
  readonly acls?: true
  readonly cluster?: true
  readonly only?: readonly ApiName[]
}

const asked = program('twin', 'Sends random request sequences to samsa and Apache Kafka and compares the responses.')
  .option('--sequences <n>', 'number of sequences', count, 20_000)
  .option('--seed <seed>', 'seed of the random generator', seed, 1)
  .option('--lanes <n>', 'number of concurrent sequences', integerIn(1, 64), 6)
  .option('--no-shrink', 'print differences as they were drawn, which is much faster')
  // Their topics are not deleted, and each partition holds files open.
  .option('--members <n>', 'number of group membership sequences, for each of three kinds', integerIn(0, 500), 0)
  .addOption(new Option('--only <api...>', 'send only these APIs, outside transactions').choices(Object.keys(apis)))
  .addOption(new Option('--transactions', 'send only sequences about transactions').conflicts('only'))
  .option('--acls', 'give both brokers an authorizer, and draw ACLs')
  .addOption(new Option('--cluster', 'compare three brokers and a separate controller').conflicts(['acls', 'members']))
  .parse()
  .opts<Options>()
const LINE_EVERY_MS = 10_000
const FINDINGS_MAX = 20

const apacheKafka = requireApache()
const folder = mkdtempSync(join(tmpdir(), 'samsa-twin-'))
const more = asked.acls && securedSettings
const apache = await (asked.cluster ? startApacheCluster(apacheKafka, folder) : startApache(apacheKafka, folder, more))
const samsa = await (asked.cluster ? startSamsaCluster() : startSamsa(more))
const end = async (): Promise<void> => {
  await samsa.stop()
  await apache.stop()
  if (process.exitCode === 1) print(`Apache Kafka's logs are kept in ${folder}`)
  else rmSync(folder, { recursive: true, force: true })
}
for (const signal of ['SIGTERM', 'SIGINT'] as const)
  process.once(signal, () => void end().then(() => process.exit(130)))
try {
  const startedMs = performance.now()
  const report = await campaign(asked.sequences)
  tell(report, performance.now() - startedMs)
  const ofMembers = asked.members === 0 ? 0 : await members(asked.members)
  const ofApis = asked.acls ? await everyApi() : 0
  process.exitCode = report.findings.length + ofMembers + ofApis === 0 ? 0 : 1
} finally {
  await end()
}

async function campaign(sequences: number): Promise<CampaignReport> {
  const progress = process.stderr.isTTY ? bar(sequences) : lines(sequences)
  try {
    return await runCampaign({
      samsa,
      apache,
      sequences,
      seed: asked.seed,
      lanes: asked.lanes,
      shrinks: asked.shrink,
      ...(asked.only !== undefined && { only: asked.only }),
      ...(asked.transactions && { only: 'transactions' as const }),
      hasAcls: asked.acls === true,
      findingsMax: FINDINGS_MAX,
      onProgress: progress.update,
      onFinding: (finding) => print(`\n${storyOf(finding)}\n`),
    })
  } finally {
    progress.stop()
  }
}

/** Prints the differences and returns their number. */
async function members(sequences: number): Promise<number> {
  const stories = await runMembersCampaign({ samsa, apache, sequences, seed: asked.seed }, asked.lanes)
  for (const story of stories) print(`\n${story}`)
  print(
    `\n${grouped(sequences)} sequences of members of each of three kinds: ${counted(stories.length, 'difference')}.`,
  )
  return stories.length
}

/** Prints the differences and returns their number. */
async function everyApi(): Promise<number> {
  const { requests, differences } = await compareEveryApi([samsa, apache])
  for (const line of differences) print(line)
  print(
    `\n${grouped(requests)} requests of every API, version and sender: ${counted(differences.length, 'difference')}.`,
  )
  return differences.length
}

function bar(sequences: number) {
  const format = '{bar} {value}/{total} sequences  {eta_formatted}  {findings}'
  const shown = new SingleBar({ format, barsize: 30, hideCursor: true, clearOnComplete: true, fps: 8 })
  shown.start(sequences, 0, { findings: '' })
  const update = (done: number, findings: number): void => shown.update(done, { findings: `${findings} differences` })
  return { update, stop: () => shown.stop() }
}

function lines(sequences: number) {
  const startedMs = performance.now()
  let lastMs = startedMs
  const update = (done: number, findings: number): void => {
    const nowMs = performance.now()
    if (nowMs - lastMs < LINE_EVERY_MS) return
    lastMs = nowMs
    const perSecond = (done * 1000) / (nowMs - startedMs)
    const line = `${grouped(done)} of ${grouped(sequences)} sequences, ${perSecond.toFixed(1)}/s, ${findings} differences`
    process.stderr.write(`${duration(nowMs - startedMs)}: ${line}\n`)
  }
  return { update, stop: () => undefined }
}

function tell(report: CampaignReport, elapsedMs: number): void {
  const { sequences, requests, findings } = report
  print(`\nWhat Apache Kafka answered, by API\n${coverageTable(report)}`)
  print(`\nAccepted differences, and how often they occurred\n${acceptedTable(report)}`)
  const perSecond = ((sequences * 1000) / elapsedMs).toFixed(1)
  print(
    `\n${grouped(sequences)} sequences with ${grouped(requests)} requests in ${duration(elapsedMs)}, ${perSecond}/s; seed ${asked.seed}`,
  )
  print(findings.length === 0 ? 'No other difference.' : `${findings.length} other differences.`)
  for (const { count, kind } of findings) print(`  ${count} times: ${kind}`)
}
