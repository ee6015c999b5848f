/** The error for an extension that cannot run as it is written. */

/** Its message says what is wrong and what to do. It is the user's mistake, and neither a violation nor a bug in samsa. */
export class ExtensionError extends TypeError {
  override readonly name = 'ExtensionError'
}
