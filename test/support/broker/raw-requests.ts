/** Requests of a given version to a `BrokerCluster`, from a client that ignores throttle times. */

import type { BrokerCluster } from '../../../src/properties/fixtures/broker-cluster.ts'
import type { Machine } from '../../../src/sim/programs/program.ts'
import { RawConnection } from '../../../src/sim/programs/security/raw-connection.ts'

/** Runs `use` with a new connection, whose client id is `raw`. It does not let time run. */
export function connected<T>(
  cluster: BrokerCluster,
  use: (connection: RawConnection) => Promise<T>,
  { id = 1, port = 9092, world = cluster.clientWorld } = {},
): Promise<T> {
  return RawConnection.use({ world, name: 'raw' } as unknown as Machine, { host: `node-${id}`, port }, use)
}
