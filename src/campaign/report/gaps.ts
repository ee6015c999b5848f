/**
 * What a campaign did not test. A campaign that passes is evidence only for what it exercised.
 *
 * Each list is taken from the table that the broker or the simulator itself uses, and compared with the campaign's
 * counters. A new API, setting, state, fault kind or invariant therefore appears here until a plan reaches it.
 */

import { handlersOf } from '../../broker/handlers/table.ts'
import { type NamedState, namedStates, type StateName } from '../../broker/observe/states.ts'
import { faultKinds } from '../../sim/faults/kinds/table.ts'
import type { ChaosReport } from '../../sim/report/chaos-report.ts'
import { eventWords } from '../../sim/report/fault-and-event-words.ts'
import { checkedInvariants } from '../../sim/report/invariant-catalog.ts'
import { type SettingScope, settingCounter, settingsByScope } from '../../sim/run/changed-settings.ts'
import { callConsequences, consequenceCounter } from '../../sim/run/checked-consequences.ts'
import { requestCounter, stateCounter } from '../../sim/run/counters.ts'
import { featurePairs, pairCounter, usedFeatures } from '../../sim/run/used-features.ts'

type Counts = Pick<ChaosReport, 'struck' | 'coverage' | 'seeds'>

/** Something that a campaign can test. */
interface Subject {
  readonly name: string
  readonly description?: string
  readonly isTested: boolean
}

/** The untested subjects of one kind. */
export interface Gap {
  /** `APIs never called`. */
  readonly label: string
  readonly untested: readonly Subject[]
  /** How many subjects there are, tested or not. */
  readonly total: number
}

/** Returns a gap of each kind, which may be empty. The keys are fields of the JSON result. */
export function gapsOf(counts: Counts) {
  return {
    apis: gap('APIs never called', apis(counts)),
    brokerSettings: gap('Broker settings never changed', settings('broker', counts)),
    topicSettings: gap('Topic settings never changed', settings('topic', counts)),
    groupSettings: gap('Group settings never changed', settings('group', counts)),
    states: gap('States never reached', states(counts)),
    faults: gap('Faults never injected', faults(counts)),
    events: gap('Never happened', events(counts)),
    invariants: gap('Invariants never checked', invariants(counts)),
    consequences: gap('Never checked after a successful call', consequences(counts)),
    pairs: gap('Features that never met', pairs(counts)),
  }
}

/** The names in a gap. */
export function namesIn({ untested }: Gap): readonly string[] {
  return untested.map(({ name }) => name)
}

function gap(label: string, subjects: readonly Subject[]): Gap {
  return { label, untested: subjects.filter(({ isTested }) => !isTested), total: subjects.length }
}

/** The APIs that a broker or controller serves, in the order of their keys. */
function apis({ coverage }: Counts): readonly Subject[] {
  const handlers = [...handlersOf('broker').values(), ...handlersOf('controller').values()]
  const served = [...new Set(handlers.map(({ api }) => api))].sort((a, b) => a.key - b.key)
  return served.map((api) => ({ name: api.name, isTested: coverage.has(requestCounter(api)) }))
}

function consequences({ coverage }: Counts): readonly Subject[] {
  return callConsequences.map((each) => {
    return { name: each.name, description: each.invariant, isTested: coverage.has(consequenceCounter(each)) }
  })
}

function settings(scope: SettingScope, { coverage }: Counts): readonly Subject[] {
  return settingsByScope[scope].map(({ name, doc }) => {
    return { name, description: doc, isTested: coverage.has(settingCounter(scope, name)) }
  })
}

function states({ coverage }: Counts): readonly Subject[] {
  return Object.entries<NamedState>(namedStates).map(([name, { description }]) => {
    return { name, description, isTested: coverage.has(stateCounter(name as StateName)) }
  })
}

/** A fault that was declined does not count. */
function faults({ struck }: Counts): readonly Subject[] {
  return faultKinds
    .filter(({ draw, needs }) => draw !== undefined && needs !== 'application')
    .map(({ kind, summary }) => ({ name: kind, description: summary, isTested: struck.has(kind) }))
}

function events({ coverage }: Counts): readonly Subject[] {
  return Object.entries(eventWords).map(([name, description]) => ({ name, description, isTested: coverage.has(name) }))
}

function invariants(counts: Counts): readonly Subject[] {
  return checkedInvariants(counts).map(({ name, statement, runs }) => ({
    name,
    description: statement,
    isTested: runs > 0,
  }))
}

function pairs({ coverage }: Counts): readonly Subject[] {
  return featurePairs.map((pair) => ({
    name: pair.join(' with '),
    description: `There was no run in which ${pair.map((feature) => usedFeatures[feature]).join(' and ')}.`,
    isTested: coverage.has(pairCounter(pair)),
  }))
}
