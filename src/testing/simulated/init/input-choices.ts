/** Finds the topics and routes for which a sample may be meant. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { FIRST_NUMBER, filledIn, type SampleLine } from '../../../record-files/sample-lines.ts'
import { graphqlOperationOf } from '../../../verdicts/sites/graphql.ts'
import type { Exploration } from './exploration.ts'
import { SERVICE } from './simulation-text.ts'

export interface Sample {
  readonly path: string
  readonly lines: readonly SampleLine[]
}

const ROUTES_MAX = 3
const TOPICS_MAX = 4

/**
 * Returns lists of names for `inputs`, the likeliest first. `topics` are those that the service reads, and `guesses` the routes that
 * it may serve. A topic to which a route writes is no input.
 */
export async function inputChoices(
  exploration: Exploration,
  sample: Sample | undefined,
  topics: readonly string[],
  guesses: readonly string[],
): Promise<readonly (readonly string[])[]> {
  if (sample === undefined && guesses.length === 0) return [topics]
  const folder = mkdtempSync(join(tmpdir(), 'samsa-init-'))
  const probe = join(folder, 'probe.jsonl')
  const tryAll = async (names: readonly string[]) =>
    (await exploration.runWith(Object.fromEntries(names.map((name) => [name, probe])))).running
  try {
    const [first] = sample?.lines ?? []
    writeFileSync(probe, first?.template ?? '{"value": {}}')
    const served = guesses.length === 0 ? undefined : await tryAll(guesses)
    const responses = guesses.map((name) => ({
      name,
      status: served?.feeder?.requests.find(({ route }) => route.name === name)?.status,
    }))
    const accepted = responses.filter(({ status = 500 }) => status < 400).map(({ name }) => name)
    const existing = responses.filter(({ status }) => status !== 404 && status !== 405).map(({ name }) => name)
    const routes = preferred(accepted.length > 0 ? accepted : existing, sample).slice(0, ROUTES_MAX)
    const upstream = topics.filter((topic) => served?.participation.of(SERVICE).outputs.has(topic) !== true)
    const body = first && filledIn(first, FIRST_NUMBER).record.value
    const isGraphql = graphqlOperationOf(Buffer.from(body ?? '').toString()) !== undefined
    if (upstream.length === 0 || (routes.length > 0 && isGraphql)) return [routes]
    if (sample === undefined) return [upstream]
    const named = preferred([...upstream, ...accepted], sample)
    if (!named.some((name) => upstream.includes(name))) return [routes]
    const fed = preferred(upstream, sample)
    const outputs = fed.length === 1 ? new Set() : (await tryAll(fed)).participation.of(SERVICE).outputs
    const rank = (topic: string) => 2 * Number(outputs.has(topic)) + Number(!first!.template.includes(`"${topic}"`))
    const ofTopics = fed.toSorted((a, b) => rank(a) - rank(b)).map((topic) => [topic])
    return [...ofTopics.slice(0, TOPICS_MAX), ...(accepted.length > 0 ? [routes] : [])]
  } finally {
    exploration.write({ inputs: {} })
    rmSync(folder, { recursive: true })
  }
}

/** Those that end like the sample's name, or else those that contain it, or else all. */
function preferred(names: readonly string[], sample: Sample | undefined): readonly string[] {
  const letters = (text: string) =>
    text
      .toLowerCase()
      .replace(/\{n\}|[^a-z\d]/g, '')
      .replace(/s$/, '')
  const wanted = letters(basename(sample?.path ?? '').replace(/\.\w+$/, ''))
  const tests = [
    (name: string) => name === wanted,
    (name: string) => name.endsWith(wanted),
    (name: string) => name.includes(wanted),
  ]
  return tests.map((test) => names.filter((name) => test(letters(name)))).find(({ length }) => length > 0) ?? names
}
