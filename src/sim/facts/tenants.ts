/** The clients that probe the security of a cluster (`plan/security.ts`). Each is the name of a machine, and its client id. */
export const TENANTS: readonly string[] = ['tenant-1', 'tenant-2']

/** The requests of tenants change nothing, so only the invariants about security see them. */
export function isTenant(clientId: string | null | undefined): boolean {
  return clientId?.startsWith('tenant-') === true && TENANTS.includes(clientId)
}
