/** What a lesson shows byte by byte: batches, requests or fetches of the run, each in a few views. */

import type { Bilingual } from '../bilingual.ts'
import type { ByteField } from '../bytes/field-reader.ts'
import type { RecordedScene } from '../recording/recorded-scene.ts'

export interface ByteView {
  readonly name: Bilingual
  readonly caption: Bilingual
  readonly bytes: Uint8Array
  /** They cover every byte once. */
  readonly fields: readonly ByteField[]
  /** The position of the first byte in its file. Default: 0. */
  readonly origin?: number
  /** The end of the path of the field that is selected at first. Default: the first field. */
  readonly focus?: string
}

export interface Sample {
  readonly atUs: number
  /** The page shows the samples of one kind at a time. */
  readonly kind: string
  /** When a later part, such as a response, appears. */
  readonly completeUs?: number | undefined
  readonly views: (isComplete: boolean) => readonly ByteView[]
}

export interface Inspector {
  /** The kind that is shown at first. */
  readonly kind: string
  /** In time order. */
  readonly samplesOf: (run: RecordedScene) => readonly Sample[]
  /** The view and the field that "Show me" opens. */
  readonly answer: { readonly view: number; readonly focus?: string }
}
