/**
 * What must follow each call, and the invariants that check it. A new API does not compile until it has an entry here, and a test
 * fails if an entry names an invariant that does not exist. A campaign lists the consequences that it never checked after a
 * successful call (`run/checked-consequences.ts`).
 */

import type { ApiName } from '../facts/facts.ts'
import type { FactType } from '../model/facts.ts'

export interface Consequence {
  /** What must be true after a success. */
  readonly follows: string
  readonly invariant: string
  /** The type of the facts, after a success, at which it is checked. Default: it is checked with the response. */
  readonly at?: FactType
}

/** Each string is the name of an invariant. */
type Entry =
  | {
      readonly kind: 'change'
      readonly success: readonly [Consequence, ...Consequence[]]
      /** Checks that a refusal has a cause. */
      readonly refusal: string
      /** Checks that nothing changes but what a valid request asks for, and so nothing after an error or with `validateOnly`. */
      readonly nothingElse: string
    }
  /** Its response must be complete, and equal the model's state at some moment between the request and the response. */
  | { readonly kind: 'description'; readonly success: readonly [Consequence, ...Consequence[]] }
  /** Producers, consumers and nodes call it all the time. */
  | { readonly kind: 'traffic'; readonly invariants: readonly [string, ...string[]] }

const by = (invariant: string, follows: string, at?: FactType): Consequence => ({
  invariant,
  follows,
  ...(at && { at }),
})
const description = (invariant: string, what: string): Entry => ({
  kind: 'description',
  success: [by(invariant, `it shows ${what}`)],
})
const traffic = (...invariants: [string, ...string[]]): Entry => ({ kind: 'traffic', invariants })

/** The invariant that checks the response of a success also checks refusals. */
function change(
  nothingElse: string,
  first: Consequence,
  ...others: readonly Consequence[]
): Entry & { kind: 'change' } {
  return { kind: 'change', success: [first, ...others], refusal: first.invariant, nothingElse }
}

const ONLY_TOPICS = 'S32 only requests change topics'
const ONLY_SECURITY = 'S43 only requests change security'
const TOPICS = 'S32 topic changes'
const SECURITY = 'S43 security changes take effect'
const MAINTENANCE = 'S21 maintenance has its effect'
const REPLICAS = 'S7 replicas follow the image'
const METADATA = 'S31 described metadata'
const GROUP_ERRORS = 'S16 errors have a cause'
const GROUPS = 'S16 groups are described as they are'
const OFFSETS = 'S17 offsets are deleted for a cause'
const TRANSACTION_RESPONSES = 'S12 responses agree with the transaction state'
const TRANSACTION_STATES = 'S12 transaction states have a cause'
const VOTERS = 'S6 voters change as requested'
const RESETS = 'S65 a reset counts at once'
const SHARE_STORAGE = 'S67 share states are stored as requested'
const SHARE_ERRORS = 'S68 share errors have a cause'
const SHARE_STATES = 'S64 only a newer share state replaces one'

const ofSettings = change(
  ONLY_TOPICS,
  by('S32 setting changes', 'the resource has exactly the requested settings'),
  by(REPLICAS, 'the replicas use the settings', 'NodeTick'),
)
const followsVoters = by('S6 nodes follow the voters in their logs', 'nodes count these voters', 'VotersAdopted')
const aclsApply = by('S41 ACLs are enforced', 'the ACLs decide requests', 'Served')

export const consequences: { readonly [Name in ApiName]: Entry } = {
  CreateTopics: change(
    ONLY_TOPICS,
    by(TOPICS, 'the topic is committed with its partitions and settings'),
    by(REPLICAS, 'its brokers have its replicas', 'NodeTick'),
  ),
  CreatePartitions: change(
    ONLY_TOPICS,
    by(TOPICS, 'the partitions are committed on the requested brokers'),
    by(REPLICAS, 'their brokers have their replicas', 'NodeTick'),
  ),
  DeleteTopics: change(
    ONLY_TOPICS,
    by(TOPICS, 'the deletion is committed'),
    by('S7 shown as committed', 'brokers no longer show the topic', 'MetadataResponse'),
    by('L7 leftovers go', 'its directories are deleted', 'NodeTick'),
  ),
  AlterConfigs: ofSettings,
  IncrementalAlterConfigs: ofSettings,
  DeleteRecords: {
    ...change(
      'S1 retention deletes what it may',
      by('S1 deletions last', 'the log starts at the offset'),
      by('S1 deletions wait for the followers', 'the followers have deleted the records'),
      by('S1 deletions last', 'a restart does not bring them back', 'LogLoaded'),
    ),
    refusal: 'S30 record deletions',
  },
  AlterReplicaLogDirs: change(REPLICAS, by('S30 log directories', 'the replica is in the directory')),
  Metadata: {
    kind: 'description',
    success: [
      by(METADATA, 'it shows the live brokers and the requested topics'),
      by('S7 shown as committed', 'it shows their partitions'),
    ],
  },
  DescribeTopicPartitions: description(METADATA, 'a page of the partitions'),
  DescribeConfigs: description('S31 described settings', 'the requested settings, with their values and sources'),
  ListConfigResources: description('S31 described settings', 'the resources of the requested types'),
  DescribeLogDirs: description('S30 log directories', 'the replicas and their sizes'),
  DescribeProducers: description('S30 described producers', 'the producers of the log'),

  ElectLeaders: change(
    'S21 leaders are elected by the rules',
    by(MAINTENANCE, 'the new leader is committed'),
    by('S6 partition leaders are as committed', 'it leads', 'ReplicaRoleChanged'),
  ),
  AlterPartitionReassignments: change(
    'S21 reassignments follow their requests',
    by(MAINTENANCE, 'the target or the cancellation is committed'),
    by('S21 reassignments follow their requests', 'the replicas change as requested', 'ControllerDecided'),
  ),
  ListPartitionReassignments: description(MAINTENANCE, 'the reassignments in progress'),
  UpdateFeatures: change(
    ONLY_TOPICS,
    by(MAINTENANCE, 'the levels are committed'),
    by(METADATA, 'nodes advertise the levels', 'ApiVersionsResponse'),
  ),
  UnregisterBroker: change(
    'S21 brokers are fenced and unfenced for a reason',
    by(MAINTENANCE, 'the broker is not registered'),
  ),
  UnregisterController: change(
    'S21 only requests unregister controllers',
    by('S21 controllers are unregistered as requested', 'the controller is not registered'),
  ),
  AddRaftVoter: change(VOTERS, by(VOTERS, 'the voters are committed with the new one'), followsVoters),
  RemoveRaftVoter: change(VOTERS, by(VOTERS, 'the voters are committed without it'), followsVoters),
  UpdateRaftVoter: change(
    VOTERS,
    by(VOTERS, 'the voter set has its address'),
    by('S6 voters are called at their addresses', 'the voter is called there', 'VoterCalled'),
  ),
  DescribeQuorum: {
    kind: 'description',
    success: [
      by('S31 described quorum', 'it shows the leader and a committed high watermark'),
      by('S31 described replicas', 'it shows the voters and observers'),
    ],
  },
  DescribeCluster: description(METADATA, 'the brokers'),
  ApiVersions: description(METADATA, 'the feature levels'),

  CreateAcls: change(
    ONLY_SECURITY,
    by(SECURITY, 'each ACL is committed once'),
    by('S44 ineffective ACLs are named', 'the log names those that can never apply'),
    aclsApply,
  ),
  DeleteAcls: change(ONLY_SECURITY, by(SECURITY, 'exactly the selected ACLs are listed and deleted'), aclsApply),
  AlterClientQuotas: change(
    ONLY_SECURITY,
    by(SECURITY, 'the quotas are committed'),
    by('S42 quotas are enforced', 'clients are throttled by them', 'Served'),
  ),
  AlterUserScramCredentials: change(
    ONLY_SECURITY,
    by(SECURITY, 'the credentials are committed'),
    by('S40 logins are verified', 'logins are verified by them', 'LoginEnded'),
  ),
  DescribeAcls: description('S43 described security', 'the selected ACLs'),
  DescribeClientQuotas: description('S43 described security', 'the selected quotas'),
  DescribeUserScramCredentials: description('S43 described security', 'the credentials of the users'),

  DeleteGroups: { ...change(OFFSETS, by(OFFSETS, 'no record of the group is left')), refusal: GROUP_ERRORS },
  OffsetDelete: {
    ...change(OFFSETS, by(OFFSETS, 'the offsets of unsubscribed topics are gone')),
    refusal: GROUP_ERRORS,
  },
  ListGroups: description(GROUPS, 'the groups of the coordinator that pass the filters'),
  DescribeGroups: description(GROUPS, 'the state and the members of a classic group'),
  ConsumerGroupDescribe: description(GROUPS, 'the epochs, members and assignments of a consumer group'),
  OffsetFetch: description('S17 committed positions stay', 'the committed offsets'),
  FindCoordinator: description(METADATA, 'the leader of the partition that has the key'),

  AlterShareGroupOffsets: change(
    RESETS,
    by(RESETS, 'the group starts at the offsets'),
    by(RESETS, 'new sessions get the records from there', 'RecordsAcquired'),
  ),
  DeleteShareGroupOffsets: change(RESETS, by(RESETS, 'the group has no state for the topics')),
  ShareGroupDescribe: description(GROUPS, 'the epochs, members and assignments of a share group'),
  DescribeShareGroupOffsets: {
    kind: 'description',
    success: [by('S62 share offsets are shown as stored', 'it shows the start offsets and lags', 'RequestAnswered')],
  },

  WriteTxnMarkers: {
    ...change(
      'S12 transactions are atomic',
      by('S12 acknowledged markers are committed', 'the marker is committed'),
      by('S13 read committed', 'consumers get the outcome of the transaction', 'Fetched'),
    ),
    refusal: 'S30 transactional produces',
  },
  DescribeTransactions: description('S31 described transactions', 'the committed state of each id'),
  ListTransactions: description('S31 described transactions', 'the ids that pass the filters'),

  Produce: traffic(
    'S30 produces',
    'S1 acknowledged records survive',
    'S4 acknowledged by enough replicas',
    'S10 idempotence',
  ),
  Fetch: traffic(
    'S30 fetches',
    'S5 consistent read',
    'S13 read committed',
    'S2 the quorum leader compares logs correctly',
  ),
  ListOffsets: traffic('S5 offsets for times', 'S9 shown is committed'),
  OffsetForLeaderEpoch: traffic('S30 fetches'),

  JoinGroup: traffic(GROUP_ERRORS, 'S16 generations have the joined members'),
  SyncGroup: traffic(GROUP_ERRORS, 'S16 one partition has one owner'),
  Heartbeat: traffic(GROUP_ERRORS, 'S16 members are removed for a cause'),
  LeaveGroup: traffic(GROUP_ERRORS, 'L6 silent members are removed'),
  ConsumerGroupHeartbeat: traffic(GROUP_ERRORS, 'S16 members hear what is on record', 'L6 partitions find a reader'),
  OffsetCommit: traffic(GROUP_ERRORS, 'S17 committed positions stay', 'S17 dead generations commit nothing'),

  ShareGroupHeartbeat: traffic(GROUP_ERRORS, 'S16 members hear what is on record', 'L6 partitions find a reader'),
  ShareFetch: traffic(
    'S60 a record has one holder',
    'S62 deliveries are counted',
    'S63 share groups get committed records',
    'S68 share fetches acquire what is next',
    SHARE_ERRORS,
  ),
  ShareAcknowledge: traffic('S60 a record has one holder', 'S61 an accept is final', SHARE_ERRORS),
  InitializeShareGroupState: traffic(SHARE_STATES),
  DeleteShareGroupState: traffic(SHARE_STATES),
  ReadShareGroupState: traffic(SHARE_STORAGE),
  WriteShareGroupState: traffic(SHARE_STORAGE),
  ReadShareGroupStateSummary: traffic(SHARE_STORAGE),

  InitProducerId: traffic(TRANSACTION_RESPONSES, TRANSACTION_STATES, 'S15 fencing'),
  AddPartitionsToTxn: traffic(TRANSACTION_RESPONSES, TRANSACTION_STATES, 'S14 no orphaned transactions'),
  AddOffsetsToTxn: traffic(TRANSACTION_RESPONSES, TRANSACTION_STATES),
  TxnOffsetCommit: traffic(GROUP_ERRORS, 'S17 committed positions stay', 'S17 dead generations commit nothing'),
  EndTxn: traffic(TRANSACTION_RESPONSES, TRANSACTION_STATES, 'S12 transactions are atomic', 'L5 transactions end'),

  GetTelemetrySubscriptions: traffic('S42 client metrics follow subscriptions'),
  PushTelemetry: traffic('S42 client metrics follow subscriptions'),

  SaslHandshake: traffic('S40 only sessions are served'),
  SaslAuthenticate: traffic('S40 logins are verified'),
  Envelope: traffic('S24 peers are understood', 'S41 ACLs are enforced', 'S7 answered is committed'),

  Vote: traffic('S6 votes follow the rules', 'S6 election safety'),
  BeginQuorumEpoch: traffic('S24 peers are understood', 'L3 the quorum has a leader and keeps it'),
  EndQuorumEpoch: traffic('S24 peers are understood', 'L3 no failover without a disturbance'),
  FetchSnapshot: traffic('S22 snapshots', 'S7 metadata matching'),
  BrokerRegistration: traffic('S21 registration answers', 'S21 brokers are fenced and unfenced for a reason'),
  BrokerHeartbeat: traffic('S21 heartbeats get their due', 'S21 brokers are fenced and unfenced for a reason'),
  ControllerRegistration: traffic('S24 peers are understood', 'L4 brokers are unfenced and metadata converges'),
  AlterPartition: traffic('S21 ISR changes get the right response', 'S21 ISRs change for a reason'),
  AllocateProducerIds: traffic('S21 producer ids are allocated once'),
  AssignReplicasToDirs: traffic(
    'S21 the controller refuses only for a reason',
    'S21 reassignments follow their requests',
  ),
}
