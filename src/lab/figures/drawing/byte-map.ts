/** Lays out a record batch: a bar to scale, the fields of its header, and a line for each record with its text beside it. */

import { inBoth } from '../../bilingual.ts'
import { fitting, widthOf } from '../../motion/shape.ts'
import type { ByteBox, ByteMap } from '../figure.ts'
import { LINE, MARGIN, type Sheet } from './sheet.ts'

const BYTE_WIDTH = 19
const BOX_HEIGHT = 20
const VALUE_HEIGHT = 16
const GAP = 3
const TEXT_WIDTH_MIN = 150
const RECORDS_MAX = { low: 2, tall: 16 } as const
/** More records leave no room for a line of values under each. */
const DECODED_RECORDS_MAX = 6

export function drawByteMap(sheet: Sheet, { sizes, header, records }: ByteMap): void {
  drawBar(sheet, sizes)
  const headerWidths = header.map((box) => widthOfBox(sheet, box, true))
  drawBoxes(sheet, header, { widths: headerWidths, colour: 0, hasNames: true, hasValues: true })
  const shown = records.slice(0, sheet.options.isTall ? RECORDS_MAX.tall : RECORDS_MAX.low)
  const hasValues =
    shown.length <= DECODED_RECORDS_MAX && shown.some(({ boxes }) => boxes.some(({ value }) => value !== ''))
  const widths = (shown[0]?.boxes ?? []).map((_, column) =>
    Math.max(
      ...shown.map(({ boxes }) => (boxes[column] === undefined ? 0 : widthOfBox(sheet, boxes[column], hasValues))),
    ),
  )
  for (const [index, { part, boxes, text }] of shown.entries()) {
    const x = drawBoxes(sheet, boxes, {
      widths,
      colour: colourOfPart(part),
      hasNames: index === 0,
      hasValues,
    })
    const isBeside = sheet.right - x >= TEXT_WIDTH_MIN
    if (!isBeside) sheet.y += LINE + GAP
    const at = {
      x: isBeside ? x + 6 : MARGIN,
      y: sheet.y - GAP - BOX_HEIGHT / 2 - (hasValues && isBeside ? VALUE_HEIGHT : 0),
    }
    if (index === 0 && isBeside) sheet.text('quiet', { x: at.x, y: at.y - LINE - 1 }, inBoth('as text', '텍스트'))
    sheet.text('', at, fitting([sheet.say(text)], sheet.right - at.x))
  }
  const more = sizes.length - 1 - shown.length
  if (more <= 0) return
  sheet.text('quiet', { x: MARGIN, y: sheet.y + LINE / 2 }, inBoth(`… and ${more} more`, `… 외 ${more}개`))
  sheet.y += LINE
}

/** The header has the first colour, and the records take turns with two others. */
const colourOfPart = (index: number): number => (index === 0 ? 0 : 2 - (index % 2))

function drawBar(sheet: Sheet, sizes: readonly number[]): void {
  const perByte = (sheet.right - MARGIN) / sizes.reduce((sum, size) => sum + size, 0)
  let x = MARGIN
  for (const [index, size] of sizes.entries()) {
    const width = size * perByte
    const name = sheet.say(index === 0 ? inBoth('header', '헤더') : inBoth('record', '레코드'))
    const label = [`${name} ${size} B`, `${size} B`].find((each) => widthOf(each) + 8 <= width)
    const tile = { lines: label === undefined ? [] : [label], colour: colourOfPart(index) }
    sheet.tile(tile, { x, y: sheet.y, width: Math.max(1, width - 1), height: BOX_HEIGHT })
    x += width
  }
  sheet.y += BOX_HEIGHT + GAP
}

function widthOfBox(sheet: Sheet, { name, hex, value, isWrong }: ByteBox, hasValue: boolean): number {
  const texts = [sheet.say(name), hasValue ? value : '']
  return Math.max(hex.length * BYTE_WIDTH, ...texts.map((each) => widthOf(each, isWrong))) + 4
}

interface Style {
  readonly widths: readonly number[]
  readonly colour: number
  readonly hasNames: boolean
  readonly hasValues: boolean
}

/** Fills lines from left to right, and returns where the last box ends. */
function drawBoxes(sheet: Sheet, boxes: readonly ByteBox[], { widths, colour, hasNames, hasValues }: Style): number {
  const above = hasNames ? LINE : 0
  const height = BOX_HEIGHT + (hasValues ? VALUE_HEIGHT : 0)
  let x = MARGIN
  for (const [column, { name, hex, value, damaged, isWrong }] of boxes.entries()) {
    const width = widths[column] ?? hex.length * BYTE_WIDTH + 4
    if (x > MARGIN && x + width > sheet.right) {
      x = MARGIN
      sheet.y += above + height + GAP
    }
    const y = sheet.y + above
    const middle = x + width / 2
    if (hasNames) sheet.text(`middle ${isWrong ? 'bad' : 'quiet'}`, { x: middle, y: y - LINE / 2 }, name)
    sheet.tile({ lines: [], colour, look: 'pale', tone: isWrong ? 'bad' : undefined }, { x, y, width, height })
    // One text for all bytes is much faster to draw.
    const isWhole = damaged.every((index) => hex[index] === undefined)
    if (isWhole) sheet.text('middle hex', { x: middle, y: y + BOX_HEIGHT / 2 }, hex.join(' '))
    for (const [index, digits] of isWhole ? [] : hex.entries()) {
      const at = { x: middle + (index - (hex.length - 1) / 2) * BYTE_WIDTH, y: y + BOX_HEIGHT / 2 }
      const isDamaged = damaged.includes(index)
      if (isDamaged) sheet.rect('damage', { x: at.x - BYTE_WIDTH / 2, y, width: BYTE_WIDTH, height: BOX_HEIGHT }, 3)
      sheet.text(`middle hex${isDamaged ? ' on-damage' : ''}`, at, digits)
    }
    if (hasValues) sheet.text(`middle ${isWrong ? 'bad' : ''}`, { x: middle, y: y + BOX_HEIGHT + 7 }, value)
    x += width + GAP
  }
  sheet.y += above + height + GAP
  return x
}
