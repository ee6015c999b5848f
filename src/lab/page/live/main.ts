/** The entry point of the page of `samsa up --ui`. */

import { LivePage } from './live-page.ts'

void new LivePage().run()
