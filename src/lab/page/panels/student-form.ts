/** Asks for a name and a student number: before the first task, and to change them. */

import { anonymous, identityOf, labelOf, NAME_LENGTH_MAX, studentNumberOf } from '../../sharing/student.ts'
import { closeDialog, openDialog } from '../dialogs/dialog.ts'
import { button, element, write } from '../elements.ts'
import type { Lab } from '../lab.ts'

export function openWelcome(lab: Lab): void {
  const why = lab.t(
    'Every student gets tasks with their own numbers. This browser remembers you and your answers.',
    '과제의 수치는 학생마다 다릅니다. 이름과 풀이는 이 브라우저에 저장됩니다.',
  )
  const title = lab.t('Before the first task', '과제를 시작하기 전에')
  openDialog(lab, title, element('p', {}, why), studentForm(lab)).classList.add('narrow')
}

function studentForm(lab: Lab): HTMLFormElement {
  const { work, t } = lab
  const field = (name: string, value: string) => element('input', { name, value, maxLength: NAME_LENGTH_MAX })
  const name = field('name', work.user.name)
  const number = field('number', work.user.number)
  const alert = element('p', { role: 'alert' })
  const practise = (): void => {
    closeDialog()
    lab.signIn(anonymous)
  }
  const form = element(
    'form',
    { className: 'student-form', autocomplete: 'off' },
    element('label', {}, t('Name', '이름'), name),
    element('label', {}, t('Student number', '학번'), number),
    alert,
    element('button', { type: 'submit', className: 'primary' }, t('Start', '시작')),
    button(t('Practise without a name', '이름 없이 연습'), practise, { name: 'practise', className: 'link' }),
  )
  form.addEventListener('submit', (event) => {
    event.preventDefault()
    const student = { name: name.value.normalize('NFC').trim(), number: studentNumberOf(number.value) }
    if (student.name === '' || !/\d/.test(student.number)) {
      write(alert, t('Enter your name, and your student number with its digits.', '이름과 학번을 모두 입력하세요.'))
      return (student.name === '' ? name : number).focus()
    }
    closeDialog()
    lab.signIn(student)
  })
  return form
}

/** Says beforehand what a change does to the tasks that are already solved. */
export function openStudentDialog(lab: Lab): void {
  const { work, t } = lab
  const warning =
    identityOf(work.user) === ''
      ? t(
          'Your student number gives you your own numbers in every task. Tasks that you solved as practice must be solved again; your scripts stay.',
          '학번에 따라 과제의 수치가 달라지므로, 연습으로 푼 과제는 다시 풀어야 합니다. 작성한 장애 시나리오는 그대로 남습니다.',
        )
      : t(
          `With another student number, the tasks start again. The work of ${labelOf(work.user)} stays in this browser.`,
          `학번을 바꾸면 과제를 처음부터 다시 시작합니다. ${labelOf(work.user)} 님의 기록은 이 브라우저에 남습니다.`,
        )
  const moving = t(
    'To continue on another computer, hand in here. Then enter the same number there, and drop the file on the page.',
    '다른 컴퓨터에서 이어서 하려면 여기서 제출 파일을 저장한 뒤, 그 컴퓨터에서 같은 학번을 입력하고 파일을 페이지에 끌어다 놓으세요.',
  )
  openDialog(
    lab,
    t('Name and student number', '이름과 학번'),
    element('p', {}, warning),
    studentForm(lab),
    element('p', { className: 'quiet' }, moving),
  ).classList.add('narrow')
}
