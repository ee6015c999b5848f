/** The anomalies that a release causes beyond the records that it removes. */

import type { Key, Value } from '../history/operation.ts'
import type { Deletion, Release } from './releases.ts'

interface AnyFinding {
  readonly anomaly: string
  readonly key?: Key | undefined
  readonly values: readonly Value[]
  readonly offsets: readonly number[]
}

/** Whether a finding is only about a batch of a producer that its leader did not know, or a row whose tombstone a replica missed. */
export function isExplainedBy(releases: readonly Release[], finding: AnyFinding): boolean {
  const { anomaly, offsets } = finding
  // Each further copy needs an explanation of its own.
  if (anomaly === 'duplicate' && offsets.length > 2) {
    const repeats = (earlier: number, copy: number) => isExplainedBy(releases, { ...finding, offsets: [earlier, copy] })
    return offsets.every((copy, at) => at === 0 || offsets.slice(0, at).some((earlier) => repeats(earlier, copy)))
  }
  return releases.some((release) => {
    if (release.key !== finding.key) return false
    const hasOvertaken = finding.anomaly === 'int-nonmonotonic-send' && finding.offsets[1] === release.fromOffset
    if (release.reason === 'producer-expired' && hasOvertaken) return true
    if ('storedAgain' in release) return release.storedAgain.some((batch) => isAboutSecondCopy(finding, batch))
    if (release.reason !== 'compaction' || finding.anomaly !== 'row-went-back') return false
    return release.missed.some(({ keptValue }) => keptValue === finding.values.at(-1))
  })
}

/** The first copy must be unique and in the right order. */
function isAboutSecondCopy({ anomaly, offsets }: AnyFinding, batch: Deletion['storedAgain'][number]): boolean {
  const { firstOffset, secondOffset, recordCount } = batch
  const [one, other] = offsets
  if (one === undefined || other === undefined || offsets.length > 2) return false
  const second = anomaly === 'duplicate' ? other : one
  if (second < secondOffset || second >= secondOffset + recordCount) return false
  const first = second - secondOffset + firstOffset
  return anomaly === 'duplicate' ? one === first : anomaly === 'int-nonmonotonic-send' && first < other
}
