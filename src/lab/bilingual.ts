/** The lab's languages. Each text is written in both where it is used, so that no translation is forgotten. */

export type Language = 'en' | 'ko'

export type Bilingual = Readonly<Record<Language, string>>

export const inBoth = (en: string, ko: string): Bilingual => ({ en, ko })
