/** Cuts a stream of bytes into frames. */

/** No frame of a stage comes near this size. */
const FRAME_BYTES_MAX = 20_000_000

export class Frames {
  /** What belongs to no whole frame yet. */
  rest: Buffer = Buffer.alloc(0)

  /** The size that `rest` begins with. */
  get announced(): number | undefined {
    return this.rest.length < 4 ? undefined : this.rest.readInt32BE()
  }

  /** Whether that size is impossible. All further bytes are then ignored. */
  get isBroken(): boolean {
    const { announced = 4 } = this
    return announced < 4 || announced > FRAME_BYTES_MAX
  }

  /** Returns the frames that the chunk completes, each with its size. */
  add(chunk: Buffer): readonly Buffer[] {
    if (!this.isBroken) this.rest = Buffer.concat([this.rest, chunk])
    const frames: Buffer[] = []
    while (!this.isBroken && this.rest.length >= 4 + (this.announced ?? 0)) {
      const end = 4 + this.announced!
      frames.push(this.rest.subarray(0, end))
      this.rest = this.rest.subarray(end)
    }
    return frames
  }
}
