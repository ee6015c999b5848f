/** A logger for Confluent's client. Only the logger learns of an error after which librdkafka leaves partitions unread. */

const ignore = () => undefined

exports.logger = {
  error: (message) => message.includes('error while consuming') && process.exit(1),
  warn: ignore,
  info: ignore,
  debug: ignore,
  setLogLevel: ignore,
  namespace: () => exports.logger,
}
