/**
 * A stand-in for the scheduler and the kubelet. It runs the command of each pending pod as a process, with the pod's variables,
 * and reports the exit code to the API server. There is no container: a volume is a folder, whose path replaces the mount path
 * in the command, and `samsa` is this build.
 */

import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, openSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import type { ControlPlane } from './control-plane.ts'

type Texts = Readonly<Record<string, string>>

interface Variable {
  readonly name: string
  readonly value?: string
  readonly valueFrom?: {
    readonly configMapKeyRef?: { readonly name: string; readonly key: string }
    readonly fieldRef?: { readonly fieldPath: string }
  }
}

interface Volume {
  readonly name: string
  readonly persistentVolumeClaim?: { readonly claimName: string }
  readonly configMap?: { readonly name: string }
}

interface Container {
  readonly name: string
  readonly image: string
  readonly command: readonly string[]
  readonly args: readonly string[]
  readonly env?: readonly Variable[]
  readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string }[]
}

export interface Pod {
  readonly metadata: { readonly name: string; readonly labels: Texts; readonly annotations?: Texts }
  readonly spec: { readonly containers: readonly [Container]; readonly volumes: readonly Volume[] }
}

export interface EndedPod extends Pod {
  readonly exitCode: number
  readonly log: string
}

/** What happens to a pod instead of its command. */
export type Mishap = (pod: Pod) => 'evicted' | 'killed' | undefined

/** The pods of a benchmark must all run at once. */
const RUNNING_MAX = 3
const KILLED = 137

export class PodRunner {
  readonly #plane: ControlPlane
  readonly #directory: string
  readonly #children = new Set<ChildProcess>()

  constructor(plane: ControlPlane, directory: string) {
    this.#plane = plane
    this.#directory = directory
    mkdirSync(directory)
    symlinkSync(fileURLToPath(new URL('../../../bin/samsa.js', import.meta.url)), join(directory, 'samsa'))
    process.prependListener('exit', () => {
      for (const { pid } of this.#children) process.kill(-pid!, 'SIGKILL')
    })
  }

  /** Runs pods until `work` has settled, and returns them in the order in which they ended. */
  async during(work: Promise<unknown>, mishap: Mishap = () => undefined): Promise<readonly EndedPod[]> {
    const started = new Map<string, Promise<unknown>>()
    const ended: EndedPod[] = []
    const isOver = work.then(() => true)
    while (!(await Promise.race([isOver, sleep(1_000, false)]))) {
      if (started.size - ended.length === RUNNING_MAX) continue
      const { items } = await this.#get<{ items: Pod[] }>('pods', '--field-selector=status.phase=Pending')
      const waiting = items.filter(({ metadata }) => !started.has(metadata.name))
      for (const pod of waiting.slice(0, RUNNING_MAX - (started.size - ended.length))) {
        const running = this.#run(pod, mishap(pod)).then((each) => ended.push(each))
        started.set(pod.metadata.name, running)
      }
    }
    await Promise.all(started.values())
    return ended
  }

  /** A claim that is deleted and created again is another, empty folder. */
  async folderOfClaim(name: string): Promise<string> {
    const { metadata } = await this.#get<{ metadata: { uid: string } }>('persistentvolumeclaim', name)
    const folder = join(this.#directory, metadata.uid)
    mkdirSync(folder, { recursive: true })
    return folder
  }

  async #run(pod: Pod, mishap: ReturnType<Mishap>): Promise<EndedPod> {
    const [{ name, image }] = pod.spec.containers
    const { exitCode, log } = mishap === undefined ? await this.#execute(pod) : { exitCode: KILLED, log: '' }
    const terminated = { exitCode, finishedAt: new Date().toISOString() }
    const status = {
      phase: exitCode === 0 ? 'Succeeded' : 'Failed',
      containerStatuses: [{ name, image, state: { terminated } }],
      conditions: mishap === 'evicted' ? [{ type: 'DisruptionTarget', status: 'True' }] : [],
    }
    const patch = ['patch', 'pod', pod.metadata.name, '--subresource=status', '--patch', JSON.stringify({ status })]
    await this.#plane.kubectl(...patch).catch(async (error) => {
      // The controller deletes the other pods of a Job that has failed.
      if ((await this.#plane.kubectl('get', 'pod', pod.metadata.name, '--ignore-not-found')) !== '') throw error
    })
    return { exitCode, log, ...pod }
  }

  async #execute(pod: Pod): Promise<Pick<EndedPod, 'exitCode' | 'log'>> {
    const [{ command, args, env: variables = [], volumeMounts }] = pod.spec.containers
    const home = join(this.#directory, pod.metadata.name)
    mkdirSync(home)
    const env: Record<string, string> = { PATH: `${this.#directory}:${dirname(process.execPath)}:/usr/bin:/bin` }
    for (const variable of variables) env[variable.name] = await this.#valueOf(variable, pod)
    // The kubelet expands $(NAME) and $$ before the shell sees them.
    let words = [...command, ...args].map((word) =>
      word.replace(/\$\$|\$\((\w+)\)/g, (all, name?: string) => (name === undefined ? '$' : (env[name] ?? all))),
    )
    for (const { name, mountPath } of volumeMounts) {
      const folder = await this.#folderOf(pod.spec.volumes.find((volume) => volume.name === name)!, home)
      words = words.map((word) => word.replace(new RegExp(`(?<=[ "])${mountPath}(?=/)`, 'g'), folder))
    }
    const log = openSync(join(home, 'log'), 'w')
    const child = spawn(words[0]!, words.slice(1), { cwd: home, env, stdio: ['ignore', log, log], detached: true })
    this.#children.add(child)
    const [code] = (await once(child, 'exit')) as [number | null]
    this.#children.delete(child)
    return { exitCode: code ?? KILLED, log: readFileSync(join(home, 'log'), 'utf8') }
  }

  async #valueOf({ name, value, valueFrom }: Variable, { metadata }: Pod): Promise<string> {
    const entry = valueFrom?.configMapKeyRef
    const field = /^metadata\.(labels|annotations)\['(.*)'\]$/.exec(valueFrom?.fieldRef?.fieldPath ?? '')
    const ofField = field === null ? undefined : metadata[field[1] as 'labels' | 'annotations']?.[field[2]!]
    const found = entry === undefined ? (value ?? ofField) : (await this.#configMap(entry.name))[entry.key]
    if (found === undefined) throw new Error(`the variable ${name} of ${metadata.name} has no value`)
    return found
  }

  async #folderOf({ persistentVolumeClaim, configMap }: Volume, home: string): Promise<string> {
    if (persistentVolumeClaim !== undefined) return this.folderOfClaim(persistentVolumeClaim.claimName)
    const folder = join(home, configMap!.name)
    mkdirSync(folder)
    for (const [key, text] of Object.entries(await this.#configMap(configMap!.name)))
      writeFileSync(join(folder, key), text)
    return folder
  }

  async #configMap(name: string): Promise<Texts> {
    return (await this.#get<{ data: Texts }>('configmap', name)).data
  }

  async #get<T>(...args: readonly string[]): Promise<T> {
    return JSON.parse(await this.#plane.kubectl('get', ...args, '--output=json')) as T
  }
}
