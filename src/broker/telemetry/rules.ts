/** The decisions about client metrics. `telemetryRules` has the correct ones; a mutant replaces one of them. */

export interface TelemetryRules {
  /** Whether a known client is matched again after the subscriptions have changed. KIP-714. */
  readonly followsSubscriptions: boolean
}

export const telemetryRules: TelemetryRules = { followsSubscriptions: true }
