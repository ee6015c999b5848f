/**
 * What processes change in Node's modules while they load their own, as tracers, restify and graceful-fs do. The modules are
 * shared, so a process's changes are taken out before another one runs, and put back before it runs again.
 */

import type { Sandbox } from '../sandbox/sandbox.ts'

export type Properties = ReadonlyMap<string | symbol, PropertyDescriptor>

interface Patch {
  readonly owner: object
  readonly key: string | symbol
  /** The form of the property that is not in place at present. */
  other: PropertyDescriptor | undefined
}

export class Patches {
  readonly #owners = new Set<object>()
  readonly #bySandbox = new WeakMap<Sandbox, Patch[]>()
  #running: Sandbox | undefined
  /** Comparing is slow, so this exists only if the running process has loaded a file. */
  #before: Map<object, Properties> | undefined

  /** The present properties of the object are no patches. */
  watch(owner: object): void {
    this.#owners.add(owner)
    this.#before?.set(owner, propertiesOf(owner))
  }

  noteLoading(): void {
    if (this.#running === undefined) return
    this.#before ??= new Map([...this.#owners].map((owner) => [owner, propertiesOf(owner)]))
  }

  switchTo(sandbox: Sandbox | undefined): void {
    if (sandbox === this.#running) return
    if (this.#running !== undefined && this.#before !== undefined) this.#collect(this.#running, this.#before)
    for (const each of [this.#running, sandbox]) if (each !== undefined) this.#bySandbox.get(each)?.forEach(exchange)
    this.#running = sandbox
    this.#before = undefined
  }

  #collect(sandbox: Sandbox, before: ReadonlyMap<object, Properties>): void {
    const patches = this.#bySandbox.get(sandbox) ?? []
    for (const [owner, properties] of before) {
      for (const [key] of changesOf(owner, properties)) {
        const isKnown = patches.some((patch) => patch.owner === owner && patch.key === key)
        if (!isKnown) patches.push({ owner, key, other: properties.get(key) })
      }
    }
    this.#bySandbox.set(sandbox, patches)
  }
}

export function propertiesOf(owner: object): Properties {
  return new Map(Reflect.ownKeys(owner).map((key) => [key, Reflect.getOwnPropertyDescriptor(owner, key)!]))
}

/** The properties that were added or replaced. Node itself replaces many of its getters by their values on first use. */
export function changesOf(owner: object, before: Properties): readonly [string | symbol, PropertyDescriptor][] {
  const changes: [string | symbol, PropertyDescriptor][] = []
  for (const key of Reflect.ownKeys(owner)) {
    const old = before.get(key)
    const now = Reflect.getOwnPropertyDescriptor(owner, key)!
    if (old === undefined || ('value' in old && !Object.is(old.value, now.value))) changes.push([key, now])
  }
  return changes
}

function exchange(patch: Patch): void {
  const { owner, key, other } = patch
  patch.other = Reflect.getOwnPropertyDescriptor(owner, key)
  if (other === undefined) Reflect.deleteProperty(owner, key)
  else Reflect.defineProperty(owner, key, other)
}
