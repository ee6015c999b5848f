/** The contract of a connection holds with TLS. `test/unit/real/tls` tests how one is opened. */

import { describe } from 'vitest'
import { CertificateAuthority } from '../../src/real/tls/certificates.ts'
import type { Network } from '../../src/world/network.ts'
import { realArm } from '../support/worlds/real-arm.ts'
import { incarnationSuite } from './incarnation.ts'
import { transferSuite } from './network.ts'

const authority = new CertificateAuthority('test')
const tls = { ca: authority.certificate, ...authority.issue({ commonName: 'node', hosts: ['127.0.0.1'] }) }

function secured(network: Network): Network {
  return {
    listen: (address, accept, done) => network.listen(address, accept, done, { ...tls, clientAuth: 'required' }),
    connect: (address, owner) => network.connect(address, owner, tls),
    ownName: (done) => network.ownName(done),
  }
}

describe.each(['direct', 'copied'] as const)('real, with TLS, bytes %s', (reading) => {
  const kind = realArm({ disk: 'memory', reading, wrapNetwork: secured })
  transferSuite(kind)
  incarnationSuite(kind)
})
