/** Names the feature behind each unsupported Kafka API, in terms that users know. */

const purposes: Readonly<Record<string, readonly number[]>> = {
  'delegation tokens': [38, 39, 40, 41],
  'client metrics': [71, 72],
  'streams groups': [88, 89],
}

/** Returns a text such as `streams groups (API 88)`, or only the number for an unknown key. */
export function purposeOfApi(apiKey: number): string {
  const purpose = Object.entries(purposes).find(([, keys]) => keys.includes(apiKey))?.[0]
  return purpose === undefined ? `API ${apiKey}` : `${purpose} (API ${apiKey})`
}
