/**
 * Converts an action to and from words, such as `delay 1 2 500`. The script and the scene's address both use this
 * grammar. The words are untrusted input, so each is bounded and checked against the scene.
 */

import { apis } from '../../protocol/apis.ts'
import type { StrikeKind } from '../../sim/faults/kinds/table.ts'
import { type Bilingual, inBoth } from '../bilingual.ts'
import { REGISTRY_API } from '../recording/message.ts'
import { CLUSTER, clientsOf, nodesIn, type Scene, sparesOf, TOPIC } from '../scenes/scene.ts'
import { type Act, type Action, lasts, PARTITIONS_MAX } from './act.ts'
import { settingProblem } from './settings.ts'

interface Parameter {
  readonly field: string
  /** Describes the accepted values, for error messages. */
  readonly takes: (scene: Scene) => string
  readonly read: (word: string, scene: Scene) => string | number | undefined
  readonly isOptional?: boolean
}

function oneOf(field: string, choices: (scene: Scene) => readonly string[]): Parameter {
  return {
    field,
    takes: (scene) => choices(scene).join('|'),
    read: (word, scene) => choices(scene).find((choice) => choice === word),
  }
}

function integer(field: string, min: number, max: number): Parameter {
  const isValid = (word: string): boolean => /^[+-]?\d{1,10}$/.test(word) && Number(word) >= min && Number(word) <= max
  return { field, takes: () => `${min}…${max}`, read: (word) => (isValid(word) ? Number(word) : undefined) }
}

function text(field: string, pattern: RegExp): Parameter {
  return { field, takes: () => field, read: (word) => (pattern.test(word) ? word : undefined) }
}

const MONTH_MS = 2_592_000_000
const nodeNames = ({ nodes }: Scene): readonly string[] => nodes.map(({ id }) => String(id))
const node = oneOf('who', nodeNames)
const machine = oneOf('who', (scene) => [...nodeNames(scene), ...clientsOf(scene)])
const key = text('key', /^[\p{L}\p{N}_-]{1,12}$/u)
const link = [machine, { ...machine, field: 'to' }]

const grammar: Readonly<Record<Action['kind'], readonly Parameter[]>> = {
  start: [oneOf('who', sparesOf)],
  kill: [machine],
  stop: [machine],
  pause: [machine],
  power: [node],
  isolate: [node],
  clock: [machine, integer('byMs', -MONTH_MS, MONTH_MS)],
  cut: link,
  block: link,
  delay: [...link, integer('byMs', 1, 10_000)],
  drop: [...link, { ...oneOf('api', apiNames), takes: () => 'Produce|Fetch|…' }],
  send: [
    oneOf('who', ({ producers }) => producers.map(({ name }) => name)),
    integer('count', 1, 20),
    { ...key, isOptional: true },
  ],
  delete: [oneOf('who', deletingProducers), key],
  commit: [oneOf('who', ({ consumers }) => consumers.map(({ name }) => name))],
  do: [
    oneOf('who', ({ apps = [] }) => apps.flatMap(({ name, commands }) => (commands.length > 0 ? name : []))),
    oneOf('command', ({ apps = [] }) => [...new Set(apps.flatMap(({ commands }) => commands.map(({ id }) => id)))]),
  ],
  set: [
    oneOf('who', (scene) => [CLUSTER, TOPIC, ...clientsOf(scene)]),
    text('name', /^[\w.]{1,80}$/),
    text('value', /^[\w.,:*+-]{1,40}$/),
  ],
  partitions: [oneOf('who', () => [TOPIC]), integer('count', 1, PARTITIONS_MAX)],
  move: [oneOf('who', () => [TOPIC]), integer('partition', 0, PARTITIONS_MAX - 1), oneOf('broker', moveTargets)],
}

function apiNames({ apps = [] }: Scene): readonly string[] {
  const names = Object.values(apis).map(({ name }) => name)
  return apps.some(({ role }) => role === 'registry') ? [...names, REGISTRY_API] : names
}

/** Only a scene in which the cleanup policy is a knob has tombstones. */
export function deletingProducers({ knobs, producers }: Scene): readonly string[] {
  return knobs.some(({ name }) => name === 'cleanup.policy') ? producers.map(({ name }) => name) : []
}

/** Only a scene with a spare broker has reassignments. Its partitions have one replica each. */
export function moveTargets(scene: Scene): readonly string[] {
  return scene.nodes.some(({ isSpare }) => isSpare) ? nodesIn(scene, 'broker').map(String) : []
}

/** The names that the same faults have in plans. A script accepts them too. */
const planNames: ReadonlyMap<string, Action['kind']> = new Map<StrikeKind, Action['kind']>([
  ['process-kill', 'kill'],
  ['clean-restart', 'stop'],
  ['power-loss', 'power'],
  ['clock-jump', 'clock'],
  ['lost-message', 'drop'],
])

export function isActKind(word: string): word is Action['kind'] {
  return Object.hasOwn(grammar, word)
}

/** The kind, then its parameters. */
export function wordsOf(action: Action): readonly string[] {
  const fields: Readonly<Record<string, string | number | undefined>> = action
  return [action.kind, ...grammar[action.kind].flatMap(({ field }) => fields[field]?.toString() ?? [])]
}

/** The syntax of each action that the scene allows. */
export function usagesIn(scene: Scene): readonly string[] {
  return kindsIn(scene).map((kind) => usageOf(kind, scene))
}

function kindsIn(scene: Scene): readonly Action['kind'][] {
  return Object.keys(grammar)
    .filter(isActKind)
    .filter((kind) => grammar[kind].every(({ takes }) => takes(scene) !== ''))
}

function usageOf(kind: Action['kind'], scene: Scene): string {
  const parameters = grammar[kind].map(({ takes, isOptional }) =>
    isOptional ? `[${takes(scene)}]` : `<${takes(scene)}>`,
  )
  return [kind, ...parameters].join(' ')
}

export type ReadAct = { readonly act: Act } | { readonly problem: Bilingual }

export function readAct(words: readonly string[], scene: Scene, atMs: number, untilMs?: number): ReadAct {
  const [name = '', ...rest] = words
  const kind = planNames.get(name) ?? name
  if (!isActKind(kind) || !kindsIn(scene).includes(kind)) {
    const kinds = kindsIn(scene).join(', ')
    return { problem: inBoth(`Unknown action. Use one of: ${kinds}.`, `알 수 없는 동작입니다. 가능한 동작: ${kinds}.`) }
  }
  const parameters = grammar[kind].filter(({ isOptional }, index) => !isOptional || index < rest.length)
  const fields = parameters.map(({ field, read }, index) => [field, read(rest[index] ?? '', scene)])
  if (rest.length !== parameters.length || fields.some(([, value]) => value === undefined)) {
    return { problem: inBoth(`Write: ${usageOf(kind, scene)}`, `형식: ${usageOf(kind, scene)}`) }
  }
  const act: Act = { kind, ...Object.fromEntries(fields), atMs, ...(untilMs === undefined ? {} : { untilMs }) }
  const problem = problemOf(act, scene)
  return problem === undefined ? { act } : { problem }
}

function problemOf(act: Act, scene: Scene): Bilingual | undefined {
  const end = scene.endMs / 1000
  if (act.atMs > scene.endMs) return inBoth(`The scene ends at ${end} s.`, `이 실행은 ${end}초에 끝납니다.`)
  if (act.untilMs !== undefined && !lasts(act)) {
    return inBoth(`${act.kind} takes one time, not a range.`, `${act.kind}에는 구간이 아닌 시각 하나만 쓰세요.`)
  }
  if (act.untilMs !== undefined && act.untilMs <= act.atMs) {
    return inBoth('The end must come after the start.', '종료 시각은 시작 시각보다 늦어야 합니다.')
  }
  if ('to' in act && act.to === act.who) {
    return inBoth('A link needs two different machines.', '서로 다른 두 머신을 지정하세요.')
  }
  const commands = scene.apps?.find(({ name }) => name === act.who)?.commands
  if (act.kind === 'do' && !commands?.some(({ id }) => id === act.command)) {
    return inBoth(`${act.who} has no command ${act.command}.`, `${act.who}에는 ${act.command} 명령이 없습니다.`)
  }
  return act.kind === 'set' ? settingProblem(scene, act.who, act.name, act.value) : undefined
}
