import { expect, test } from 'vitest'
import type { Language } from '../../../src/lab/bilingual.ts'
import { glossary, splitAtTerms } from '../../../src/lab/lessons/glossary.ts'

const marked = (text: string, language: Language): string =>
  splitAtTerms(text, language)
    .map((piece) => (piece.term === undefined ? piece.text : `[${piece.text}]`))
    .join('')

test.for([
  ['en', '[Topics] have [partitions], and a partition is a [log].'],
  ['en', 'A [consumer group] has [consumers].'],
  ['en', 'The [leader]’s [leader epoch] grows.'],
  ['en', 'Set batch.size, log.retention.ms and transactional.id on the keyboard.'],
  ['ko', '[컨슈머 그룹]의 [컨슈머]가 [파티션]을 읽고, 파티션은 남습니다.'],
  ['ko', '배지를 키우고 중단시키면 로그인합니다. [키]는 [ISR]과 무관합니다.'],
] as const)('the first use of each term is marked (%s): %s', ([language, expected]) => {
  expect(marked(expected.replace(/[[\]]/g, ''), language)).toBe(expected)
})

test.for(['en', 'ko'] as const)('every term is found by its own name (%s)', (language) => {
  for (const term of glossary)
    expect(splitAtTerms(term.name[language], language)).toEqual([{ text: term.name[language], term }])
})
