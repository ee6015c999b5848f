/** Finds the instances that live, and have left their group or no longer fetch. Only their requests show that. */

import type { TrailStep } from './evidence.ts'

type Instance = Pick<TrailStep, 'who' | 'process'>

interface Heard extends Instance {
  /** Its last fetch, or its first request if it has never fetched. */
  sinceUs: number
  hasFetched: boolean
  /** By group, when it has left. */
  readonly left: Map<unknown, number>
}

/** A fetch of kafkajs waits for up to 5 s. */
const SILENCE_US = 6_000_000
const GROUPS_MAX = 100
const OF_MEMBERS = /^(JoinGroup|(ConsumerGroup|ShareGroup)?Heartbeat)$/
export const LEAVE = 'leave the group'

export class StoppedConsumers {
  readonly #heard = new Map<string, Heard>()

  note({ who, process }: Instance, api: string, body: Readonly<Record<string, unknown>>, atUs: number): void {
    const heard = this.#heard.getOrInsertComputed(who, () => ({
      who,
      process,
      sinceUs: atUs,
      hasFetched: false,
      left: new Map(),
    }))
    if (api === 'Fetch' || api === 'ShareFetch') Object.assign(heard, { sinceUs: atUs, hasFetched: true })
    else if (api === 'LeaveGroup' || body['memberEpoch'] === -1) {
      if (heard.left.size < GROUPS_MAX) heard.left.set(body['groupId'], atUs)
    } else if (OF_MEMBERS.test(api)) heard.left.delete(body['groupId'])
  }

  noteExit(who: string): void {
    this.#heard.delete(who)
  }

  /** One step for each such instance. A process that only produces has one too. */
  steps(nowUs: number): readonly TrailStep[] {
    return [...this.#heard.values()].flatMap(({ who, process, sinceUs, hasFetched, left }) => {
      const [leftUs] = left.values()
      if (leftUs === undefined && nowUs - sinceUs < SILENCE_US) return []
      const silence = hasFetched ? 'fetch for the last time' : 'connect, and never fetch'
      const site = `${process}: ${leftUs === undefined ? silence : LEAVE}`
      return { atUs: leftUs ?? sinceUs, who, process, site, kind: 'quit', marks: [] }
    })
  }
}
