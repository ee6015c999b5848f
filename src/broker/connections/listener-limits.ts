/**
 * The limits on connections that apply to one kind of listener.
 *
 * Controller listeners ignore dynamic changes. Otherwise a limit of 0 would cut off the quorum, and with it every way to undo the
 * change. The limits of a whole broker spare its inter-broker listener if clients have another one (KIP-402).
 */

import type { BrokerSettings } from '../config/broker-settings.ts'
import { dropAdvice } from '../config/dynamic-problems.ts'
import { generalName } from '../config/per-listener.ts'
import type { Services } from '../handlers/services.ts'
import type { ListenerKind } from '../handlers/table.ts'

type Limit = 'max.connections' | 'max.connection.creation.rate'

/** The default of both limits. */
export const UNLIMITED = 2 ** 31 - 1

export class ListenerLimits {
  readonly kind: ListenerKind
  readonly settings: BrokerSettings
  /** Whether a listener is exempt from the limits of the whole node. */
  readonly isSpared: (listener: string) => boolean

  constructor(settings: BrokerSettings, kind: ListenerKind, isSpared = (_listener: string) => false) {
    this.kind = kind
    this.settings = kind === 'controller' ? settings.withDynamic(new Map(), new Map()) : settings
    this.isSpared = isSpared
  }

  /** The limit that a listener shares with the others. */
  shared(listener: string, name: Limit): number {
    return this.isSpared(listener) ? UNLIMITED : this.settings.value(name)
  }

  /** The limit that was set with the listener's prefix. */
  own(listener: string, name: Limit): number {
    return this.settings.isSetForListener(listener, name) ? this.settings.ofListener(listener, name) : UNLIMITED
  }
}

/** Logs how to undo the dynamic limits that admit nobody, because the request for that may not get through. */
export function warnOfLockOut({ settings, observer, place, logDirectoryPath }: Services): void {
  const hasOverrides = settings.value('max.connections.per.ip.overrides') !== ''
  for (const name of new Set(place.isBroker ? settings.writtenNames() : [])) {
    const isLimit = generalName(name) === 'max.connections' || (name === 'max.connections.per.ip' && !hasOverrides)
    const [counting] = isLimit ? settings.texts([name]) : []
    if (counting === undefined || counting.source === 4 || Number(counting.text) !== 0) continue
    const advice = dropAdvice([name], logDirectoryPath, counting.source === 3)
    observer.named('network').warn(`the dynamic setting ${name}=0 admits no client. You can ${advice}`)
  }
}
