/** Draws the switches that forbid clients to create or delete topics. The inspector's requests meet them. */

import { changingTopics } from '../../../workloads/changing-topics/changing-topics.ts'
import { groupMembership } from '../../../workloads/group-membership/group-membership.ts'
import { topicAdministration } from '../../../workloads/topic-administration/topic-administration.ts'
import type { Chooser } from '../../draws/chooser.ts'
import type { Draft, Settings } from '../draft.ts'
import { sometimes } from './values.ts'

export function drawTopicSettings(choose: Chooser, { workload }: Draft): Settings {
  const deletesTopics = [changingTopics, groupMembership, topicAdministration].includes(workload)
  return {
    ...sometimes(choose, 4, { 'auto.create.topics.enable': ['false'] }),
    ...(deletesTopics ? {} : sometimes(choose, 5, { 'delete.topic.enable': ['false'] })),
  }
}
