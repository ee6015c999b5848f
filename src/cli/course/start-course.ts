/** `samsa course start`: writes a student's folder. */

import { PROJECT_FILE } from '../../course/broker/project/project-file.ts'
import { setupOf, writeProject } from '../../course/broker/project/project-folder.ts'
import { writeFolder } from '../../course/folder/course-folder.ts'
import { inBoth, type Language } from '../../lab/bilingual.ts'
import { samsaCommand } from '../../real/samsa-command.ts'
import { asTyped } from '../../real/shell.ts'
import { messageOf } from '../../world/message-of.ts'
import { operatingFailure } from '../command-error.ts'
import { ExitCode } from '../exit-codes.ts'
import { say } from './say.ts'
import { selected } from './selection.ts'

export interface StartOptions {
  readonly lang: Language
  readonly assignments?: readonly string[]
  readonly classroom?: boolean
  readonly broker?: string
}

const noStarter = inBoth(
  `No starter was written, because only typescript and python have one. Make "build" and "run" in ${PROJECT_FILE} fit your program.`,
  `시작 코드는 typescript와 python에만 있어 만들지 않았습니다. ${PROJECT_FILE}의 "build"와 "run"을 자신의 프로그램에 맞게 고치세요.`,
)

export function startCourse(
  folder: string,
  { lang: language, assignments: names, classroom = false, broker }: StartOptions,
): ExitCode {
  const assignments = selected(names)
  try {
    const kept =
      broker === undefined
        ? writeFolder(folder, { assignments, language, hasWorkflow: classroom })
        : writeProject(folder, setupOf(broker), language)
    if (kept > 0)
      say(inBoth(`${kept} existing file(s) were kept.`, `이미 있던 파일 ${kept}개는 그대로 두었습니다.`)[language])
  } catch (error) {
    throw operatingFailure(`cannot write into ${folder}: ${messageOf(error)}; choose another folder`, error)
  }
  if (broker !== undefined && setupOf(broker).starter === undefined) say(noStarter[language])
  const name = broker === undefined ? assignments[0]!.name : '1-metadata'
  say(
    inBoth(
      `The course is ready. Read README.md and handouts/${name}.md, and then:`,
      `준비되었습니다. README.md와 handouts/${name}.md를 읽고 다음을 실행하세요.`,
    )[language],
  )
  say(`cd ${asTyped(folder)}\n${samsaCommand(folder)} course ${broker === undefined ? `check ${name}` : 'broker'}`, 2)
  return ExitCode.ok
}
