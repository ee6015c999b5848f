/** The reason why a cluster cannot be verified. The message says what to do. */
export class VerifyError extends Error {
  override readonly name = 'VerifyError'
  readonly code: 'INVALID_OPTIONS' | 'UNUSABLE_CLUSTER'

  constructor(code: VerifyError['code'], message: string) {
    super(message)
    this.code = code
  }
}
