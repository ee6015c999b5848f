/** Checks TLS options before they are used, and whether they may replace those of an open listener. KIP-226, KIP-978. */

import { X509Certificate } from 'node:crypto'
import { rootCertificates } from 'node:tls'
import { caught } from '../../world/caught.ts'
import { NetworkError } from '../../world/network.ts'
import type { TlsOptions, TlsRenewal, TlsUse } from '../../world/tls.ts'
import { shown } from './failures.ts'
import { certificatesOf } from './secure-context.ts'
import { isIssuedBy, isMeantFor, isValidNow } from './stores/identities.ts'

export function tlsProblem(options: TlsOptions, { isServer, renewal }: TlsUse): string | undefined {
  const side = isServer ? 'server' : 'client'
  const problem = caught(NetworkError, () => {
    const own = certificatesOf(options, side).chain?.[0]
    if (renewal === undefined) return undefined
    const old = certificatesOf(renewal.previous, side).chain?.[0]
    return identityProblem(old, own, renewal) ?? (renewal.isBetweenNodes ? trustProblem(options, renewal) : undefined)
  })
  return problem instanceof NetworkError ? problem.message : problem
}

function identityProblem(
  old: X509Certificate | undefined,
  own: X509Certificate | undefined,
  { keepsSubject, keepsHosts }: TlsRenewal,
): string | undefined {
  if (old === undefined || own?.raw.equals(old.raw)) return undefined
  if (own === undefined) return 'its key cannot be removed at runtime'
  if (!isValidNow(own)) return `the new certificate is valid only from ${own.validFrom} to ${own.validTo}`
  if (keepsSubject && own.subject?.toLowerCase() !== old.subject?.toLowerCase())
    return `the new certificate is for ${shown(own.subject)} instead of ${shown(old.subject)}, which needs ssl.allow.dn.changes=true`
  const hostsOf = ({ subjectAltName }: X509Certificate) => subjectAltName?.toLowerCase().split(', ') ?? []
  const lost = keepsHosts ? hostsOf(old).find((host) => !hostsOf(own).includes(host)) : undefined
  return lost && `the new certificate lacks the name ${lost}, which needs ssl.allow.san.changes=true`
}

/** Nodes change one after the other, so one with the old stores and one with the new ones must accept each other. */
function trustProblem(options: TlsOptions, { previous }: TlsRenewal): string | undefined {
  const isMutual = (previous.clientAuth ?? 'none') !== 'none'
  for (const side of isMutual ? (['server', 'client'] as const) : (['server'] as const)) {
    const old = certificatesOf(previous, side)
    const own = certificatesOf(options, side)
    if (!isMeantFor(own.chain![0], side))
      return `nodes use the new certificate as a ${side}, which its key usage forbids`
    // A node that does not trust itself, such as the only one of a cluster, says nothing about what the others trust.
    if (!isTrusted(old.chain!, old.trusted)) continue
    if (!isTrusted(own.chain!, old.trusted))
      return 'other nodes would not trust the new certificate; first add its issuer to the trust store of every node'
    if (![old, own].every(({ chain }) => isTrusted(chain!, own.trusted)))
      return "the new trust store lacks the issuer of this node's certificate; first replace the certificate of every node"
  }
  return undefined
}

function isTrusted(chain: readonly X509Certificate[], trusted: readonly X509Certificate[] | undefined): boolean {
  const anchors = trusted ?? rootCertificates.map((text) => new X509Certificate(text))
  return chain.some((each) => anchors.some((anchor) => anchor.raw.equals(each.raw) || isIssuedBy(each, anchor)))
}
