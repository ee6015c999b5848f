/** The error for a file of a project that cannot be read exactly. */

/** Its message says where, why and what to do. It quotes no value, because any value may be a secret. */
export class ProjectError extends Error {
  override readonly name = 'ProjectError'
}
