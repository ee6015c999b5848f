/** The faults that apply to single messages on a link: delays and drops. */

import type { Flow, SegmentVerdict } from '../../sim/devices/sim-network/network-faults.ts'

type Link = Pick<Flow, 'from' | 'to'>

export class LinkFaults {
  readonly #delays: (Link & { readonly us: number; readonly untilUs: number })[] = []
  readonly #drops: (Link & { readonly api: string })[] = []

  delay(link: Link, us: number, untilUs: number): void {
    this.#delays.push({ ...link, us, untilUs })
  }

  dropNext(link: Link, api: string): void {
    this.#drops.push({ ...link, api })
  }

  /** What happens to a send that completes messages of these APIs. */
  verdictOn(flow: Link, apis: readonly string[], nowUs: number): SegmentVerdict | undefined {
    const isOnLink = ({ from, to }: Link): boolean => from === flow.from && to === flow.to
    const drop = this.#drops.findIndex((each) => isOnLink(each) && apis.includes(each.api))
    if (drop >= 0) {
      this.#drops.splice(drop, 1)
      return { kind: 'reset' }
    }
    const delay = this.#delays.findLast((each) => isOnLink(each) && nowUs < each.untilUs)
    return delay && { kind: 'delay', us: delay.us }
  }
}
