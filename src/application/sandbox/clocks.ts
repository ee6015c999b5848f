/** `Date`, `performance` and `process.hrtime`, in virtual time. */

import os from 'node:os'
import { replace } from './replace.ts'
import { currentSandbox } from './sandbox.ts'

export function installClocks(): void {
  replace(Date, 'now', ({ sandbox }) => sandbox.clock.wallMs())
  const simulatedDate = new Proxy(Date, {
    construct(target, args, newTarget) {
      const nowMs = args.length === 0 ? currentSandbox()?.clock.wallMs() : undefined
      return Reflect.construct(
        target,
        nowMs === undefined ? args : [nowMs],
        newTarget === simulatedDate ? target : newTarget,
      )
    },
    apply: (target) => new target(target.now()).toString(),
  }) as DateConstructor
  // Libraries recognize a date by `value.constructor === Date`.
  Date.prototype.constructor = simulatedDate
  globalThis.Date = simulatedDate

  replace(performance, 'now', ({ sandbox }) => sandbox.clock.monotonicUs() / 1000)
  const { timeOrigin } = performance
  Object.defineProperty(performance, 'timeOrigin', {
    configurable: true,
    get() {
      const clock = currentSandbox()?.clock
      return clock === undefined ? timeOrigin : clock.wallMs() - Math.floor(clock.monotonicUs() / 1000)
    },
  })
  replace(process.hrtime, 'bigint', ({ sandbox }) => BigInt(sandbox.clock.monotonicUs()) * 1000n)
  replace(process, 'hrtime', ({ sandbox }, [seconds, nanoseconds]: readonly [number, number] = [0, 0]) => {
    const us = sandbox.clock.monotonicUs() - seconds * 1_000_000 - Math.floor(nanoseconds / 1000)
    return [Math.floor(us / 1_000_000), (us % 1_000_000) * 1000]
  })
  replace(process, 'uptime', ({ sandbox }) => sandbox.clock.monotonicUs() / 1_000_000)
  replace(os, 'hostname', ({ sandbox }) => sandbox.name)
}
