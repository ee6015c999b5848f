/** Indexes sections during the build, and ranks them in the browser. A query may be a whole question, or an option's name. */

import MiniSearch, { type Options, type SearchResult } from 'minisearch'
import { stemmer } from 'stemmer'
import type { Section } from './sections.ts'

export const INDEX_FILE = 'search.json'

export interface Hit extends Section {
  /** The paragraph or row that matches best. */
  readonly passage: string
  /** Its start, or the part around its first match. */
  readonly excerpt: readonly { readonly text: string; readonly isMatch: boolean }[]
}

const HITS_MAX = 15
const HITS_PER_PAGE_MAX = 3
const EXCERPT_WORDS = 36

const STOP_WORDS = new Set(
  'a an and are as at be by can do does for from get happens has have how i if in into is it its me mean my of on or our s should so that the there this to use using want we what when where which why will with work you your'.split(
    ' ',
  ),
)

/** The first match gives a page its weight. Tutorials and guides have 1. */
const WEIGHTS: readonly (readonly [RegExp, number])[] = [
  [/^api\/.*\/related\/|^CHANGELOG/, 0.15],
  [/^api\//, 0.25],
  [/^docs\/internals\/|^ko\//, 0.4],
  [/^docs\/reference\//, 0.8],
  [/^docs\/.*\//, 1],
  [/./, 0.5],
]

/** The weight of a page's first section, which says what the whole page is about. */
const INTRODUCTION = 1.5

const OPTIONS: Options<Section> = {
  fields: ['page', 'heading', 'names', 'text'],
  storeFields: ['page', 'heading', 'text'],
  // A table of many settings has almost every word in some name, so only whole names count there.
  tokenize: (text, field) => termsOf(text).filter((term) => field !== 'names' || isWholeName(term)),
  searchOptions: {
    boost: { page: 1.2, heading: 2, names: 2 },
    boostDocument: (id: string, _term, section) =>
      WEIGHTS.find(([pages]) => pages.test(id))![1] * (section?.['heading'] === section?.['page'] ? INTRODUCTION : 1),
    boostTerm: (term) => (isWholeName(term) ? 4 : 1),
    // The last word may be unfinished.
    prefix: (_, index, terms) => index === terms.length - 1,
    weights: { prefix: 0.15, fuzzy: 0.3 },
    // A long table of options must not lose to each short section that mentions one.
    bm25: { k: 1.2, b: 0.4, d: 0.5 },
  },
}

export function serializeIndex(sections: readonly Section[]): string {
  const index = new MiniSearch(OPTIONS)
  index.addAll(sections)
  return JSON.stringify(index)
}

export function loadSearch(json: string): (query: string) => readonly Hit[] {
  const index = MiniSearch.loadJSON(json, OPTIONS)
  const fuzzy = (term: string) => (index.search(term, { tokenize: () => [term] }).length === 0 ? 0.25 : false)
  return (query) => {
    const counts = new Map<string, number>()
    const varied = (index.search(query, { fuzzy }) as (SearchResult & Section)[]).filter(({ page }) => {
      counts.set(page, (counts.get(page) ?? 0) + 1)
      return counts.get(page)! <= HITS_PER_PAGE_MAX
    })
    return varied.slice(0, HITS_MAX).map((result) => hitOf(result, result.terms))
  }
}

/** Names such as `--batch-bytes`, `linger.ms` and `startCluster` are found by their parts, and whole: with dots between the parts. */
function termsOf(text: string): string[] {
  return (text.match(/[가-힣]+|(--)?[a-z\d]+([._-][a-z\d]+)*/gi) ?? []).flatMap((word) => {
    // Korean attaches particles to its words, so pairs of syllables are compared.
    if (/^[가-힣]{2}/.test(word)) return [...word.slice(1)].map((second, index) => word[index] + second)
    const parts = word.split(/[._-]+|(?<=[a-z])(?=[A-Z])/).map((part) => part.toLowerCase())
    const stems = parts.filter((part) => part !== '' && !STOP_WORDS.has(part)).map(stemmer)
    return parts.length > 1 ? [...stems, parts.join('.')] : stems
  })
}

function isWholeName(term: string): boolean {
  return term.includes('.')
}

function hitOf(section: Section, terms: readonly string[]): Hit {
  const matches = (text: string) => new Set(termsOf(text).filter((term) => terms.includes(term))).size
  // A row that starts with a name defines it.
  const scored = section.text
    .split('\n')
    .map((line) => ({ line, score: matches(line) + matches(line.trim().split(' ')[0]!) / 2 }))
  const passage = scored.sort((a, b) => b.score - a.score)[0]!.line
  const words = passage.split(' ').map((word) => ({ text: word, isMatch: matches(word) > 0 }))
  const start = Math.max(0, words.findIndex(({ isMatch }) => isMatch) - 10)
  const dots = (isCut: boolean) => (isCut ? [{ text: '…', isMatch: false }] : [])
  const end = start + EXCERPT_WORDS
  return { ...section, passage, excerpt: [...dots(start > 0), ...words.slice(start, end), ...dots(end < words.length)] }
}
