/** Reads `--fault`: the kind of a fault of the catalogue, or a fault with its fields as JSON. */

import type { BrokerFault } from '../../../bench/sustained/disruption.ts'
import { ClusterError } from '../../../cluster/cluster-error.ts'
import { checkedFault } from '../../../cluster/faults/check-fault.ts'
import { type GivenFault, nameOf, translated } from '../../../faults/spellings.ts'
import { wrongUsage } from '../../command-error.ts'
import { parseJson } from '../../json-text.ts'

const PAUSE_MS = 1_000

/** @throws {CommandError} */
export function faultIn(text: string): BrokerFault {
  const json = text.trimStart().startsWith('{') ? parseJson(text) : { value: { kind: text } }
  if ('problem' in json) throw wrongUsage(`--fault is not JSON: ${json.problem}`)
  const given = json.value as GivenFault
  try {
    const isPause = translated(given, 'benchmark').kind === 'pause'
    const fault = checkedFault('benchmark', isPause ? { forMs: PAUSE_MS, ...given } : given)
    if ('downMs' in given) throw wrongUsage('--fault: a benchmark does not restart the broker; leave out downMs')
    return { name: nameOf(given), ...fault }
  } catch (error) {
    throw error instanceof ClusterError ? wrongUsage(`--fault: ${error.message}`) : error
  }
}
