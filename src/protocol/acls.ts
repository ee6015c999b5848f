/**
 * The vocabulary of ACLs: operations, resource types, pattern types and permission types, with the numbers that requests
 * and metadata records use for them (KIP-140, KIP-290). The names are those that `kafka-acls.sh` accepts.
 */

export const aclOperation = Object.freeze({
  All: 2,
  Read: 3,
  Write: 4,
  Create: 5,
  Delete: 6,
  Alter: 7,
  Describe: 8,
  ClusterAction: 9,
  DescribeConfigs: 10,
  AlterConfigs: 11,
  IdempotentWrite: 12,
  CreateTokens: 13,
  DescribeTokens: 14,
  TwoPhaseCommit: 15,
})

export const aclResourceType = Object.freeze({
  Topic: 2,
  Group: 3,
  Cluster: 4,
  TransactionalId: 5,
  DelegationToken: 6,
  User: 7,
})

/** The name of the only resource of the type `Cluster`. */
export const CLUSTER_NAME = 'kafka-cluster'
