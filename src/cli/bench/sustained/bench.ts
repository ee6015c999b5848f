/** `samsa bench run` and `samsa bench capacity`. Ctrl-C, SIGTERM and SIGHUP end the load, delete the topics, and leave a partial report. */

import { runSustained } from '../../../bench/sustained/run-sustained.ts'
import { secrets } from '../../../real/secrets/secrets.ts'
import { duration } from '../../../render/figures.ts'
import { printable } from '../../../render/printable.ts'
import { messageOf } from '../../../world/message-of.ts'
import { operatingFailure } from '../../command-error.ts'
import { ExitCode } from '../../exit-codes.ts'
import { prepareOutputs } from '../../outputs/prepare-outputs.ts'
import { Interruption } from '../../process/interruption.ts'
import { standardOutput } from '../../process/standard-output.ts'
import { publish } from '../../search/publish.ts'
import { defaultReportFolder } from '../options.ts'
import { sustainedChoice } from './choice.ts'
import type { SustainedFlags } from './options.ts'
import { benchPublication, OMB_FILES } from './publication.ts'
import { measuredSizing } from './sizing-notes.ts'

const LINE_EVERY_MS = 10_000

/** Runs the command and returns its exit code. `command` is the command line, for the report. */
export async function benchSustained(
  path: string | undefined,
  flags: SustainedFlags,
  command: string,
): Promise<ExitCode> {
  const choice = sustainedChoice(path, flags)
  const { shard } = flags
  const folder = flags.report ?? defaultReportFolder() + (shard === undefined ? '' : `-shard-${shard.index}`)
  const inputs = flags.payload === undefined ? [] : [flags.payload]
  const expected = { defaultReport: folder, reportParts: OMB_FILES, inputs }
  const outputs = flags.dryRun === true ? undefined : prepareOutputs(flags, expected)
  const { jobsFor, ...sized } = await measuredSizing(choice, flags.jobs)
  const notes = secrets.hideInData([...choice.notes, ...sized.notes])
  for (const note of notes) say(`note: ${note}`)
  if (outputs === undefined) {
    const settings = secrets.hideInData({ workload: choice.workload, driver: choice.driver })
    standardOutput.writeResult(`${JSON.stringify(settings, null, 2)}\n`)
    return ExitCode.ok
  }
  using interruption = new Interruption(
    `deleting ${flags.topics === undefined ? 'the topics' : 'its own groups'} and writing the report`,
    {
      signals: ['SIGINT', 'SIGTERM', 'SIGHUP'],
      repeatMs: 500,
    },
  )
  const stop = new AbortController()
  void interruption.asked.then(() => stop.abort())
  let timer: NodeJS.Timeout | undefined
  const onPhase = (label: string, ms = 0): void => {
    const endMs = Date.now() + ms
    const show = () => say(endMs > Date.now() ? `${label}, ${duration(endMs - Date.now())} left` : label)
    clearInterval(timer)
    timer = setInterval(show, LINE_EVERY_MS)
    show()
  }
  try {
    const result = await runSustained({ ...choice, notes, jobsFor, command, signal: stop.signal, onPhase }).catch(
      (error) => {
        throw operatingFailure(`the benchmark could not be run: ${messageOf(error)}`, error)
      },
    )
    clearInterval(timer)
    for (const note of result.notes.slice(notes.length)) say(`note: ${note}`)
    return await publish(benchPublication(secrets.hideInData(result), folder), flags, outputs)
  } finally {
    clearInterval(timer)
  }
}

function say(line: string): void {
  process.stderr.write(`${printable(secrets.hide(line))}\n`)
}
