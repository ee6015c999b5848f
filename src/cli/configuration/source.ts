/** Broker settings together with their origin: a line of a file, a variable or an option. */

export interface GivenSetting {
  readonly value: string
  /** The origin, for messages: `server.properties, line 12`. */
  readonly at: string
}

/** By Kafka's names. */
export type GivenSettings = Readonly<Record<string, GivenSetting>>
