/**
 * Phrases that the docs, messages, comments and tests must not use, each with its plain replacement.
 *
 * They have a private meaning or an unusual grammar that readers trip over. The list catches only known habits: text
 * that passes can still be unclear.
 */

import type { TidyRule } from './tidy-rules.ts'

const bannedPhrases: readonly (readonly [pattern: RegExp, advice: string])[] = [
  [/\bon record\b/i, 'write "committed" or "persisted"'],
  // Case matters: PartitionRecord and EndTransactionRecord are Kafka's names.
  [/OnRecord\b/, 'write "committed" or "persisted"'],
  [/\b(is|are|was|were|be) told\b(?! apart)/i, 'write "is notified" or "receives"'],
  [/\bbe had\b/i, 'write "is available", or say who failed to provide it'],
  [/correct book|book of rules/i, 'write "rules"'],
  [/anew\b/i, 'write "again" or "from scratch"'],
  [/\bfor good\b/i, 'write "permanently"'],
  [/\bin vain\b|InVain\b/i, 'write "failed" or "refused"'],
  [/\bbef(alls?|ell)\b/i, 'write "happens to"'],
  [/\bpass(ed|es) over\b/i, 'write "skipped" or "ignored"'],
  [/head of this file/i, 'say in one sentence what it is'],
  [/\b(undefined|none|null|false|true) where\b/i, 'write "if" for a condition'],
  [/, for (it|they|nobody|nothing|there) /i, 'write "because" for a reason'],
  [/(\* |\/\/ |\. )Who(ever|m)? [a-z]+s\b(?![^.\n]*\?)/i, 'name the subject, as in "A follower that lags"'],
  [/\bof any make\b/i, 'write "of any implementation"'],
]

/** Names that saved plans contain, and that therefore cannot change. */
const storedNames = /LogBegunAnew|S16 members hear what is on record|kafka-16952-registered-anew-with/g

/** Reports each banned phrase with its line and what to write instead. */
export const usesPlainEnglish: TidyRule = ({ text }) => {
  const checked = text.replace(storedNames, '')
  // A search of the whole text is much faster than one of each line.
  const suspects = bannedPhrases.filter(([pattern]) => pattern.test(checked))
  if (suspects.length === 0) return []
  return checked.split('\n').flatMap((line, index) =>
    suspects.flatMap(([pattern, advice]) => {
      const match = pattern.exec(line)
      return match === null ? [] : [`line ${index + 1}: "${match[0].trim()}"; ${advice}`]
    }),
  )
}
