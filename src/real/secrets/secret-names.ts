/** Decides from the name of a variable, setting, option, header or field whether its value is a secret. */

const ENDINGS = [
  /(pass(word|wd|phrase)|secret|token|authorization|cookie|credentials?)\d*$/,
  /(^|_|pg|db|ssh|store|key|require)(pass|pwd?)$/,
  /(api|access|secret|private|account|signing|encryption|master|license|subscription|keystore)_?key$/,
  /(^|_)(sig|signature|jwt|key_pem|user_info|(basic|redis|rediscli)_auth)$/,
]
/** In the name of a variable, these may stand anywhere, as in `DB_PASSWORD_PROD`. */
const OF_VARIABLE = /(^|_)(passwords?|secrets?|token|api_keys?)(_|$)|_key$/
/** Such a variable says something about a secret, or names another kind of key. */
const HARMLESS = [
  /_(file|path|dir|location|ur[il]|endpoint|host|port|name|id|type|topic|table|header|method|ttl|ms|seconds|length)$/,
  /(partition|message|record|routing|idempotency|primary|sort|cache|public)_key$/,
  /^(kafka_ssl_[a-z]+|google_application)_credentials$/,
]

export function isSecretName(name: string): boolean {
  const words = name.replace(/(?<=[a-z])(?=[A-Z])|[.-]/g, '_').toLowerCase()
  const fits = (pattern: RegExp) => pattern.test(words)
  return (ENDINGS.some(fits) || (name === name.toUpperCase() && fits(OF_VARIABLE))) && !HARMLESS.some(fits)
}
