/**
 * An exam as a QTI 1.2 package, which Canvas imports as a quiz. Each kind is a question group with the variants of all papers,
 * from which a student gets one. Canvas has no field that only graders see, so the marking guides are left out.
 */

import { TextReader, Uint8ArrayWriter, ZipWriter } from '@zip.js/zip.js'
import type { Language } from '../../lab/bilingual.ts'
import type { DrawnQuestion } from '../../lab/quiz/draw-question.ts'
import { LETTERS } from '../../lab/quiz/kind.ts'
import { escapeHtml } from '../../render/html.ts'
import { type Exam, variantsOf } from './exam.ts'
import { type OpenQuestion, pointsOf } from './open-questions.ts'
import { titleOf } from './pages.ts'
import { feedbackHtml, html, questionHtml } from './question-html.ts'

const DECLARATION = '<?xml version="1.0" encoding="UTF-8"?>'
const OUTCOMES = '<outcomes><decvar maxvalue="100" minvalue="0" varname="SCORE" vartype="Decimal"/></outcomes>'

export async function canvasZip(exam: Exam, language: Language): Promise<Uint8Array> {
  // Canvas replaces an earlier import that has the same identifiers.
  const id = `samsa_${exam.code}_${language}`
  const file = `${id}/${id}.xml`
  const manifest = `${DECLARATION}
<manifest identifier="${id}_manifest" xmlns="http://www.imsglobal.org/xsd/imsccv1p1/imscp_v1p1">
<metadata><schema>IMS Content</schema><schemaversion>1.1.3</schemaversion></metadata>
<organizations/>
<resources><resource identifier="${id}" type="imsqti_xmlv1p2" href="${file}"><file href="${file}"/></resource></resources>
</manifest>
`
  // A fixed date makes the same exam the same bytes.
  const options = {
    lastModDate: new Date(2000, 0),
    extendedTimestamp: false,
    dataDescriptor: false,
    useWebWorkers: false,
  }
  const zip = new ZipWriter(new Uint8ArrayWriter(), options)
  await zip.add('imsmanifest.xml', new TextReader(manifest))
  await zip.add(file, new TextReader(assessment(exam, id, language)))
  return zip.close()
}

function assessment(exam: Exam, id: string, language: Language): string {
  const groups = exam.kinds.flatMap((kind) => [
    `<section ident="${id}_${kind.id}" title="${html(kind.title, language)}">`,
    '<selection_ordering><selection><selection_number>1</selection_number>',
    '<selection_extension><points_per_item>1</points_per_item></selection_extension></selection></selection_ordering>',
    ...variantsOf(exam, kind).map((question, at) => choiceItem(question, `${id}_${kind.id}_${at + 1}`, language)),
    '</section>',
  ])
  return [
    DECLARATION,
    '<questestinterop xmlns="http://www.imsglobal.org/xsd/ims_qtiasiv1p2">',
    `<assessment ident="${id}" title="${titleOf(exam, language)}">`,
    `<qtimetadata>${field('cc_maxattempts', '1')}</qtimetadata>`,
    '<section ident="root_section">',
    ...groups,
    ...exam.open.map((question) => essayItem(question, `${id}_open_${question.id}`, language)),
    '</section></assessment></questestinterop>',
    '',
  ].join('\n')
}

const field = (label: string, entry: string): string =>
  `<qtimetadatafield><fieldlabel>${label}</fieldlabel><fieldentry>${entry}</fieldentry></qtimetadatafield>`

const metadata = (type: string, points: number): string =>
  `<itemmetadata><qtimetadata>${field('question_type', type)}${field('points_possible', String(points))}</qtimetadata></itemmetadata>`

const material = (content: string): string =>
  `<material><mattext texttype="text/html">${escapeHtml(content)}</mattext></material>`

function choiceItem(question: DrawnQuestion, id: string, language: Language): string {
  const { kind, choices, right } = question
  const labelOf = (index: number): string => `${id}_${LETTERS[index]}`
  const isChosen = (index: number): string => `<varequal respident="response1">${labelOf(index)}</varequal>`
  const feedbacks = [
    { name: 'general_fb', condition: '<other/>', content: html(kind.rule, language) },
    ...choices.flatMap((choice, index) =>
      index === right
        ? []
        : { name: `${labelOf(index)}_fb`, condition: isChosen(index), content: feedbackHtml(choice, language) },
    ),
  ]
  return [
    `<item ident="${id}" title="${html(kind.title, language)}">${metadata('multiple_choice_question', 1)}`,
    `<presentation>${material(questionHtml(question, language))}`,
    '<response_lid ident="response1" rcardinality="Single"><render_choice>',
    ...choices.map(
      ({ text }, index) =>
        `<response_label ident="${labelOf(index)}">${material(html(text, language))}</response_label>`,
    ),
    `</render_choice></response_lid></presentation><resprocessing>${OUTCOMES}`,
    ...feedbacks.map(
      ({ name, condition }) =>
        `<respcondition continue="Yes"><conditionvar>${condition}</conditionvar><displayfeedback feedbacktype="Response" linkrefid="${name}"/></respcondition>`,
    ),
    `<respcondition continue="No"><conditionvar>${isChosen(right)}</conditionvar><setvar action="Set" varname="SCORE">100</setvar></respcondition>`,
    '</resprocessing>',
    ...feedbacks.map(
      ({ name, content }) => `<itemfeedback ident="${name}"><flow_mat>${material(content)}</flow_mat></itemfeedback>`,
    ),
    '</item>',
  ].join('\n')
}

function essayItem(question: OpenQuestion, id: string, language: Language): string {
  return [
    `<item ident="${id}" title="${html(question.title, language)}">${metadata('essay_question', pointsOf(question))}`,
    `<presentation>${material(`<p>${html(question.text, language)}</p>`)}`,
    '<response_str ident="response1" rcardinality="Single"><render_fib><response_label ident="answer1" rshuffle="No"/></render_fib></response_str>',
    `</presentation><resprocessing>${OUTCOMES}<respcondition continue="No"><conditionvar><other/></conditionvar></respcondition></resprocessing>`,
    '</item>',
  ].join('\n')
}
