/** A user's file that cannot be used. The message says why, and what to do. */
export class FileError extends Error {
  override readonly name = 'FileError'
}
