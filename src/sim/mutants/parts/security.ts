/** Bugs in authentication and authorization. */

import { aclOperation } from '../../../protocol/acls.ts'
import type { Mutant } from '../mutant.ts'
import { secured } from '../topologies.ts'

/** `allow.everyone.if.no.acl.found` applies whenever no ACL matches the user and the operation. */
export const aclsOfOthersIgnored: Mutant = {
  name: 'kafka-14435-acls-of-others-ignored',
  story:
    'An operator restricts a topic to one user. Everybody else can still read it, because none of its ACLs is about them.',
  source: 'KAFKA-14435',
  fault: 'no fault',
  topology: secured(1),
  invariants: ['S41 ACLs are enforced'],
  replace: () => ({
    authorization: { permits: ({ isAllowed, isDenied }, allowsEveryone) => !isDenied && (isAllowed || allowsEveryone) },
  }),
}

/** An ACL that allows a request takes precedence over one that denies it. */
export const allowOverridesDeny: Mutant = {
  name: 'kip-11-allow-overrides-deny',
  story: 'An operator denies one user a topic that is open to many. The user keeps access.',
  source: 'KIP-11',
  fault: 'no fault',
  topology: secured(1),
  invariants: ['S41 ACLs are enforced', 'S32 only requests change topics'],
  replace: () => ({
    authorization: { permits: ({ hasAcls, isAllowed }, allowsEveryone) => (hasAcls ? isAllowed : allowsEveryone) },
  }),
}

/** Allowing Read, Write, Delete or Alter does not allow Describe. */
export const impliedOperationsIgnored: Mutant = {
  name: 'kip-801-implied-operations-ignored',
  story: 'A user who may read a topic is denied its metadata, and so cannot find its leaders.',
  source: 'KIP-11; KIP-801',
  fault: 'no fault',
  topology: secured(1),
  invariants: ['S41 ACLs are enforced'],
  replace: () => ({
    authorization: { concerns: (acl, operation) => acl.operation === operation || acl.operation === aclOperation.All },
  }),
}

/** The controller checks a forwarded request against the permissions of the broker that forwarded it. */
export const forwardedAsTheBroker: Mutant = {
  name: 'kip-590-forwarded-as-the-broker',
  story: 'Brokers are super users, so every client can create and delete topics and ACLs.',
  source: 'KIP-590',
  fault: 'no fault',
  topology: secured(2),
  invariants: ['S41 ACLs are enforced', 'S32 only requests change topics'],
  replace: () => ({ authorization: { forwardedAs: 'broker' } }),
}

/** The partitions of a fetch session are authorized only when the session is created. */
export const fetchSessionOutlivesItsAcl: Mutant = {
  name: 'kip-227-fetch-session-outlives-its-acl',
  story: 'An operator revokes the access of a running consumer. It continues to read until its session ends.',
  source: 'constructed, in the fetch sessions of KIP-227',
  fault: 'no fault',
  topology: secured(1),
  invariants: ['S41 ACLs are enforced'],
  replace: () => ({ authorization: { checksFetchSession: 'on-creation' } }),
}

/** The authorizer compares a subnet with the client's address as text, as it does with other hosts. */
export const subnetComparedAsText: Mutant = {
  name: 'kip-1276-subnet-compared-as-text',
  story: 'An operator allows or denies access for a subnet. The ACL is stored, but it applies to no client.',
  source: 'constructed, in the subnets of KIP-1276',
  fault: 'no fault',
  topology: secured(1),
  invariants: ['S41 ACLs are enforced'],
  replace: () => ({ authorization: { matchesSubnets: false } }),
}

/** A fetch with a replica id needs only the permission to read its topic. */
export const consumerFetchesAsAFollower: Mutant = {
  name: 'cve-2018-1288-consumer-fetches-as-a-follower',
  story: 'A consumer can pose as a follower, and so move the high watermark beyond what the real follower has.',
  source: 'CVE-2018-1288',
  fault: 'no fault',
  topology: secured(1),
  invariants: ['S41 ACLs are enforced'],
  replace: () => ({ authorization: { followersNeed: 'Topic:Read' } }),
}

/** A SASL listener serves requests before the handshake. */
export const servedWithoutAHandshake: Mutant = {
  name: 'kip-43-served-without-a-handshake',
  story: 'A client that skips authentication is served as the anonymous user.',
  source: 'KIP-43',
  fault: 'no fault',
  topology: secured(1),
  invariants: ['S40 only sessions are served'],
  replace: () => ({ authentication: { isServedBeforeHandshake: () => true } }),
}

/** An open listener keeps the SASL users with which it was opened. */
export const replacedPasswordStaysValid: Mutant = {
  name: 'kip-226-replaced-password-stays-valid',
  story:
    "An operator removes a user from a listener's login module. The change is committed and described, but the user can still log in.",
  source: 'KIP-226',
  fault: 'no fault',
  topology: secured(1),
  invariants: ['S40 logins are verified'],
  replace: () => ({ authentication: { followsChangedSettings: false } }),
}

/** The broker reports the lifetime of a session, but does not enforce it. */
export const sessionNeverExpires: Mutant = {
  name: 'kip-368-session-never-expires',
  story: 'A client whose token has expired, or whose password was changed, keeps its connection as long as it likes.',
  source: 'KIP-368; KAFKA-7352',
  fault: 'no fault',
  topology: secured(1),
  invariants: ['S40 only sessions are served'],
  replace: () => ({ authentication: { hasExpired: () => false } }),
}

/** The broker ends a session a second before the end that it has announced. */
export const sessionExpiresEarly: Mutant = {
  name: 'kip-368-session-expires-early',
  story: 'A client plans to re-authenticate in time, but loses its connection and the requests on it just before.',
  source: 'KIP-368',
  fault: 'no fault',
  topology: secured(1),
  invariants: ['S40 sessions last'],
  replace: () => ({ authentication: { hasExpired: (nowUs, expiresAtUs) => nowUs >= expiresAtUs - 1_000_000 } }),
}

/** Re-authentication does not compare the new principal with that of the session. */
export const renewedByAnotherUser: Mutant = {
  name: 'kip-368-renewed-by-another-user',
  story:
    'A client whose credentials were revoked keeps its session and its permissions by logging in as any other user.',
  source: 'KIP-368',
  fault: 'no fault',
  topology: secured(1),
  invariants: ['S40 logins are verified'],
  replace: () => ({ authentication: { mayRenew: () => true } }),
}
