/** How the client's end of a connection is secured. */

import type { TlsOptions } from '../world/tls.ts'
import type { ClientSasl } from './sasl/client-sasl.ts'

/** The fields that are present determine Kafka's `security.protocol`. The empty object is PLAINTEXT. */
export interface ClientSecurity {
  readonly tls?: TlsOptions
  readonly sasl?: ClientSasl
}
