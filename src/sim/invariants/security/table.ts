/** The invariants of this folder. Each export watches every cluster. */

export { loginsAreVerified, onlySessionsAreServed, sessionsLast } from './authentication.ts'
export { aclsAreEnforced } from './authorization.ts'
export { metricsFollowSubscriptions } from './client-metrics.ts'
export { describedSecurity } from './descriptions.ts'
export { aclsAreLoadedFirst } from './loading.ts'
export { denialsAreExplained, ineffectiveAclsAreNamed } from './log-lines.ts'
export { mutingEnds, quotasAreEnforced, throttlesHaveACause } from './quotas.ts'
export {
  connectionsAreClosedForACause,
  connectionsAreLimited,
  mutationsAreLimited,
  mutationsAreRefusedForACause,
} from './rates.ts'
export { onlyRequestsChangeSecurity, securityChangesTakeEffect } from './security-changes.ts'
