/**
 * Facts are what the simulator observes of a cluster: trace events, requests and responses on the wire, and what happens to
 * processes and disks. The model adds the facts that it derives from them (`model/facts.ts`).
 */

import type { BrokerEvent } from '../../broker/observe/events.ts'
import type { apis } from '../../protocol/apis.ts'
import type { Decoded } from '../../protocol/schema.ts'
import type { SeenRequest } from './wire-tap.ts'

export interface AtNode {
  /** The node that emitted the event, or that the request was sent to. */
  readonly node: number
}

/** A trace event, with the node that emitted it. */
export type TraceFact = BrokerEvent & AtNode

export type TraceOf<Type extends TraceFact['type']> = TraceFact & { readonly type: Type }

type Apis = typeof apis

/** The capitalised keys of `apis`: `JoinGroup`. */
export type ApiName = Capitalize<keyof Apis>

type Body<Name extends ApiName, Side extends 'request' | 'response'> = Decoded<
  Apis[Uncapitalize<Name> & keyof Apis][Side]
>

export interface OnWire extends AtNode {
  /** One object for each request, which its response refers to. */
  readonly request: SeenRequest
  /** False if another node of the cluster sent the request. */
  readonly isFromClient: boolean
}

/** A request was sent. It may still be delayed or lost. */
export interface RequestFact<Name extends ApiName> extends OnWire {
  readonly type: `${Name}Request`
  readonly body: Body<Name, 'request'>
}

/** A response was sent. Bytes in its body are valid only until the listener returns. */
export interface ResponseFact<Name extends ApiName> extends OnWire {
  readonly type: `${Name}Response`
  readonly request: SeenRequest & { readonly body: Body<Name, 'request'> }
  readonly body: Body<Name, 'response'>
}

export type WireFact =
  | { readonly [Name in ApiName]: RequestFact<Name> | ResponseFact<Name> }[ApiName]
  /** Any request or response. It precedes the fact that is named after its API. */
  | (OnWire & { readonly type: 'Request'; readonly body: unknown })
  | (OnWire & { readonly type: 'Response'; readonly body: unknown })
  /** A frame does not parse, or a response matches no request. */
  | { readonly type: 'ProtocolViolated'; readonly message: string }

/** How a process ended. `failed-sync` is a kill after a sync had failed, so that unflushed pages may be gone. */
export type ProcessEnd = 'clean' | 'process-kill' | 'power-loss' | 'failed-sync'

export type MachineFact = AtNode &
  (
    | { readonly type: 'ProcessReady' }
    | { readonly type: 'ProcessEnded'; readonly how: ProcessEnd }
    /** The broker could not start or stop, or halted because of its directory. */
    | { readonly type: 'ProcessFailed'; readonly message: string; readonly cause: 'full-disk' | 'other' }
    /** The broker has halted for another reason, and not because it failed to apply a metadata record. */
    | { readonly type: 'ProcessHalted'; readonly message: string; readonly isDiskError?: boolean }
    /** The node could not apply a metadata record to its controller's state or to its image. */
    | { readonly type: 'ApplyFailed'; readonly to: 'controller' | 'image'; readonly recordType: string }
    /** The disk is empty now. `isCovered`: the durability contract allows this loss. */
    | { readonly type: 'DiskReplaced'; readonly isCovered: boolean }
    | { readonly type: 'LineLogged'; readonly message: string }
    /** The controller listens on this port from its next start on. */
    | { readonly type: 'ControllerMoved'; readonly port: number }
    /** `isCovered` means that the durability contract still applies. */
    | { readonly type: 'FileCorrupted'; readonly path: string; readonly position: number; readonly isCovered?: boolean }
  )
