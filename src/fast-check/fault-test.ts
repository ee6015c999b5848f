/** The options of `assertUnderFaults`, and their validation. */

import type fc from 'fast-check'
import { checkFields, type FieldKinds } from '../cluster/checked-fields.ts'
import { ClusterError } from '../cluster/cluster-error.ts'
import type { FaultReport } from './fault-report.ts'
import { checkFault, checkFaultOptions, type FaultOptions } from './faults/cluster-faults.ts'
import type { Application } from './run/run-steps.ts'
import { isFault, type RecoveryStep, type RunStep, type Step } from './run/steps.ts'

/** The options of `assertUnderFaults`. */
export interface FaultTest<App, Act> extends Application<App, Act> {
  /** The actions of the application. Default: each action is its number in the run, starting at 1. */
  readonly acts?: fc.Arbitrary<Act>
  /** Which faults are injected. Default: all kinds, on the requests and topics that the application uses. */
  readonly faults?: Omit<FaultOptions, 'brokers'>
  /** Whether further actions must succeed after an action has failed because of a fault. Default true. */
  readonly mustRecover?: boolean
  /** The most steps of a random run. Default 12. */
  readonly stepsMax?: number
  /** How many random runs are made if the time allows it. Default: at least 10 and at most 100. */
  readonly numRuns?: number
  /**
   * How long the search takes, in ms. Each phase makes its minimum of runs even if that takes longer. Default: until every single
   * fault and ten random runs are done, at least 3 s. The default limit is three quarters of the test's timeout in vitest
   * and jest, and 25 s elsewhere.
   */
  readonly withinMs?: number
  /** The seed of the random steps. Default: a new one each time. */
  readonly seed?: number
  /** Runs only these steps, three times. A failure prints this line. The test fails if one of the faults never takes effect. */
  readonly steps?: readonly (Step<Act> | RecoveryStep)[]
  /** Receives what was tried when the test passes. Default: prints it. */
  readonly onReport?: (report: FaultReport) => void
}

const fields: FieldKinds<FaultTest<never, never>> = {
  cluster: 'an object',
  start: 'a function',
  act: 'a function',
  check: 'a function',
  stop: 'a function',
  eachWithinMs: 'a number',
  recoverWithinMs: 'a number',
  acts: 'an object',
  faults: 'an object',
  mustRecover: 'true or false',
  stepsMax: 'a number',
  numRuns: 'a number',
  withinMs: 'a number',
  seed: 'a number',
  steps: 'a list',
  onReport: 'a function',
}

/** @throws {ClusterError} if an option is unknown, missing or invalid */
export function checkTest<App, Act>(test: FaultTest<App, Act>): void {
  checkFields(test as unknown as FaultTest<never, never>, 'the options object of assertUnderFaults', fields)
  for (const name of ['start', 'act', 'check'] as const) {
    if (test[name] === undefined) throw new ClusterError(`assertUnderFaults needs the function ${name}`)
  }
  if (test.cluster !== undefined && 'directory' in test.cluster) {
    throw new ClusterError('each run has a cluster of its own, in memory; leave out cluster.directory')
  }
  const { stepsMax = 1, numRuns = 0 } = test
  if (!Number.isInteger(stepsMax) || stepsMax < 1) {
    throw new ClusterError(`stepsMax must be a whole number of at least 1, not ${stepsMax}`)
  }
  if (numRuns < 0) throw new ClusterError(`numRuns must not be negative, but is ${numRuns}`)
  checkFaultOptions(test.faults ?? {})
  for (const step of test.steps ?? []) checkStep(step)
}

function checkStep<Act>(step: RunStep<Act>): void {
  if (typeof step !== 'object' || step === null) {
    throw new ClusterError(`a step is an object such as { act: 1 }, not ${step}`)
  }
  if (isFault(step)) checkFault(step)
  else if ('act' in step) checkFields(step, 'a step with an action', { act: 'anything' })
  else checkFields(step, 'a step with expect', { expect: ['recovery'] })
}
