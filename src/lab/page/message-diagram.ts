/**
 * The space-time diagram: a lane per machine, time from left to right up to the cursor, and an arrow for each message from
 * its sending to its arrival. Responses are dashed. A message that never arrives ends in a red cross.
 */

import type { Step } from '../recording/change.ts'
import type { Message } from '../recording/message.ts'
import { elementOf } from './elements.ts'

/** A message that was sent this shortly before the end of the recording may still arrive. */
const IN_FLIGHT_US = 200_000
/** The maximum distance of a click from the line that it selects, in pixels. */
const REACH = 8
/** The time axis has at most this many ticks. */
const TICKS_MAX = 8

export interface Lane {
  readonly machine: number
  readonly name: string
  readonly isClient: boolean
}

/** A period in which a machine is not running, or has a faulty link or disk. */
export interface FaultSpan {
  readonly machine: number
  readonly fromUs: number
  readonly untilUs: number
  readonly isRunning?: boolean
}

export interface DiagramMoment {
  readonly messages: readonly Message[]
  readonly faults: readonly FaultSpan[]
  /** From top to bottom. Messages of other machines are left out. */
  readonly lanes: readonly Lane[]
  readonly atUs: number
  readonly endUs: number
  readonly windowUs: number
  /** Fades all other messages. */
  readonly highlighted?: ReadonlySet<Message> | undefined
  /** Whether requests are labelled, if there is room. */
  readonly isNamed?: boolean
}

type Point = readonly [x: number, y: number]

interface Drawn {
  readonly message: Message
  readonly from: Point
  readonly to: Point
}

export class MessageDiagram {
  readonly canvas = elementOf<HTMLCanvasElement>('messages')
  readonly #context = this.canvas.getContext('2d')!
  #drawn: readonly Drawn[] = []

  draw(moment: DiagramMoment): void {
    const { lanes, atUs, windowUs, faults } = moment
    const context = this.#context
    const { width, height } = this.canvas.getBoundingClientRect()
    if (width === 0) return
    // Setting the size also clears the canvas and resets its state.
    this.canvas.width = Math.round(width * devicePixelRatio)
    this.canvas.height = Math.round(height * devicePixelRatio)
    context.scale(devicePixelRatio, devicePixelRatio)
    const style = getComputedStyle(this.canvas)
    const em = Number.parseFloat(style.fontSize)
    Object.assign(context, {
      font: `${style.fontSize} ${style.fontFamily}`,
      textBaseline: 'middle',
      fillStyle: style.color,
    })
    const left = em + Math.max(...lanes.map(({ name }) => context.measureText(name).width))
    const x = (us: number): number => left + (1 + (us - atUs) / windowUs) * (width - left - 4)
    // The first lane has room for labels above it, and the last for labels and the time axis below it.
    const top = em
    const bottom = height - 2.3 * em
    const gap = (bottom - top) / Math.max(1, lanes.length - 1)
    const ys = new Map(lanes.map(({ machine }, index) => [machine, top + index * gap]))
    for (const { machine, name } of lanes) context.fillText(name, 0, ys.get(machine)!)
    context.rect(left, 0, width - left, height)
    context.clip()
    for (const us of ticksOf(moment, Math.min(TICKS_MAX, (width - left) / (5 * em)))) {
      const text = `${us / 1_000_000} s`
      const half = context.measureText(text).width / 2
      this.#line([x(us), 0], [x(us), height - 1.2 * em], style.borderTopColor, 1, [2, 4])
      if (x(us) - half > left && x(us) + half < width) context.fillText(text, x(us) - half, height - em / 2)
    }
    for (const y of ys.values()) this.#line([left, y], [x(atUs), y], style.borderTopColor, 1)
    for (const { machine, fromUs, untilUs, isRunning } of faults) {
      const y = ys.get(machine)
      if (y === undefined || fromUs > atUs) continue
      this.#line([x(fromUs), y], [x(Math.min(atUs, untilUs)), y], style.outlineColor, em / 3, isRunning ? [3, 6] : [])
    }
    this.#line([x(atUs), 0], [x(atUs), height - 1.2 * em], style.color, 1)
    this.#drawn = messagesInView(moment).map((message): Drawn => {
      const { sentUs, arrivedUs } = message
      const from = ys.get(message.from)!
      const to = ys.get(message.to)!
      const share = arrivedUs === undefined ? 0.4 : Math.min(1, (atUs - sentUs) / Math.max(1, arrivedUs - sentUs))
      return {
        message,
        from: [x(sentUs), from],
        to: [x(Math.min(atUs, arrivedUs ?? sentUs + windowUs / 100)), from + (to - from) * share],
      }
    })
    this.#drawMessages(moment, em, style.outlineColor)
    if (moment.isNamed) this.#drawNames(moment, em, [left, width])
  }

  /** The message whose line is nearest to the pointer, if one is within reach. */
  messageAt({ offsetX, offsetY }: MouseEvent): Message | undefined {
    const near = this.#drawn.map((drawn) => ({ ...drawn, distance: distanceTo([offsetX, offsetY], drawn) }))
    return near.filter(({ distance }) => distance <= REACH).sort((one, other) => one.distance - other.distance)[0]
      ?.message
  }

  #drawMessages({ lanes, highlighted, endUs, windowUs }: DiagramMoment, em: number, faultColour: string): void {
    const colours = legendColours()
    for (const { message, from, to } of this.#drawn) {
      const kind = kindOf(message, lanes)
      const isLost = message.arrivedUs === undefined && message.sentUs < endUs - IN_FLIGHT_US
      // A message that a cut link holds back would otherwise look like a lane.
      const isHeld = (message.arrivedUs ?? 0) - message.sentUs > 2 * windowUs
      this.#context.globalAlpha = (highlighted === undefined ? isHeld : !highlighted.has(message)) ? 0.2 : 1
      const colour = isLost ? faultColour : colours.get(kind)!
      this.#line(from, to, colour, em / (kind === 'other' ? 14 : 8), message.isResponse ? [5, 3] : [])
      if (!isLost) this.#arrowhead(from, to, colour, em / 2)
      if (!isLost) continue
      const [x, y] = to
      const arm = em / 4
      for (const side of [-arm, arm]) this.#line([x - arm, y - side], [x + arm, y + side], faultColour, 2)
    }
    this.#context.globalAlpha = 1
  }

  /** A name stands at its arrow's tail, in its colour. One that would overlap another or be clipped is left out. */
  #drawNames({ highlighted, lanes }: DiagramMoment, em: number, [left, right]: readonly [number, number]): void {
    const context = this.#context
    const written: { x: number; end: number; y: number }[] = []
    const colours = legendColours().set('other', String(context.fillStyle))
    context.setLineDash([])
    Object.assign(context, {
      strokeStyle: getComputedStyle(this.canvas).backgroundColor,
      lineWidth: 4,
      lineJoin: 'round',
    })
    // Newest first. ApiVersions is skipped because it only opens a connection.
    for (const { message, from, to } of this.#drawn.toReversed()) {
      if (message.isResponse || message.api === 'ApiVersions' || highlighted?.has(message) === false) continue
      const half = context.measureText(message.api).width / 2
      const x = from[0] - half
      const end = from[0] + half
      const y = from[1] + (to[1] > from[1] ? -0.6 : 0.7) * em
      if (
        x < left ||
        end > right ||
        written.some((other) => Math.abs(other.y - y) < em && x < other.end + em && other.x < end + em)
      )
        continue
      context.fillStyle = colours.get(kindOf(message, lanes))!
      context.fillRect(from[0] - em / 6, from[1] - em / 6, em / 3, em / 3)
      context.strokeText(message.api, x, y)
      context.fillText(message.api, x, y)
      written.push({ x, end, y })
    }
  }

  #arrowhead(from: Point, [x, y]: Point, colour: string, size: number): void {
    const angle = Math.atan2(y - from[1], x - from[0])
    const context = this.#context
    context.save()
    context.fillStyle = colour
    context.beginPath()
    context.moveTo(x, y)
    for (const side of [angle - 0.45, angle + 0.45])
      context.lineTo(x - size * Math.cos(side), y - size * Math.sin(side))
    context.fill()
    context.restore()
  }

  #line(from: Point, to: Point, strokeStyle: string, lineWidth: number, dash: number[] = []): void {
    const context = Object.assign(this.#context, { strokeStyle, lineWidth })
    context.setLineDash(dash)
    context.beginPath()
    context.moveTo(...from)
    context.lineTo(...to)
    context.stroke()
  }
}

export function messagesInView({ messages, lanes, atUs, windowUs }: DiagramMoment): readonly Message[] {
  const machines = new Set(lanes.map(({ machine }) => machine))
  return messages.filter(({ from, to, sentUs, arrivedUs = sentUs }) => {
    return sentUs <= atUs && arrivedUs >= atUs - windowUs && from !== to && machines.has(from) && machines.has(to)
  })
}

/** The periods in which nodes were down. */
export function downTimes(steps: readonly Step[]): readonly FaultSpan[] {
  const changes = steps.flatMap(({ atUs, change }) => (change.kind === 'node' ? [{ ...change, atUs }] : []))
  return changes.flatMap(({ node, state, atUs }, index) => {
    const next = changes.slice(index + 1).find((later) => later.node === node)
    return state === 'down' ? { machine: node, fromUs: atUs, untilUs: next?.atUs ?? Number.POSITIVE_INFINITY } : []
  })
}

/** The colour of each kind of message. They are read from the legend, so that both follow the theme. */
function legendColours(): Map<string, string> {
  const kinds = ['produce', 'copy', 'read', 'other']
  return new Map(kinds.map((kind) => [kind, getComputedStyle(elementOf(`colour-${kind}`)).borderTopColor]))
}

/** The round times in view: multiples of 1, 2 or 5 times a power of ten. */
function ticksOf({ atUs, windowUs }: DiagramMoment, countMax: number): readonly number[] {
  const leastUs = Math.max(1, windowUs / Math.max(1, countMax))
  const power = 10 ** Math.floor(Math.log10(leastUs))
  const stepUs = power * ([1, 2, 5].find((times) => times * power >= leastUs) ?? 10)
  const last = Math.floor(atUs / stepUs)
  return Array.from({ length: Math.ceil(windowUs / stepUs) }, (_, index) => (last - index) * stepUs).filter(
    (us) => us >= 0,
  )
}

function kindOf({ api, from, to, isOfMetadata }: Message, lanes: readonly Lane[]): string {
  if (api === 'Produce') return 'produce'
  if (!api.endsWith('Fetch') || isOfMetadata) return 'other'
  return lanes.some(({ machine, isClient }) => isClient && (machine === from || machine === to)) ? 'read' : 'copy'
}

function distanceTo([x, y]: Point, { from, to }: Drawn): number {
  const dx = to[0] - from[0]
  const dy = to[1] - from[1]
  const along = Math.min(1, Math.max(0, ((x - from[0]) * dx + (y - from[1]) * dy) / (dx * dx + dy * dy || 1)))
  return Math.hypot(x - from[0] - along * dx, y - from[1] - along * dy)
}
