/** Validates topic names: 1 to 249 characters from `[a-zA-Z0-9._-]`, and not `.` or `..` (Kafka's `Topic.validate`). */

const LENGTH_MAX = 249

/** The problem with a name, or undefined. */
export function topicNameProblem(name: string): string | undefined {
  if (name === '') return 'the empty string is not allowed'
  if (name === '.' || name === '..') return `'${name}' is not allowed`
  if (name.length > LENGTH_MAX) return `the length of '${name}' is longer than the max allowed length ${LENGTH_MAX}`
  if (!/^[a-zA-Z0-9._-]+$/.test(name)) {
    return `'${name}' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'`
  }
  return undefined
}

/** Two names collide when they differ only in `.` and `_`, which metrics cannot tell apart. */
export function collisionKey(name: string): string {
  return name.replaceAll('.', '_')
}
