/** `whatIf` gives each finding that `staged.night.test.ts` confirms on Apache Kafka, for the same setup and the same incident. */

import { describe, expect, it } from 'vitest'
import { whatIf } from '../../../src/index.ts'
import { findings, harmless, slowMembers } from './findings.ts'

describe('the search', () => {
  for (const setup of new Set(findings.map((finding) => finding.setup))) {
    const ofSetup = findings.filter((finding) => finding.setup === setup)
    it(`${setup.client}: finds that ${ofSetup.map(({ name }) => name).join('; ')}`, async () => {
      const { answers, tried } = await whatIf({ ...setup, remedy: false })
      for (const { name, question, incident, level, mildest = level } of ofSetup) {
        expect.soft(answers[question].level, name).toBe(mildest)
        expect
          .soft(
            tried.find(({ id }) => id === incident.id),
            name,
          )
          .toMatchObject({ level, harms: expect.arrayContaining([question]) })
      }
    })
  }

  for (const setup of slowMembers) {
    it(`${setup.client}: a rebalance waits for a slow handler`, async () => {
      const { tried } = await whatIf({ ...setup, incident: 'deployment:consumer:busy-group', remedy: false })
      expect(tried.at(-1)!.pausesMs.readsStop).toBeGreaterThan(0.9 * setup.workMs!)
    })
  }

  for (const { name, setup, incident } of harmless) {
    it(`${setup.client}: no harm if ${name}`, async () => {
      const { tried } = await whatIf({ ...setup, incident: incident.id, remedy: false })
      expect(tried.at(-1)).toMatchObject({ id: incident.id, harms: [], undecided: null })
    })
  }
})
