/** Korean particles have one form after a final consonant and another after a vowel. */

/** Endings of numbers and English names that are read with a final consonant, such as 3 (삼) and shop (숍). */
const READ_WITH_CONSONANT = /([013678lmn]|ng|ck|[aeiou]p?[bkpt])$/i
const FIRST_SYLLABLE = 0xac00
const SYLLABLES = 11_172
const FINALS = 28

function endsInConsonant(word: string): boolean {
  const syllable = word.charCodeAt(word.length - 1) - FIRST_SYLLABLE
  return syllable >= 0 && syllable < SYLLABLES ? syllable % FINALS !== 0 : READ_WITH_CONSONANT.test(word)
}

export const asSubject = (word: string | number): string => `${word}${endsInConsonant(String(word)) ? '이' : '가'}`

export const asObject = (word: string | number): string => `${word}${endsInConsonant(String(word)) ? '을' : '를'}`
