/** `samsa up --fault`: the faults of requests with which a controlled cluster starts, and what they did. */

import { ClusterError } from '../../cluster/cluster-error.ts'
import { brokersNamedBy, checkedFault } from '../../cluster/faults/check-fault.ts'
import type { FaultCount, GivenClusterFault } from '../../cluster/faults/trouble.ts'
import { requestCountsText } from '../../cluster/requests/client-requests.ts'
import { fieldsIn, kindsIn } from '../../faults/catalogue.ts'
import { limits } from '../../testing/control/limits.ts'
import { wrongUsage } from '../command-error.ts'
import { parseJson } from '../json-text.ts'

/** @throws {CommandError} */
export function startingFaults(texts: readonly string[], brokers: number): readonly GivenClusterFault[] {
  if (texts.length > limits.faults) throw wrongUsage(`--fault can be given at most ${limits.faults} times`)
  try {
    return texts.map((text) => faultIn(text, brokers))
  } catch (error) {
    throw error instanceof ClusterError ? wrongUsage(`--fault: ${error.message}`) : error
  }
}

function faultIn(text: string, brokers: number): GivenClusterFault {
  const json = text.trimStart().startsWith('{') ? parseJson(text) : { value: { kind: text } }
  if ('problem' in json) throw wrongUsage(`--fault is not JSON: ${json.problem}`)
  const given = json.value as GivenClusterFault
  const { kind } = checkedFault('cluster', given)
  const kinds = kindsIn('cluster').filter((each) => 'api' in fieldsIn('cluster', each))
  if (!kinds.includes(kind)) {
    throw wrongUsage(`--fault takes the faults of requests (${kinds.join(', ')}); inject ${kind} with POST /v1/faults`)
  }
  const missing = brokersNamedBy(given).find((id) => id < 1 || id > brokers)
  if (missing !== undefined) throw wrongUsage(`--fault: there is no broker ${missing}; the ids are 1 to ${brokers}`)
  return given
}

export function countLine({ fault, matched, affected, affectedByApi }: FaultCount): string {
  const byApi = affected === 0 ? '' : `: ${requestCountsText(affectedByApi)}`
  return `the fault ${JSON.stringify(fault)} affected ${affected} of ${matched} matching requests${byApi}`
}
