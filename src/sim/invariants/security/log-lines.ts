/** An operator repairs ACLs by what the broker logs, so these invariants compare its lines with the ACLs. */

import {
  type AclBinding,
  aclName,
  aclOperation,
  aclPatternType,
  aclPermissionType,
  CLUSTER_NAME,
} from '../../../protocol/acls.ts'
import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { shellWord } from '../../../world/shell.ts'
import { TENANT_HOSTS } from '../../facts/tenants.ts'
import type { FactOf } from '../../model/facts.ts'
import { aclText, flawOf } from '../../model/security/acl-requests.ts'
import { aclsFor, isAllowed, type Permission, type Sender } from '../../model/security/permissions.ts'
import type { SecurityState } from '../../model/security/security-state.ts'
import { checkEach, innerCheck } from '../invariant.ts'
import { denialsIn } from './authorization.ts'

const DENIAL =
  /^denied \w+ to User:(\S+) at (\S+): it needs (\w+) on (?:the cluster|(topic|group|transactional id) '?(.*?)'?), and (.*)$/
const types: Readonly<Record<string, Permission['type']>> = {
  topic: 'Topic',
  group: 'Group',
  'transactional id': 'TransactionalId',
}
const options = { Topic: '--topic', Group: '--group', TransactionalId: '--transactional-id' } as const

/** A process suppresses no line before it has logged this many. */
const LINES_MAX = 20
const REPEAT_US = 60_000_000
/** The most ineffective ACLs of one request that a controller names. */
const NAMED_MAX = 10

type Denied = Permission & { readonly name: string }

export const denialsAreExplained = innerCheck('S44 denials are explained', {
  statement:
    'A node logs a denial at most once a minute, with the permission that is missing and the command that would grant it or remove its Deny.',
  source: 'KIP-11; kafka-acls.sh',
  scope: 'process',
  initial: () => ({ lines: 0, loggedUs: new Map<string, number>() }),
  LineLogged(state, { node: id, message }, model) {
    if (!message.startsWith('denied ')) return undefined
    const node = model.node(id)
    state.lines++
    if (message.includes('until this node has loaded the ACLs')) return undefined
    const [, user = '', host, operation, noun, name = CLUSTER_NAME, remedy = ''] = DENIAL.exec(message) ?? []
    const [tenant] = [...TENANT_HOSTS].find(([, text]) => text === host) ?? []
    if (host === undefined) return `the line "${message}" does not say which permission is missing`
    // `S41 ACLs are enforced` reports a denial without a cause.
    if (tenant === undefined) return undefined
    const sender = { user, tenant }
    const denied = { type: types[noun ?? ''] ?? 'Cluster', operation, name } as Denied
    const lastUs = state.loggedUs.get(keyOf(sender, denied))
    state.loggedUs.set(keyOf(sender, denied), model.nowUs)
    if (lastUs !== undefined && !node.mayHaveWaited(lastUs, REPEAT_US))
      return `the line "${message}" repeats a denial within a minute`
    const lastOffset = Math.max(node.imageEnd, node.deliveredEnd)
    const remedies = model.metadataHistory
      .since(node.imageEnd)
      .filter(
        ({ endOffset, security }) =>
          endOffset <= lastOffset && !isAllowed(security, node.options.settings, sender, denied),
      )
      .flatMap(({ security }) => remediesIn(security, sender, denied))
    if (remedies.length === 0) return undefined
    return remedies.includes(remedy) || `the line "${message}" must end with "${remedies[0]}"`
  },
  // Other APIs do not log every topic that they deny.
  Served({ lines, loggedUs }, { request, session, body }) {
    if (request.api !== apis.describeTopicPartitions || session === undefined || lines >= LINES_MAX) return undefined
    const sender = { user: session.user, tenant: request.clientId ?? '' }
    return checkEach(denialsIn(body), ({ name = '' }) => {
      const key = keyOf(sender, { type: 'Topic', operation: 'Describe', name })
      return loggedUs.has(key) || `no line explains the denial of ${key}`
    })
  },
})

function keyOf({ user, tenant }: Sender, { operation, type, name }: Denied): string {
  return `${operation} on ${type} ${name} to ${user} (${tenant})`
}

/** If several ACLs deny the permission, a line may name any one. */
function remediesIn(state: SecurityState, sender: Sender, denied: Denied): readonly string[] {
  const word = (text: string) => shellWord(text, 'posix')
  const resource = (name: string) => (denied.type === 'Cluster' ? '--cluster' : `${options[denied.type]} ${word(name)}`)
  const removals = aclsFor(state, sender, denied)
    .filter(({ permissionType }) => permissionType === aclPermissionType.Deny)
    .map(({ principal, host, operation, resourceName, patternType }) =>
      [
        `an ACL denies it. To remove that ACL: kafka-acls.sh --remove --deny-principal ${word(principal)}`,
        ...(host === '*' ? [] : [`--deny-host ${word(host)}`]),
        `--operation ${aclName(aclOperation, operation)} ${resource(resourceName)}`,
        ...(patternType === aclPatternType.Prefixed ? ['--resource-pattern-type prefixed'] : []),
      ].join(' '),
    )
  const grant = `--allow-principal User:${sender.user} --operation ${denied.operation} ${resource(denied.name)}`
  return removals.length > 0 ? removals : [`no ACL allows it. To allow it: kafka-acls.sh --add ${grant}`]
}

export const ineffectiveAclsAreNamed = innerCheck('S44 ineffective ACLs are named', {
  statement: 'A controller that stores an ACL which can never apply logs why, and no node says that of another ACL.',
  source: 'KIP-11; KIP-1276',
  // By `titleOf`, the flaws of the ACLs that clients have sent, and those ACLs that a node has named.
  initial: () => ({ flaws: new Map<string, string>(), named: new Set<string>() }),
  CreateAclsRequest({ flaws }, { body }) {
    for (const acl of aclsIn(body)) if (flawOf(acl) !== undefined) flaws.set(titleOf(acl), flawOf(acl)!)
  },
  LineLogged({ flaws, named }, { node, message }, model) {
    const [, title, reason = ''] = /^the ACL (.*) has no effect: (.*)$/.exec(message) ?? []
    if (title === undefined) return undefined
    named.add(title)
    const flaw = flaws.get(title)
    if (flaw !== undefined && reason.includes(flaw)) return true
    const why = flaw === undefined ? 'that ACL can apply' : `the reason must be about "${flaw}"`
    return `${model.node(node).name} logs "${message}", but ${why}`
  },
  CreateAclsResponse({ named }, { request, body }) {
    const stored = aclsIn(request.body).filter((_, at) => body.results[at]?.errorCode === errorCode.NONE)
    return checkEach(
      stored.filter(flawOf).slice(0, NAMED_MAX),
      (acl) => named.has(titleOf(acl)) || `no node has logged that the ACL ${aclText(acl)} has no effect`,
    )
  },
})

function aclsIn({ creations }: FactOf<'CreateAclsRequest'>['body']): readonly AclBinding[] {
  return creations.map((creation) => ({ ...creation, patternType: creation.resourcePatternType }))
}

/** A line does not have the type of the pattern. */
function titleOf(acl: AclBinding): string {
  return aclText(acl).replace(/ on \w+/, ' on')
}
