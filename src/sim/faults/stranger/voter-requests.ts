/**
 * Requests about the voters that change nothing. The error depends on the state of the quorum, so the invariants of the voters
 * judge the response. KIP-853.
 */

import { type Api, apis } from '../../../protocol/apis.ts'
import { METADATA_TOPIC, UPGRADE_TYPE } from '../../../protocol/constants.ts'
import { ZERO_UUID } from '../../../protocol/uuid.ts'
import { type ClusterView, OTHER_CLUSTER, type StrangeRequest, UNKNOWN_ID, UNKNOWN_NODE } from './invalid-request.ts'

/** What differs from a request about the receiver itself. Undefined if the cluster has nothing to refer to. */
type Flaw = (view: ClusterView) => object | undefined

function about(api: Api) {
  return (flaw: Flaw): StrangeRequest => ({
    api,
    body(view) {
      const { clusterId, node: voterId, directoryId: voterDirectoryId, address, epoch } = view
      const listeners = [{ name: 'CONTROLLER', ...address }]
      const own = { clusterId, voterId, voterDirectoryId, listeners, timeoutMs: 1000, currentLeaderEpoch: epoch }
      const fields = flaw(view)
      return fields && { ...own, ...levels(0, 1), ...fields }
    },
  })
}

function levels(minSupportedVersion: number, maxSupportedVersion: number) {
  return { kRaftVersionFeature: { minSupportedVersion, maxSupportedVersion } }
}

function description(...topics: readonly (readonly [name: string, ...partitions: number[]])[]): StrangeRequest {
  const listed = topics.map(([topicName, ...indexes]) => ({
    topicName,
    partitions: indexes.map((partitionIndex) => ({ partitionIndex })),
  }))
  return { api: apis.describeQuorum, body: () => ({ topics: listed }) }
}

const addition = about(apis.addRaftVoter)
const removal = about(apis.removeRaftVoter)
const update = about(apis.updateRaftVoter)
const otherDirectory = { voterDirectoryId: UNKNOWN_ID }
const upgrade = { feature: 'kraft.version', maxVersionLevel: 1, upgradeType: UPGRADE_TYPE.upgrade }

export const voterRequests = {
  'voter-twice': addition(() => otherDirectory),
  'voter-without-directory': addition(() => ({ voterId: UNKNOWN_NODE, voterDirectoryId: ZERO_UUID })),
  'voter-without-listener': addition(({ address }) => ({ listeners: [{ name: 'OTHER', ...address }] })),
  'voter-that-never-fetched': addition(() => ({ voterId: 0, ...otherDirectory })),
  'observer-with-other-directory': addition(({ observer }) => observer && { ...observer, ...otherDirectory }),
  'observer-that-does-not-listen': addition(
    ({ observer, address }) => observer && { ...observer, listeners: [{ name: 'CONTROLLER', ...address, port: 1 }] },
  ),
  'removal-in-other-cluster': removal(() => ({ clusterId: OTHER_CLUSTER })),
  'removal-of-other-directory': removal(() => otherDirectory),
  'removal-of-negative-id': removal(() => ({ voterId: -1 })),
  'update-without-change': update(() => ({})),
  'update-in-earlier-epoch': update(({ epoch }) => ({ currentLeaderEpoch: epoch - 1 })),
  'update-in-later-epoch': update(({ epoch }) => ({ currentLeaderEpoch: epoch + 1 })),
  'update-without-listener': update(() => ({ listeners: [] })),
  'update-to-closed-port': update(({ address }) => ({ listeners: [{ name: 'CONTROLLER', ...address, port: 1 }] })),
  'update-of-other-directory': update(() => ({ ...otherDirectory, ...levels(1, 1) })),
  'update-to-static-level': update(() => levels(0, 0)),
  'update-to-later-level': update(() => levels(2, 2)),
  'update-to-negative-level': update(() => levels(-1, 1)),
  'quorum-description': description([METADATA_TOPIC, 0]),
  'description-of-two-partitions': description([METADATA_TOPIC, 0, 1]),
  'description-of-two-topics': description([METADATA_TOPIC, 0], ['other', 0]),
  'trial-of-quorum-upgrade': {
    api: apis.updateFeatures,
    body: () => ({ featureUpdates: [upgrade], validateOnly: true, timeoutMs: 1000 }),
  },
} satisfies Record<string, StrangeRequest>
