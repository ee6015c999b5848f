/** The entry point of the page with the lessons. */

import { LessonPage } from './lesson-page.ts'

new LessonPage()
