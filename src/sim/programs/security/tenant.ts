/** One visit of a tenant. It checks nothing itself: the invariants about security see its requests on the wire. */

import { encodeBatch } from '../../../protocol/record-batch-encode.ts'
import { outcomeOf } from '../../../protocol/response-outcome.ts'
import { encodeUtf8 } from '../../../protocol/utf8.ts'
import type { ClientSasl } from '../../../wire/sasl/client-sasl.ts'
import { toBase64Url } from '../../../wire/sasl/text.ts'
import { UNKNOWN_ID } from '../../faults/stranger/invalid-request.ts'
import type { TenantWaited } from '../../model/security/facts.ts'
import { FIRST_PASSWORD, TENANT_USERS, type Visit } from '../../plan/security.ts'
import type { Machine } from '../program.ts'
import type { Target } from './probe.ts'
import { probes, unknownProducer, visitProbes } from './probes.ts'
import { type RawConnection, WAIT_MS } from './raw-connection.ts'

/** What a visit may list: the probes, and a new login as the same user or as another. */
export const requestNames = [...visitProbes, 'Reauthenticate', 'ReauthenticateAsOther']

/** A tenant leaves when its throttle times add up to more than this, so that it does not prolong the run. */
const THROTTLED_MS_MAX = 2500
/** Other requests may wait for a controller or a coordinator. */
const PROMPT_REQUESTS = ['Produce', 'Fetch', 'ListOffsets', 'Metadata', 'DescribeProducers', 'DescribeConfigs']
/** How often a tenant reports that it is still muted. A fault may end the wait long before its timeout. */
const REPORT_EVERY_MS = 300
const TOKEN_SECONDS = 2
const VALUE_BYTES = 450

export interface Surroundings {
  readonly machine: Machine
  readonly connection: RawConnection
  /** A topic of the workload. */
  readonly readable: string
  nowUs(): number
  stillWaits(fact: Pick<TenantWaited, 'sinceUs' | 'throttleMs' | 'overdueMs'>): void
}

export async function visit({ login, requests, resource, pauseMs }: Visit, around: Surroundings): Promise<void> {
  const { machine, connection, readable } = around
  const target = absentTarget(machine, resource)
  let session = { sessionId: 0, sessionEpoch: 0 }
  let throttleMs = 0
  let throttledMs = 0
  let sentUs = 0
  // It sends its requests even if the login fails.
  if (login !== undefined) await logIn(around, login)
  for (const name of requests) {
    const probe = probes[name]
    if (probe === undefined) {
      const user = name === 'Reauthenticate' ? login?.user : TENANT_USERS.find((each) => each !== login?.user)
      if (login !== undefined) await logIn(around, { ...login, user: user ?? login.user })
      throttleMs = 0
      continue
    }
    const stopReports =
      PROMPT_REQUESTS.includes(name) && throttleMs > 0 ? reportWait(around, sentUs, throttleMs) : undefined
    sentUs = around.nowUs()
    const request = probe.request(name === 'Fetch' ? { ...target, topic: readable } : target, probe.versions.max)
    if (name === 'Fetch') Object.assign(request.body, session, session.sessionId !== 0 && { topics: [] })
    const response = await connection.request(request, throttleMs + WAIT_MS)
    stopReports?.()
    machine.log(`sends ${name} about ${name === 'Fetch' ? readable : resource}: ${outcomeOf(response)}`)
    if (response === undefined) return
    const { throttleTimeMs = 0, sessionId = 0 } = response as { throttleTimeMs?: number; sessionId?: number }
    if (name === 'Fetch') session = { sessionId, sessionEpoch: sessionId === 0 ? 0 : session.sessionEpoch + 1 }
    throttleMs = throttleTimeMs
    throttledMs += throttleMs
    if (throttledMs > THROTTLED_MS_MAX) return
    if (pauseMs > 0) await machine.sleep(pauseMs)
  }
}

/** `name` is that of a topic, group and transactional id that do not exist. */
export function absentTarget({ world }: Machine, name: string): Target {
  const records = (isTransactional: boolean) => {
    const record = { timestamp: 0, key: null, value: new Uint8Array(VALUE_BYTES) }
    const producer = isTransactional && { ...unknownProducer, baseSequence: 0, isTransactional }
    return encodeBatch({ baseOffset: 0, records: [record], ...producer }, world.codecs.crc32c)
  }
  const names = { topic: name, groupId: name, transactionalId: name }
  return { ...names, topicId: UNKNOWN_ID, partition: 0, others: [], isForbidden: false, records }
}

/** Returns the function that ends the reports. */
function reportWait({ machine, stillWaits }: Surroundings, sinceUs: number, throttleMs: number): () => void {
  const timers = Array.from({ length: WAIT_MS / REPORT_EVERY_MS }, (_, index) => {
    const overdueMs = (index + 1) * REPORT_EVERY_MS
    return machine.world.clock.setTimer((throttleMs + overdueMs) * 1000, () =>
      stillWaits({ sinceUs, throttleMs, overdueMs }),
    )
  })
  return () => {
    for (const timer of timers) timer.cancel()
  }
}

async function logIn({ machine, connection }: Surroundings, login: NonNullable<Visit['login']>): Promise<void> {
  const { user, mechanism, password } = login
  const exp = password === FIRST_PASSWORD ? Math.floor(machine.world.clock.wallMs() / 1000) + TOKEN_SECONDS : 1
  const parts = [{ alg: 'none' }, { sub: user, exp }].map((part) => toBase64Url(encodeUtf8(JSON.stringify(part))))
  const sasl: ClientSasl =
    mechanism === 'OAUTHBEARER' ? { mechanism, token: `${parts.join('.')}.` } : { mechanism, username: user, password }
  const isAccepted = await connection.logIn(sasl)
  machine.log(`${isAccepted ? 'logs in' : 'fails to log in'} as ${user} with ${mechanism} and the ${password} password`)
}
