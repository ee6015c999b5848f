/** `node:dns`. Every name resolves; where a connection leads is decided when it is opened. */

import dns from 'node:dns'
import { replace } from '../replace.ts'
import { IN_REAL_TIME, later, type Sandbox } from '../sandbox.ts'

const LOOKUP_US = 200

export function installNames(): void {
  const find = ({ network }: Sandbox, host: string) => network.addressOf(host || 'localhost')
  const lookups = {
    lookup(sandbox: Sandbox, host: string, options: unknown) {
      const found = { address: find(sandbox, host), family: 4 }
      const wantsAll = typeof options === 'object' && options !== null && 'all' in options && options.all === true
      return wantsAll ? { promised: [found], results: [[found]] } : { promised: found, results: Object.values(found) }
    },
    resolve4: (sandbox: Sandbox, host: string) => ({
      promised: [find(sandbox, host)],
      results: [[find(sandbox, host)]],
    }),
  }
  for (const [name, lookUp] of Object.entries(lookups)) {
    replace(dns, name, ({ sandbox }, host: string, ...rest: unknown[]) => {
      const { results } = lookUp(sandbox, host, rest[0])
      later(sandbox, LOOKUP_US, () => (rest.at(-1) as (...args: unknown[]) => void)(null, ...results))
    })
    replace(dns.promises, name, ({ sandbox }, host: string, options?: unknown) => {
      const { promised } = lookUp(sandbox, host, options)
      return new Promise((resolve) => later(sandbox, LOOKUP_US, () => resolve(promised)))
    })
  }
  for (const owner of [dns, dns.promises, dns.Resolver.prototype, dns.promises.Resolver.prototype]) {
    const isResolver = owner !== dns && owner !== dns.promises
    const others = Object.keys(dns).filter((name) => /^(resolve|reverse|lookupService)/.test(name))
    for (const name of others.filter((each) => isResolver || !(each in lookups))) {
      replace(owner, name, ({ sandbox }, host: unknown) => {
        if (String(host).includes('mongodb')) sandbox.refuse(`MongoDB (the name ${host})`, IN_REAL_TIME)
        sandbox.refuse(`dns.${name}`, 'use dns.lookup, or replace it by `effect`')
      })
    }
  }
}
