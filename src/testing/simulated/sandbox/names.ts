/** Host names. Only the brokers have one, and each has an address that exists only in the simulation. */

import dns from 'node:dns'
import { replace } from './replace.ts'
import { later, type Sandbox } from './sandbox.ts'

const LOOKUP_US = 200

/** Returns the name of the broker that has this name or address, and refuses any other host. */
export function brokerAt(sandbox: Sandbox, host: string, what: string): string {
  const name = sandbox.hosts.find((each) => each === host || addressOf(sandbox, each) === host)
  if (name !== undefined) return name
  return sandbox.refuse(
    what,
    'give the Kafka client the `bootstrap` that main receives; replace another service by `effect`, or serve its HTTP calls with `http`, which only the global fetch and node:http reach; let a server listen on 0.0.0.0',
  )
}

export function addressOf({ hosts }: Sandbox, name: string): string {
  return `10.0.0.${hosts.indexOf(name) + 1}`
}

export function installNames(): void {
  const find = (sandbox: Sandbox, host: string) => addressOf(sandbox, brokerAt(sandbox, host, `the host name ${host}`))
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
      replace(owner, name, ({ sandbox }) => sandbox.refuse(`dns.${name}`, 'use dns.lookup, or replace it by `effect`'))
    }
  }
}
