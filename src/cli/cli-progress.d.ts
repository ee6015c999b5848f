/** Types for the parts of cli-progress 3 that are used. The package has none. */
declare module 'cli-progress' {
  export interface SingleBarOptions {
    readonly format?: string
    readonly stream?: NodeJS.WriteStream
    readonly barsize?: number
    readonly hideCursor?: boolean
    readonly clearOnComplete?: boolean
    readonly stopOnComplete?: boolean
    readonly fps?: number
    readonly noTTYOutput?: boolean
    readonly notTTYSchedule?: number
  }
  export class SingleBar {
    constructor(options: SingleBarOptions)
    start(total: number, value: number, payload?: object): void
    setTotal(total: number): void
    update(value: number, payload?: object): void
    stop(): void
  }
}
