/**
 * CreatePartitions (key 37), versions 0 to 3: responds for each topic once the new partitions are committed.
 *
 * The timeout limits the time until processing begins. From version 3, topics over the sender's quota are refused (KIP-599).
 */

import { apis } from '../../protocol/apis.ts'
import { deadlineIn } from '../controller/deadline.ts'
import { createPartitions } from '../controller/partition-creation.ts'
import { mutationAccount } from './mutation-account.ts'
import { handler } from './services.ts'

const needs = { perResource: ['Topic:Alter'] } as const

export const handleCreatePartitions = handler(apis.createPartitions, needs, (services, context, request, answer) => {
  const { controller } = services
  const { charge, throttleMs } = mutationAccount(services, context, apis.createPartitions)
  const { topics, validateOnly, timeoutMs } = request
  const denied = new Set(topics.map(({ name }) => name).filter((name) => !context.access.allows('Topic:Alter', name)))
  const asked = { topics, validateOnly, denied, charge, deadline: deadlineIn(controller, timeoutMs) }
  createPartitions(controller, asked, (results) => answer({ throttleTimeMs: throttleMs(), results }))
})
