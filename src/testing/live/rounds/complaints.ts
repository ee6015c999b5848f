/** Recognizes what common deserializers log about a sample that does not fit. */

const COMPLAINTS: readonly (readonly [RegExp, string])[] = [
  [
    /No type information in headers|is not in the trusted packages|failed to resolve class name/,
    'It needs the class of each value: add "headers": {"__TypeId__": "com.example.Order"} to each line of --sample.',
  ],
  [
    /received by LongDeserializer|key is not a long/i,
    'It reads a Java Long: write "key": {n} in --sample, and add --key-format long.',
  ],
  [
    /received by IntegerDeserializer/,
    'It reads a Java Integer: write "key": {n} in --sample, and add --key-format int.',
  ],
  [
    /parsing data into UUID|Invalid UUID|badly formed hexadecimal UUID|java\.util\.UUID|for type uuid/i,
    'It needs a UUID: write {uuid} in --sample.',
  ],
  [
    /Unknown magic byte|Unexpected magic byte/i,
    "It reads Confluent's wire format: give --schema or --key-schema with --sample.",
  ],
  [
    /SerializationException|DeserializationException|JSONDecodeError|KeyError|ValidationError|cannot unmarshal/,
    'It cannot decode its input: give records like its real ones with --sample FILE.',
  ],
]

/** The advice for a line of a service's output, if it is such a complaint. A lower rank is more specific. */
export function complaintIn(line: string): { readonly rank: number; readonly advice: string } | undefined {
  const rank = COMPLAINTS.findIndex(([pattern]) => pattern.test(line))
  return rank < 0 ? undefined : { rank, advice: COMPLAINTS[rank]![1] }
}
