/**
 * UpdateFeatures (key 57), versions 0 to 2: applies all of the updates or none.
 *
 * Version 0 only says whether a downgrade is allowed; version 1 distinguishes safe from unsafe ones (KIP-584, KIP-778).
 * From version 2, the response has one result for all updates. As in Kafka, the timeout is ignored.
 */

import { apis } from '../../protocol/apis.ts'
import { UPGRADE_TYPE } from '../../protocol/constants.ts'
import { errorCode } from '../../protocol/errors.ts'
import { updateFeatures } from '../controller/features.ts'
import type { Denial } from './needs.ts'
import { handler } from './services.ts'

const needs = { required: ['Cluster:Alter'], denied: (denial: Denial) => ({ ...denial, results: [] }) } as const

export const handleUpdateFeatures = handler(
  apis.updateFeatures,
  needs,
  ({ controller }, { apiVersion }, { featureUpdates, validateOnly }, answer) => {
    const updates = featureUpdates.map(({ feature, maxVersionLevel, allowDowngrade, upgradeType }) => ({
      feature,
      maxVersionLevel,
      upgradeType: apiVersion > 0 ? upgradeType : allowDowngrade ? UPGRADE_TYPE.safeDowngrade : UPGRADE_TYPE.upgrade,
    }))
    updateFeatures(controller, updates, validateOnly, (refusal) => {
      if (refusal !== undefined) {
        const { errorCode: code, errorMessage } = refusal
        return answer({ errorCode: code, errorMessage, results: [] })
      }
      const one = { errorCode: errorCode.NONE, errorMessage: 'NONE' }
      const results = apiVersion > 1 ? [] : updates.map(({ feature }) => ({ feature, ...one }))
      answer({ errorCode: errorCode.NONE, errorMessage: null, results })
    })
  },
)
