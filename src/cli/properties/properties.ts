/** `samsa properties`: checks the selected properties or one shard of them, and writes the report. */

import { FAILURE_FILES } from '../../campaign/report/campaign-files.ts'
import type { Description } from '../../properties/harness/property.ts'
import type { SearchChoice } from '../../properties/report/properties-report.ts'
import { shardsMax } from '../../properties/runner/search.ts'
import { printable } from '../../render/printable.ts'
import type { Shard } from '../../search/shard.ts'
import type { Provenance } from '../../sim/report/chaos-report.ts'
import { wrongUsage } from '../command-error.ts'
import { ExitCode } from '../exit-codes.ts'
import { type ExtensionOptions, extensionIn, ownMutants } from '../extension-option.ts'
import { knownMutant, printPlanted } from '../known-mutant.ts'
import { prepareOutputs } from '../outputs/prepare-outputs.ts'
import { print } from '../process/standard-output.ts'
import { checkLedgerOptions, type LedgerOptions } from '../search/ledger-options.ts'
import type { OutputOptions } from '../search/options.ts'
import { publish } from '../search/publish.ts'
import { defaultFolder, propertiesPublication } from './publication.ts'
import { runSearch } from './run-search.ts'
import { availableProperties, leftOutOf, selectedFor, selectedProperties } from './selected-properties.ts'
import { storedShard } from './shards.ts'

export interface PropertiesOptions extends OutputOptions, ExtensionOptions, LedgerOptions {
  /** In seconds. */
  readonly time?: number
  readonly rounds?: number
  readonly seed: number
  readonly isSeedGiven?: boolean
  readonly mutant?: string
  readonly shrink: boolean
  readonly list?: boolean
  readonly jobs: number
  readonly shard?: Shard
}

/** Runs the command and returns its exit code. */
export async function properties(
  selection: readonly string[],
  options: PropertiesOptions,
  provenance: Provenance,
): Promise<ExitCode> {
  const own = extensionIn(options)
  const isAlone = options.onlyExtension === true
  const selected = selectedFor(options.mutant, own, selectedProperties(selection, availableProperties(own, isAlone)))
  if (options.list) return list(selected, options)
  checkLedgerOptions(options)
  const { seed, isSeedGiven = false, rounds, time, shard, jobs, shrink, state, keepGoing: keepsGoing } = options
  const mutant = options.mutant === undefined ? undefined : knownMutant(options.mutant, ownMutants(options))
  const timeMs = time === undefined ? undefined : time * 1000
  const extension = own && { file: own.file, isAlone, ...(mutant?.isDesign && { isOfDesign: true }) }
  const choice: SearchChoice = {
    selection,
    seed,
    rounds,
    timeMs,
    mutant: mutant?.name ?? null,
    extension,
    keepsGoing,
    state,
  }
  const leftOut = own === undefined ? [] : leftOutOf(own, selected, choice.mutant)
  if (shard !== undefined && rounds !== undefined && shard.count > shardsMax(selected.length, rounds))
    throw wrongUsage(`these rounds cannot be split into ${shard.count} shards; give more rounds or fewer shards`)
  const defaultReport = defaultFolder({ choice, shard })
  const outputs = prepareOutputs(options, { defaultReport, reportParts: FAILURE_FILES })
  printPlanted(choice.mutant, ownMutants(options))
  if (leftOut.length > 0) print(printable(`Not selected from ${own?.file}: ${leftOut.join(', ')}.`))
  const report = await runSearch({
    choice,
    properties: selected,
    shard,
    jobs,
    shrinks: shrink,
    isSeedGiven,
    provenance,
  })
  return await publish(
    { ...propertiesPublication(report), shard: shard && storedShard(report, shard) },
    options,
    outputs,
  )
}

function list(selected: readonly Description[], { json, junit, report }: OutputOptions): ExitCode {
  if ((json ?? junit ?? report) !== undefined)
    throw wrongUsage('--list runs nothing, so it has no result for --json, --junit or --report; leave one of them out')
  for (const { name, guarantees, parts, statement } of selected)
    print(`${name} (${[...guarantees, ...parts].join(', ')})\n  ${printable(statement)}`)
  return ExitCode.ok
}
