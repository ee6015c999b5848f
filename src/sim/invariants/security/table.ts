/** The invariants of this folder. Each export watches every cluster. */

export { loginsAreVerified, onlySessionsAreServed } from './authentication.ts'
export { aclsAreEnforced } from './authorization.ts'
export { mutingEnds, quotasAreEnforced } from './quotas.ts'
export { securityChangesTakeEffect } from './security-changes.ts'
