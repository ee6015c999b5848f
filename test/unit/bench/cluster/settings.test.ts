import { expect, test } from 'vitest'
import { settingsWith, usualSettings } from '../../../../src/bench/cluster/settings.ts'

test.for([
  [{ repeats: undefined }, { repeats: usualSettings.repeats, precisionPercent: 10, budgetMs: 300_000 }],
  [{ repeats: 7 }, { repeats: 7, precisionPercent: 0, budgetMs: 0 }],
  [{ measureMs: 60_000 }, { precisionPercent: 0, budgetMs: 0 }],
  [
    { repeats: 7, budgetMs: 1_000 },
    { repeats: 7, precisionPercent: 10, budgetMs: 1_000 },
  ],
] as const)('the choice %j gives %j', ([choices, expected]) => {
  expect(settingsWith(usualSettings, choices)).toMatchObject(expected)
})
