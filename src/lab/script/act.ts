/** What a person can do to a running scene. Each act is one line of the fault script. */

/** Machines are named by a node's id or a client's name. */
export type Action =
  /** Turns a spare machine on. */
  | { readonly kind: 'start'; readonly who: string }
  /** `stop` is a clean shutdown, in which a consumer leaves its group. `isolate` cuts a node off from its peers. */
  | { readonly kind: 'kill' | 'stop' | 'power' | 'pause' | 'isolate' | 'commit'; readonly who: string }
  | { readonly kind: 'clock'; readonly who: string; readonly byMs: number }
  | { readonly kind: 'send'; readonly who: string; readonly count: number; readonly key?: string }
  /** Sends a tombstone. */
  | { readonly kind: 'delete'; readonly who: string; readonly key: string }
  /** `cut` closes a link in both directions, `block` only from `who` to `to`. */
  | { readonly kind: 'cut' | 'block'; readonly who: string; readonly to: string }
  | { readonly kind: 'delay'; readonly who: string; readonly to: string; readonly byMs: number }
  /** Loses the next request or response of this API on the link. Under TCP that resets its connection. */
  | { readonly kind: 'drop'; readonly who: string; readonly to: string; readonly api: string }
  /** `who` is an app, and `command` one of its commands. */
  | { readonly kind: 'do'; readonly who: string; readonly command: string }
  /** `who` is the cluster, the topic or a client. */
  | { readonly kind: 'set'; readonly who: string; readonly name: string; readonly value: string }
  | { readonly kind: 'partitions'; readonly who: string; readonly count: number }
  /** Reassigns a partition of the topic `who` to one broker. */
  | { readonly kind: 'move'; readonly who: string; readonly partition: number; readonly broker: string }

/** An action with its time. An action that has a duration lasts to the end of the run if `untilMs` is absent. */
export type Act = Action & { readonly atMs: number; readonly untilMs?: number }

/** Everything that was done to a scene. */
export interface Interventions {
  /** In time order. */
  readonly acts: readonly Act[]
  /** The ids of the switches that are on. */
  readonly switches: readonly string[]
}

export const untouched: Interventions = { acts: [], switches: [] }

/** More acts than anyone enters by hand. */
export const ACTS_MAX = 50
/** As many as the stage can show. */
export const PARTITIONS_MAX = 6

/** Whether the process is down while the action lasts. */
export function endsProcess({ kind }: Pick<Action, 'kind'>): boolean {
  return kind === 'kill' || kind === 'stop' || kind === 'power'
}

export function lasts(action: Pick<Action, 'kind'>): boolean {
  return endsProcess(action) || ['pause', 'isolate', 'cut', 'block', 'delay'].includes(action.kind)
}

export function isActive(act: Act, atMs: number): boolean {
  return lasts(act) && act.atMs <= atMs && atMs < (act.untilMs ?? Number.POSITIVE_INFINITY)
}

export function inTimeOrder(acts: readonly Act[]): readonly Act[] {
  return acts.toSorted((one, other) => one.atMs - other.atMs)
}
