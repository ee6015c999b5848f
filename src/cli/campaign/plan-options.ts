/** The options of `samsa chaos` and `samsa replay` that determine which plan a seed generates. */

import type { PlanChoice } from '../../campaign/simulator.ts'
import { asTyped } from '../../real/shell.ts'
import { mutantNames } from '../../sim/mutants/combined.ts'
import type { Topology } from '../../sim/plan/topology.ts'
import { serviceKinds } from '../../sim/programs/table.ts'
import { brokersNeededBy } from '../../sim/swarm/given/overrides.ts'
import { workloads } from '../../workloads/table.ts'
import { wrongUsage } from '../command-error.ts'
import { type ExtensionOptions, plannedExtension } from '../extension-option.ts'
import type { FindingOptions } from '../service/options.ts'
import { type GivenOptions, givenChoicesIn } from './given-options.ts'

/** With `controllers`, `brokers`, `workload` or `with`, all plans are clusters. */
export interface PlanOptions extends Pick<FindingOptions, 'only' | 'accepted'>, ExtensionOptions, GivenOptions {
  /** A mutant gets the plans of the correct broker, instead of those in which it shows soonest. */
  readonly defaultPlans?: boolean
  /** `+` joins the names of several. */
  readonly mutant?: string
  readonly controllers?: number
  readonly brokers?: number
  /** Names, separated by commas. */
  readonly workload?: string
  /** Names of services, separated by commas. */
  readonly with?: string
  /** The file of a user's simulation. It excludes the other options. */
  readonly app?: string
}

/**
 * Applies the options to `base`. Returns undefined if the topology is unconstrained. @throws {CommandError} on unknown
 * names
 */
export function topologyOf(options: PlanOptions, base?: Topology): PlanChoice | undefined {
  const drawn = brokerPlansOf(options, base)
  const given = givenChoicesIn(options)
  const needed = brokersNeededBy(given?.settings)
  if (needed > 1 && (options.brokers ?? needed) < needed) {
    throw wrongUsage(`the settings ask for ${needed} replicas; give --brokers ${needed} or more, or omit it`)
  }
  const plans = given === undefined ? drawn : { given, plans: drawn }
  const extension = plannedExtension(options)
  return extension === undefined ? plans : { extension, plans }
}

/** The same without the extension, the settings and the faults. */
export function brokerPlansOf(options: PlanOptions, base?: Topology): Topology | 'default' | undefined {
  const { controllers, brokers, workload, with: services } = options
  if (options.defaultPlans === true) {
    if ((controllers ?? brokers ?? workload ?? services) === undefined) return 'default'
    throw wrongUsage('--default-plans cannot be combined with --controllers, --brokers, --workload or --with; omit one')
  }
  const topology: Topology = {
    ...base,
    ...(controllers === undefined ? {} : { controllers }),
    ...(brokers === undefined ? {} : { brokers }),
    ...(workload === undefined ? {} : { workloads: namesIn('--workload', workload, workloads) }),
    ...(services === undefined ? {} : { services: namesIn('--with', services, serviceKinds) }),
  }
  if (topology.workloads !== undefined && topology.services !== undefined) {
    throw wrongUsage(
      '--with and --workload cannot be combined, because services have their own clients; omit --workload',
    )
  }
  if (brokers === 0 && (topology.workloads ?? topology.services) !== undefined) {
    throw wrongUsage('clients need a broker; give --brokers 1 or more, or omit it')
  }
  if (Object.keys(topology).length > 0) return topology
  // Several mutants have no kind of cluster in which all of them show soonest.
  return new Set(mutantNames(options.mutant ?? null)).size > 1 ? 'default' : undefined
}

/** The command-line options that make a seed generate the same plan again, each with a leading space. */
export function seedOptions(topology: PlanChoice = {}): string {
  if (topology === 'default') return ' --default-plans'
  if ('application' in topology) {
    const { application, accepted, only = [] } = topology
    const ofFile = accepted === undefined ? '' : ` --accepted ${asTyped(accepted.file)}`
    return ` --app ${asTyped(application.file)}${ofFile}${only.map((id) => ` --only ${id}`).join('')}`
  }
  if ('extension' in topology) {
    const { file, isAlone } = topology.extension
    return `${seedOptions(topology.plans)} --extension ${asTyped(file)}${isAlone ? ' --only-extension' : ''}`
  }
  if ('given' in topology) {
    // The values stand for the file, which may change, and which has passwords.
    const { settings = {}, faults } = topology.given
    const sets = Object.entries(settings).map(([name, value]) => ` --set ${asTyped(`${name}=${value}`)}`)
    return `${seedOptions(topology.plans)}${sets.join('')}${faults === undefined ? '' : ` --faults ${asTyped(faults.join(','))}`}`
  }
  const { controllers, brokers } = topology
  return Object.entries({ controllers, brokers, workload: topology.workloads, with: topology.services })
    .map(([name, value]) => (value === undefined ? '' : ` --${name} ${value}`))
    .join('')
}

/** The comma-separated names of an option. @throws {CommandError} if the table lacks one */
export function namesIn(option: string, text: string, table: readonly { readonly name: string }[]): readonly string[] {
  const known = table.map(({ name }) => name)
  const names = [...new Set(text.split(',').map((name) => name.trim()))]
  const unknown = names.find((name) => !known.includes(name))
  if (unknown === undefined) return names
  throw wrongUsage(`${option} does not know "${unknown}"; it takes ${known.join(', ')}, separated by commas`)
}
