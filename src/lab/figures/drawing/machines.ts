/** A line of buttons for a lesson's figure, one for each machine, so that the user can still act on them. */

import { inBoth } from '../../bilingual.ts'
import { conditionOf } from '../../motion/film/condition.ts'
import type { Film } from '../../motion/film/film.ts'
import { leaderIn } from '../../motion/film/partition-history.ts'
import { isNode, type Machine } from '../../motion/film/subject.ts'
import { machineShape, problemOf, statusLook } from '../../motion/frame/nodes.ts'
import { type Box, widthOf } from '../../motion/shape.ts'
import { MARGIN, type Sheet } from './sheet.ts'

export interface FilmMoment {
  readonly film: Film
  readonly atUs: number
}

/** `drawn` has the nodes that the figure draws itself. */
export function drawMachines(sheet: Sheet, moment: FilmMoment, drawn: readonly number[]): void {
  const height = sheet.options.isNarrow ? 38 : 24
  let x = MARGIN
  for (const machine of moment.film.machines.filter(({ id }) => !drawn.includes(id))) {
    const { label, look, shapeIn } = buttonOf(sheet, moment, machine)
    const width = widthOf(label, look.includes('bad')) + 16
    if (x + width > sheet.right) {
      x = MARGIN
      sheet.y += height + 4
    }
    sheet.shapes.push(shapeIn({ x, y: sheet.y, width, height }, ''))
    sheet.text(`middle ${look}`, { x: x + width / 2, y: sheet.y + height / 2 }, label)
    x += width + 5
  }
  sheet.y += height + 6
}

/** A machine's name with its status, the class of that text, and the shape that opens its menu. */
export function buttonOf(sheet: Sheet, { film, atUs }: FilmMoment, machine: Machine) {
  const t = (en: string, ko: string): string => sheet.say(inBoth(en, ko))
  const picture = [...film.partitions.values()][0]!.pictureAt(atUs)
  const condition = conditionOf(film, machine, atUs)
  const role = machine.role === 'broker' ? t('Broker', '브로커') : t('Controller', '컨트롤러')
  const name = isNode(machine) ? `${role} ${machine.id}` : machine.name
  const leads = picture.replicas.size > 1 && leaderIn(picture) === machine.id
  const problem = problemOf({ t }, condition)
  const status = problem ?? (leads ? t('leader', '리더') : undefined)
  const label = status === undefined ? name : `${name}: ${status}`
  return {
    label,
    look: problem === undefined ? (leads ? 'leader' : '') : statusLook(condition),
    isDown: condition.state === 'down',
    shapeIn: (box: Box, look: string) => machineShape(machine, box, condition, { label, look }),
  }
}
