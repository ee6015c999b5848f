/** What a CI system gets from a campaign's report. */

import { campaignResult } from '../../../src/campaign/report/search-result.ts'
import { exitCodeOf } from '../../../src/cli/search/publish.ts'
import { annotationLines } from '../../../src/search/annotations.ts'
import { junitXml } from '../../../src/search/junit.ts'
import type { ChaosReport } from '../../../src/sim/report/chaos-report.ts'

export const junitOf = (report: ChaosReport) => junitXml(campaignResult(report))
export const annotationsOf = (report: ChaosReport) => annotationLines(campaignResult(report))
export const exitCodeIn = (report: ChaosReport) => exitCodeOf(campaignResult(report))
