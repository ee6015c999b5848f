/**
 * Finds the calls in a user's own code that have led to a request. A client sends from its queues and pools, when its caller is no
 * longer on the stack. So each promise and callback remembers the calls under which it was created.
 *
 * That takes a stack trace for each of them, so only a recorded run does it.
 */

import { createHook, executionAsyncResource } from 'node:async_hooks'
import { currentSandbox } from './sandbox.ts'

export interface OwnCall {
  readonly path: string
  readonly line: number
  readonly column: number
  /** The place at which the calling function begins. */
  readonly caller: string
  /** Set if it has not called the function of the call before it, but has passed that on as a callback. */
  readonly hasPassedCallback?: true
}

/** The innermost call comes first. */
export type Origin = readonly OwnCall[]

const FRAMES_MAX = 40
const CALLS_MAX = 16
const OF_CLIENTS = /node_modules.*kafka/

const origins = new WeakMap<object, Origin>()
/** For the clients that send from threads of their own, by instance and topic. */
const queued = new Map<string, Origin | undefined>()
/** By instance. */
const consumers = new Map<string | undefined, Origin>()
/** The places of all own calls, and of those that were made before the input began. */
const places = { all: new Set<string>(), ofStart: new Set<string>() }
/** The functions of Kafka's clients that have been on a stack, by their file. */
const clientFunctions = new Map<string, Set<string | null>>()
let isOwnFile: ((path: string) => boolean) | undefined

const hook = createHook({ init: (_id, _type, _trigger, resource) => rememberOrigin(resource) })

/** Follows the calls in the files that `isOwn` accepts, for as long as the work lasts. */
export async function withOrigins<T>(isOwn: (path: string) => boolean, work: () => Promise<T>): Promise<T> {
  isOwnFile = isOwn
  hook.enable()
  try {
    return await work()
  } finally {
    hook.disable()
    isOwnFile = undefined
    queued.clear()
    consumers.clear()
    places.all.clear()
    places.ofStart.clear()
    clientFunctions.clear()
  }
}

/** The origin of the code that is running. */
export function currentOrigin(): Origin | undefined {
  if (isOwnFile === undefined || currentSandbox() === undefined) return undefined
  const inherited = origins.get(executionAsyncResource())
  const calls = callsOnStack(isOwnFile)
  if (calls.length === 0) return inherited
  // A function that resumes after an `await` still has the callers with which it began.
  const resumed = inherited?.findIndex(({ caller }) => caller === calls.at(-1)!.caller) ?? -1
  const [next, ...outer] = inherited?.slice(resumed + 1) ?? []
  if (next === undefined) return calls.slice(0, CALLS_MAX)
  return [...calls, resumed < 0 ? { ...next, hasPassedCallback: true as const } : next, ...outer].slice(0, CALLS_MAX)
}

/** The input begins now. */
export function endStart(): void {
  for (const place of places.all) places.ofStart.add(place)
}

/** Whether this call was also made before the input began, or has started a consumer. It then belongs to no input. */
export function isOfStart(call: OwnCall): boolean {
  const place = placeOf(call)
  return places.ofStart.has(place) || [...consumers.values()].some(([first]) => placeOf(first!) === place)
}

/** Each as `path name`, with slashes. */
export function clientCalls(): readonly string[] {
  return [...clientFunctions].flatMap(([path, names]) =>
    [...names].map((name) => `${path.replaceAll('\\', '/')} ${name}`),
  )
}

function placeOf({ path, line, column }: OwnCall): string {
  return `${path}:${line}:${column}`
}

/** Lets an object, such as the bytes of a request, carry the current origin to a later event. */
export function rememberOrigin(carrier: object): void {
  const origin = currentOrigin()
  if (origin !== undefined) origins.set(carrier, origin)
}

export function originOf(carrier: object): Origin | undefined {
  return origins.get(carrier)
}

/** The code that is running has put a record into a queue. */
export function rememberQueued(topic: string): void {
  if (isOwnFile !== undefined) queued.set(`${currentSandbox()?.name} ${topic}`, currentOrigin())
}

export function originOfQueued(instance: string, topic: string): Origin | undefined {
  return queued.get(`${instance} ${topic}`)
}

/** The code that is running fetches, or looks for a coordinator. The latter may be a producer, or a consumer without topics. */
export function rememberConsumer(isFetching: boolean): void {
  const origin = currentOrigin()
  const name = currentSandbox()?.name
  if (origin !== undefined && (isFetching || !consumers.has(name))) consumers.set(name, origin)
}

/** The call that has started the consumer of this instance. If all instances have the same, it need not be named. */
export function originOfConsumer(instance: string | undefined): Origin {
  const distinct = new Map([...consumers.values()].map((origin) => [origin[0]!.caller, origin]))
  return consumers.get(instance) ?? (distinct.size === 1 ? [...distinct.values()][0]! : [])
}

function callsOnStack(isOwn: (path: string) => boolean): Origin {
  const { prepareStackTrace, stackTraceLimit } = Error
  const trace = { stack: [] as NodeJS.CallSite[] }
  Error.prepareStackTrace = (_, sites) => sites
  Error.stackTraceLimit = FRAMES_MAX
  Error.captureStackTrace(trace)
  const { stack } = trace
  Object.assign(Error, { prepareStackTrace, stackTraceLimit })
  // V8 returns text if it is already preparing another trace.
  return (Array.isArray(stack) ? stack : []).flatMap((site) => {
    const path = site.getFileName() ?? ''
    if (OF_CLIENTS.test(path)) clientFunctions.getOrInsert(path, new Set()).add(site.getFunctionName())
    if (site.isAsync() || !isOwn(path)) return []
    const caller = `${path}:${site.getEnclosingLineNumber()}:${site.getEnclosingColumnNumber()}`
    const call = { path, line: site.getLineNumber()!, column: site.getColumnNumber()!, caller }
    places.all.add(placeOf(call))
    return call
  })
}
