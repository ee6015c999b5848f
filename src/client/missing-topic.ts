/**
 * Finds out why a topic is missing, and whether it is worth waiting for.
 *
 * A broker that does not know a topic may be lagging, so the controller is asked with a validate-only CreateTopics,
 * which changes nothing. If the topic is missing there too, a broker is asked whether the cluster auto-creates topics.
 * The result is final only if both facts are certain. Otherwise it is open.
 */

import { apis } from '../protocol/apis.ts'
import { CONFIG_RESOURCE } from '../protocol/constants.ts'
import { errorCode, errorName } from '../protocol/errors.ts'
import type { CreateTopicsResponse } from '../protocol/messages/19-create-topics.ts'
import { callApi } from './api-call.ts'
import { clientFailure, type Failure } from './outcomes.ts'
import type { Services } from './services.ts'

/**
 * `final`: the topic will not be auto-created. `open`: it may still appear, and `reason` says what prevents that, if
 * known.
 */
export type Absence =
  { readonly kind: 'final'; readonly failure: Failure } | { readonly kind: 'open'; readonly reason: string | undefined }

const SETTING = 'auto.create.topics.enable'
/** The timeout of one check. The caller has its own deadline. */
const LOOK_MS = 5000

/** Runs the check. `done` is called once, and never synchronously. */
export function whyMissing(services: Services, topic: string, done: (absence: Absence) => void): void {
  const { settings } = services
  const trial = { name: topic, numPartitions: -1, replicationFactor: -1 }
  const isFinal = ({ topics }: CreateTopicsResponse): boolean => topics[0]?.errorCode !== errorCode.NOT_CONTROLLER
  const call = {
    api: apis.createTopics,
    body: { topics: [trial], timeoutMs: LOOK_MS, validateOnly: true },
    isFinal,
    timeoutMs: LOOK_MS,
  }
  callApi(services, call, (_failure, response) => {
    const answer = response?.topics[0]
    if (answer === undefined || answer.errorCode === errorCode.TOPIC_ALREADY_EXISTS) {
      done({ kind: 'open', reason: undefined })
    } else if (answer.errorCode !== errorCode.NONE) {
      const detail = answer.errorMessage === null ? '' : ` (${answer.errorMessage})`
      done({ kind: 'open', reason: `it cannot be created: ${errorName(answer.errorCode)}${detail}` })
    } else if (!settings.allowAutoCreateTopics) {
      done(missing(topic, 'this client does not create topics automatically (allowAutoCreateTopics)'))
    } else askWhetherCreated(services, topic, done)
  })
}

function askWhetherCreated(services: Services, topic: string, done: (absence: Absence) => void): void {
  const node = [...services.metadata.nodes.keys()][0]
  const open = { kind: 'open', reason: undefined } as const
  if (node === undefined) return void services.world.clock.setTimer(0, () => done(open))
  const resource = { resourceType: CONFIG_RESOURCE.broker, resourceName: String(node), configurationKeys: [SETTING] }
  const call = {
    api: apis.describeConfigs,
    body: { resources: [resource] },
    pickNode: () => node,
    timeoutMs: LOOK_MS,
  }
  callApi(services, call, (_failure, response) => {
    const setting = response?.results[0]?.configs.find(({ name }) => name === SETTING)
    done(
      setting?.value === 'false'
        ? missing(topic, `the cluster does not create topics automatically (${SETTING}=false)`)
        : open,
    )
  })
}

function missing(topic: string, why: string): Absence {
  const message = `there is no topic ${topic}, and ${why}; create it first`
  return { kind: 'final', failure: clientFailure('definite', 'UNKNOWN_TOPIC_OR_PARTITION', message) }
}
