/** Formats a time for log lines without using `Date`. */

const DAY_MS = 86_400_000
/** The days from 0000-03-01 to 1970-01-01, and the days in 400 years. */
const DAYS_BEFORE_1970 = 719_468
const ERA_DAYS = 146_097

/** Formats milliseconds since the Unix epoch as `1970-01-20 21:45:00 UTC`. Source: Howard Hinnant's `civil_from_days`. */
export function dateText(ms: number): string {
  const days = Math.floor(ms / DAY_MS) + DAYS_BEFORE_1970
  const era = Math.floor(days / ERA_DAYS)
  const dayOfEra = days - era * ERA_DAYS
  const yearOfEra = Math.floor(
    (dayOfEra - Math.floor(dayOfEra / 1460) + Math.floor(dayOfEra / 36_524) - Math.floor(dayOfEra / 146_096)) / 365,
  )
  const dayOfYear = dayOfEra - (365 * yearOfEra + Math.floor(yearOfEra / 4) - Math.floor(yearOfEra / 100))
  // Years begin in March here, so that a leap day is the last day of its year.
  const monthFromMarch = Math.floor((5 * dayOfYear + 2) / 153)
  const day = dayOfYear - Math.floor((153 * monthFromMarch + 2) / 5) + 1
  const month = monthFromMarch < 10 ? monthFromMarch + 3 : monthFromMarch - 9
  const year = yearOfEra + era * 400 + (month <= 2 ? 1 : 0)
  const second = Math.floor((ms - Math.floor(ms / DAY_MS) * DAY_MS) / 1000)
  const time = [Math.floor(second / 3600), Math.floor(second / 60) % 60, second % 60]
  return `${String(year).padStart(4, '0')}-${two(month)}-${two(day)} ${time.map(two).join(':')} UTC`
}

function two(count: number): string {
  return String(count).padStart(2, '0')
}
