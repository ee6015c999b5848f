/** The topics that a program's code and settings name, and those of them that it reads. */

import { resolved } from '../../../project/settings/placeholders.ts'
import { type Setting, snakeCase } from '../../../project/settings/setting.ts'
import { CODE_FILE } from '../../programs/settings/code-settings.ts'

export interface Topics {
  readonly all: readonly string[]
  /** Those that it reads for certain. */
  readonly read: readonly string[]
  /** Those that it writes for certain. */
  readonly written: readonly string[]
  /** Whether it has a consumer's code, which may be in a package that it shares with other programs. */
  readonly mayConsume: boolean
}

const READS =
  /(?<!(?:func|def|class|void|public) )(?:@KafkaListener|@Topic|\b[sS]ubscribe(?:r|Topics)?|[bB]uilder\s*\.(?:<[\w, ]+>)?(?:stream|table)|\b\w{0,30}[cC]onsume(?:r|rGroup|Topics|Partition)?|\bReaderConfig|\.subscription|\.agent|\.dataframe)[({]/g
const POLLS =
  /\.(poll|consume|(read|fetch)_?message|getone|getmany|subscriber|agent|start|run|Messages)\w*\(|\bfor [\w, ()]{1,80} in [\w.]*(consumer|\.\w+:|\b\w{1,3}:)|@KafkaListener/i
const HANDLES_OFFSETS =
  /\.(seek\w*|SetOffset\w*|(Read)?Lag|\w*watermark_?offsets|committed|(end|beginning)_?offsets|offsets_?for_?times|list_?topics)\(|\.commit\(offsets/i
/** Further ways to read records: in batches, from a channel, and in a loop over a consumer of any name. */
const TAKES_RECORDS = /\.(ReadBatch|Events)\(|\bnext\(|@Incoming/
const TAKES_ONE_BATCH = /\.(poll|(read|fetch)_?message|getone|getmany)\(/i
const REPEATS = /\b(while|for|repeat|forever)\b|schedul|\.(run|start|subscriber|agent)\w*\(|@KafkaListener|@Incoming/i
const DELETES_ROWS = /\b(delete from|truncate|drop table) \w/i
const WRITES =
  /(?:\.(?:send|send_and_wait|produce|to|[pP]ublish)|\bNew\w{0,20}(?:Producer|Writer|Publisher)|\bProducerRecord<[\w, ]*>)\(/g
const ASSIGNMENT = /(?<![\w-])(\w+)["']?(?:: [\w[\]]+)? *(?::?=|:(?= ))(?!=)(?=(.{1,200}))/g
/** A field with the key that Spring injects, or with the tag that fills it in Go. */
const BOUND_FIELD =
  /@Value\((?<value>"[^"]*")\)[\w\s<>[\]]{0,60}?(?<name>\w+) ?[;,):]|^[ \t]+(?<field>\w+) [^`\n]*`.*?\b(?:env\w*|mapstructure):(?<tag>"[A-Z_]+)/gm
const NAMES_TOPIC = /topic|destination$/
const NAMES_OTHER =
  /(group|client)(_id)?$|broker|bootstrap|partition|replica|prefix|suffix|pattern|serializer|connector|header|policy|strategy|reset/
const NAMES_INPUT = /(^|_)(in|input|inbound|incoming|source|consumer?|subscribed?)_/
const TOPIC = /^(?!(true|false|topic|x-.*|\d+\w?)$)[a-z\d][\w.-]{0,248}$/i
const STEPS_MAX = 5
const CALL_LENGTH_MAX = 800

/**
 * Whether the code that a program can reach runs a consumer. Outside its entry, which comes first, it is not enough to create one,
 * because the programs of a project often share the code that sets everything up.
 */
export function runsConsumer(reached: readonly string[]): boolean {
  const code = reached.join('\n')
  return reached[0]!.search(READS) >= 0 || (code.search(READS) >= 0 && POLLS.test(code))
}

/** A clause that says why code that has a consumer seems to be a tool, or undefined. */
export function toolSignOf(reached: readonly string[]): string | undefined {
  const code = reached.join('\n')
  if (onlyHandlesOffsets(code)) return 'it handles offsets, and nothing shows that it reads records'
  return TAKES_ONE_BATCH.test(code) && !REPEATS.test(code) && DELETES_ROWS.test(code)
    ? 'it deletes rows, and nothing shows that it keeps reading records'
    : undefined
}

function onlyHandlesOffsets(code: string): boolean {
  if (!HANDLES_OFFSETS.test(code) || POLLS.test(code) || TAKES_RECORDS.test(code)) return false
  const looped = new Set([...code.matchAll(/\bfor [\w, ()]{1,80} in (?:\w+\()?(\w+)[:)]/g)].map(([, name]) => name))
  return ![...code.matchAll(/\b(\w+)(?:: \w+)? = [\w.]*consumer\w*\(/gi)].some(([, name]) => looped.has(name))
}

/** `texts` are its source files. */
export function topicsOf(texts: readonly string[], settings: readonly Setting[]): Topics {
  const names = new Names(texts, settings)
  const inCalls = (pattern: RegExp, count?: number) =>
    texts.flatMap((text) =>
      [...text.matchAll(pattern)].flatMap(({ 0: head, index }) =>
        topicArguments(
          text.slice(index + head.length, index + CALL_LENGTH_MAX),
          head.includes('Group') ? 0 : count,
        ).flatMap((code) => names.valuesOf(code, text)),
      ),
    )
  const named = settings.filter(({ name }) => NAMES_TOPIC.test(snakeCase(name)) && !NAMES_OTHER.test(snakeCase(name)))
  const ofChannels = [...texts.join('\n').matchAll(/@Incoming\("([\w.-]+)"/g)].map(
    ([, channel]) => names.setting(`mp.messaging.incoming.${channel}.topic`) ?? channel!,
  )
  const ofBindings = named
    .filter(({ name }) => /(_in_\d|input)_destination$/.test(snakeCase(name)))
    .map(({ value }) => value)
  const called = topicNames([...inCalls(READS), ...ofChannels, ...ofBindings])
  const mayConsume =
    called.length > 0 || texts.some((text) => /consumer|reader|listener|streams/i.test(text) && text.search(READS) >= 0)
  const implied = named.filter(({ name }) => mayConsume && NAMES_INPUT.test(`${snakeCase(name)}_`))
  const read = called.length > 0 ? called : topicNames(implied.map(({ value }) => value))
  const written = topicNames(inCalls(WRITES, 1))
  return { read, written, mayConsume, all: topicNames([...read, ...named.map(({ value }) => value), ...written]) }
}

function topicNames(values: readonly string[]): readonly string[] {
  return [
    ...new Set(values.flatMap((value) => value.replace(/["[\]]/g, '').split(/, */)).filter((name) => TOPIC.test(name))),
  ]
}

/** Those of a call that may be topics. If none says so, they are the first `count` without a name. */
function topicArguments(code: string, count = Infinity): readonly string[] {
  const all = argumentsIn(code)
  const [, named] = /\b(?:Group)?[tT]opics? *[=:](.*)/s.exec(all.join()) ?? []
  if (named !== undefined) return argumentsIn(named).slice(0, 1)
  const plain = all.filter((each) => !/=|: |->|\*\*|group|broker|bootstrap|serde|^\s*ctx/i.test(each))
  const telling = plain.filter((each) => /topic/i.test(each))
  return telling.length > 0 ? telling : plain.filter((each) => /["'[]|[A-Z]{3}|List/.test(each)).slice(0, count)
}

/** Splits at commas, up to the bracket that closes the list. */
function argumentsIn(code: string): readonly string[] {
  const all = ['']
  let depth = 0
  for (const [token] of code.matchAll(/"[^"\n]*"|'[^'\n]*'|./gs)) {
    depth += Number('([{'.includes(token)) - Number(')]}'.includes(token))
    if (depth < 0) break
    if (token === ',' && depth === 0) all.push('')
    else all[all.length - 1] += token
  }
  return all
}

/** Follows names through assignments to texts and settings. It knows no scopes, so a name with several values in other files has none. */
class Names {
  readonly #settings: ReadonlyMap<string, string>
  readonly #assignments: ReadonlyMap<string, readonly { readonly code: string; readonly text: string }[]>
  /** The values of the settings, under each run of last words of their names. */
  readonly #byEnding = new Map<string, string[]>()
  readonly #known = new Map<object, readonly string[]>()

  constructor(texts: readonly string[], settings: readonly Setting[]) {
    const configured = settings.filter(({ variable, file }) => variable !== undefined || !CODE_FILE.test(file))
    const assignments = texts.flatMap((text) => [
      ...[...text.matchAll(ASSIGNMENT)].map(([, name, code]) => ({ name: name!, code: code!, text })),
      ...[...text.matchAll(BOUND_FIELD)].map(({ groups = {} }) => ({
        name: groups['name'] ?? groups['field']!,
        code: groups['value'] ?? `${groups['tag']}"`,
        text,
      })),
    ])
    this.#settings = new Map(configured.map(({ name, value }) => [snakeCase(name), value]))
    for (const [name, value] of this.#settings)
      for (const { index } of name.matchAll(/^|(?<=_)/g)) this.#byEnding.getOrInsert(name.slice(index), []).push(value)
    this.#assignments = Map.groupBy(assignments, ({ name }) => name)
  }

  readonly setting = (name: string): string | undefined => this.#settings.get(snakeCase(name))

  /** `text` is the file in which the code stands. */
  valuesOf(code: string, text: string, steps = 0): readonly string[] {
    if (steps > STEPS_MAX || /\+|\bf["']|Sprintf/.test(code)) return []
    const path = code.replace(/(?<=[\w\]])\[["']([\w.-]+)["']\]/g, '.$1')
    const literals = [...path.matchAll(/\$\{[^"']*\}|["']([\w.,-]+)["']/g)]
      .map(([whole, inner = whole]) => inner)
      .filter((each) => each !== ',')
    const read = /\w\(|^"[A-Z_]+"$/.test(path) ? this.setting(literals[0] ?? '') : undefined
    if (read !== undefined) return [read]
    if (literals.length > 0) return literals.map((each) => resolved(each, this.setting))
    return (path.replace(/\.get(\w+)\(\)/g, '.$1').match(/[a-z_][\w.]*(?![\w.({])/gi) ?? []).flatMap((name) =>
      this.#valuesOfName(name, text, steps),
    )
  }

  #valuesOfName(path: string, text: string, steps: number): readonly string[] {
    const parts = path.replace(/^(self|this)\./, '').split('.')
    const all = this.#assignments.get(parts.at(-1)!) ?? []
    const follow = (some: typeof all) =>
      topicNames(
        some.flatMap((each) =>
          this.#known.getOrInsertComputed(each, () => this.valuesOf(argumentsIn(each.code)[0]!, each.text, steps + 1)),
        ),
      )
    const local = parts.length === 1 ? follow(all.filter((each) => each.text === text)) : []
    if (local.length > 0 || /^[a-z]+$/.test(path)) return local
    const ofSettings = parts.map((_, at) => {
      const ending = snakeCase(parts.slice(at).join('_'))
      return topicNames(this.#byEnding.get(ending) ?? [])
    })
    return [...ofSettings, follow(all)].find(({ length }) => length === 1) ?? []
  }
}
