/**
 * An error that is created often and passed to callbacks as a value, such as the end of a connection. Its stack would show
 * only the event loop, and capturing it takes most of the time to create an error, so it has none in V8.
 */
export class StacklessError extends Error {
  constructor(message: string, options?: ErrorOptions) {
    const limit: unknown = Reflect.get(Error, 'stackTraceLimit')
    // `Reflect.set` does not throw if the built-ins are frozen.
    const isLowered = typeof limit === 'number' && Reflect.set(Error, 'stackTraceLimit', 0)
    super(message, options)
    if (isLowered) Reflect.set(Error, 'stackTraceLimit', limit)
  }
}
