/**
 * Names the requests on one connection to a dependency, without their values: `INSERT orders`, `COMMIT of INSERT orders`,
 * `HSET balance`, `POST /charges/{n}`. It reads PostgreSQL, MySQL, Redis and HTTP as far as a name needs. In any other protocol and
 * under TLS, a request is what follows a response, and has only a size. A wrong name costs a site, but changes no byte.
 */

import { secrets } from '../../../../real/secrets/secrets.ts'

export interface RequestName {
  readonly text: string
  readonly kind: 'write' | 'read' | 'exchange'
  /** Set if nothing else is known about it. */
  readonly size?: number
  /** Set if its client may repeat it by itself after a lost response. */
  readonly isRetried?: true
}

const POSTGRES_STARTUP = 0x30000
/** The requests for TLS and GSSAPI, which come before the startup message. */
const POSTGRES_NEGOTIATION = 1234
const MYSQL = { greeting: 10, query: 3, prepare: 0x16, execute: 0x17 } as const
/** In TLS 1.3 an alert looks like data of this length. */
const TLS = { changeCipher: 0x14, data: 0x17, headerBytes: 5, alertBytes: 19 } as const
/** Only this many bytes of a request are read. */
const HEAD_BYTES = 4000
const NAME_LENGTH_MAX = 60
const REMEMBERED_MAX = 1000

const HTTP_REQUEST = /^([A-Z]{3,7}) ([^\s?]+)\S* HTTP\/1\.[01]\r\n/
const REDIS_COMMAND = /(?<=^|\r\n)\*\d+\r\n\$\d+\r\n([A-Za-z.]+)\r\n(?:\$\d+\r\n([A-Za-z_]*))?/g
const REDIS_SETUP = /^(HELLO|AUTH|CLIENT|SELECT|PING|INFO|COMMAND|QUIT|MULTI|WATCH|UNWATCH|SCRIPT|CONFIG)$/
const REDIS_READ =
  /^([MH]?GET(ALL)?|HMGET|H?EXISTS|P?TTL|TYPE|KEYS|[HSZ]?SCAN|SM?ISMEMBER|SMEMBERS|[LZX]RANGE|ZSCORE|[LHX]LEN|[SZ]CARD)$/
const TABLE = String.raw`((?:["\x60]?\w+["\x60]?\.)?["\x60]?\w+)`
const SQL_WRITE = new RegExp(
  String.raw`\b(INSERT|REPLACE|MERGE|DELETE|(?<!FOR\s|KEY\s|DO\s)UPDATE|CALL)\s+(?:(?:IGNORE|INTO|FROM|ONLY)\s+)*${TABLE}`,
  'i',
)
const SQL_READ = new RegExp(String.raw`\bFROM\s+${TABLE}`, 'i')
/** A function may write. */
const SQL_FUNCTION =
  /^\s*SELECT\s+(?:\*\s+FROM\s+)?(?!nextval|currval|pg_|current_|version|set_config)([\w.]+)\s*\((?![^;]*\bFROM\b)/i

export class RequestNames {
  /** Undefined until the first bytes show it. */
  protocol: 'postgres' | 'mysql' | 'redis' | 'http' | 'other' | undefined
  /** The text of prepared statements by their name or id. */
  readonly #statements = new Map<string, string>()
  /** The first write of the open transaction. */
  #written: string | undefined
  /** A statement of MySQL whose id is in the next response. */
  #preparing: string | undefined
  /** How many bytes of the last message are still to come. */
  #rest = 0
  #isAwaitingResponse = false
  /** Set if the last bytes end with a whole request to PostgreSQL, which gets one ReadyForQuery. It is where that begins. */
  lastQueryAt: number | undefined

  /** The requests that begin in these bytes from the program. */
  ofRequests(bytes: Buffer): readonly RequestName[] {
    const head = bytes.toString('latin1', 0, HEAD_BYTES)
    if (this.protocol === undefined) {
      if (bytes.length === 8 && bytes.readUInt16BE(4) === POSTGRES_NEGOTIATION) return []
      const isPostgres = bytes.length >= 8 && (bytes.readUInt32BE(4) & ~0xff) === POSTGRES_STARTUP
      const text = HTTP_REQUEST.test(head) ? 'http' : /^\*\d+\r\n\$/.test(head) ? 'redis' : 'other'
      this.protocol = isPostgres ? 'postgres' : text
      if (isPostgres) return []
    }
    switch (this.protocol) {
      case 'postgres':
        return this.#ofPostgres(bytes)
      case 'mysql':
        return this.#ofMysql(bytes)
      case 'http':
        return ofHttp(head)
      case 'redis':
        return ofRedis(head)
      default:
        return this.#ofUnknown(bytes)
    }
  }

  noteResponse(bytes: Buffer): void {
    this.#isAwaitingResponse = false
    if (this.protocol === undefined && bytes[3] === 0 && bytes[4] === MYSQL.greeting) this.protocol = 'mysql'
    if (this.#preparing !== undefined && bytes.length >= 9)
      this.#remember(String(bytes.readUInt32LE(5)), this.#preparing)
    this.#preparing = undefined
  }

  #ofPostgres(bytes: Buffer): readonly RequestName[] {
    const names = []
    let types = this.#rest === 0 ? '' : '?'
    let at = this.#rest
    let queryAt = at
    for (; at + 5 <= bytes.length; at += 1 + Math.max(4, bytes.readUInt32BE(at + 1))) {
      const type = String.fromCharCode(bytes[at]!)
      const [first = '', second = ''] = bytes.toString('latin1', at + 5, at + HEAD_BYTES).split('\0', 2)
      if (/[QS]$/.test(types)) queryAt = at
      types += type
      if (type === 'P') this.#remember(first, second)
      const sql = type === 'Q' ? first : type === 'B' ? this.#statements.get(second) : undefined
      if (sql !== undefined) names.push(...this.#ofSql(sql))
    }
    this.lastQueryAt = at === bytes.length && /(^|[QS])(Q|[PBDEC]+S)$/.test(types) ? queryAt : undefined
    this.#rest = Math.max(0, at - bytes.length)
    return names
  }

  #ofMysql(bytes: Buffer): readonly RequestName[] {
    // The client asks for TLS with a short login, and may begin the handshake in the same bytes.
    if (bytes[3] === 1 && bytes.readUIntLE(0, 3) === 32) this.protocol = 'other'
    if (bytes.length < 5 || bytes[3] !== 0) return []
    const text = bytes.toString('latin1', 5, HEAD_BYTES).replace(/^\W+/, '')
    if (bytes[4] === MYSQL.prepare) this.#preparing = text
    const isExecution = bytes[4] === MYSQL.execute && bytes.length >= 9
    const sql = bytes[4] === MYSQL.query ? text : isExecution && this.#statements.get(String(bytes.readUInt32LE(5)))
    return sql ? this.#ofSql(sql) : []
  }

  #ofSql(text: string): readonly RequestName[] {
    const sql = text.replace(/'[^']*'?/g, "''")
    const [, verb, table] = SQL_WRITE.exec(sql) ?? []
    if (verb !== undefined) {
      const name = `${verb.toUpperCase()} ${plain(table!)}`
      this.#written ??= name
      return [{ text: name, kind: 'write' }]
    }
    const [, boundary] = /^\s*(BEGIN|START|COMMIT|END|ROLLBACK(?!\s+TO))\b/i.exec(sql) ?? []
    if (boundary !== undefined) {
      const written = this.#written
      this.#written = undefined
      return /^(COMMIT|END)$/i.test(boundary) && written ? [{ text: `COMMIT of ${written}`, kind: 'write' }] : []
    }
    const called = SQL_FUNCTION.exec(sql)?.[1]
    if (called !== undefined) return [{ text: `SELECT ${plain(called)}()`, kind: 'exchange' }]
    const read = SQL_READ.exec(sql)?.[1]
    return read === undefined ? [] : [{ text: `SELECT ${plain(read)}`, kind: 'read' }]
  }

  #ofUnknown(bytes: Buffer): readonly RequestName[] {
    const size = this.#isAwaitingResponse ? 0 : dataSizeOf(bytes)
    this.#isAwaitingResponse ||= size > 0
    return size === 0 ? [] : [{ text: 'request', kind: 'exchange', size, isRetried: true }]
  }

  #remember(name: string, sql: string): void {
    this.#statements.delete(name)
    if (this.#statements.size === REMEMBERED_MAX) this.#statements.delete(this.#statements.keys().next().value!)
    this.#statements.set(name, sql)
  }
}

/** Without the records of a TLS handshake, which ends with the one after ChangeCipherSpec. */
function dataSizeOf(bytes: Buffer): number {
  let at = 0
  let previous: number | undefined
  while (at + TLS.headerBytes <= bytes.length && bytes[at + 1] === 3) {
    const type = bytes[at]!
    const length = bytes.readUInt16BE(at + 3)
    const isData = type === TLS.data && previous !== TLS.changeCipher && length > TLS.alertBytes
    if (isData || type < TLS.changeCipher || type > TLS.data) break
    previous = type
    at += TLS.headerBytes + length
  }
  return Math.max(0, bytes.length - at)
}

function ofHttp(head: string): readonly RequestName[] {
  const [, method, path] = HTTP_REQUEST.exec(head) ?? []
  if (method === undefined) return []
  const route = secrets
    .hide(path!)
    .replace(/[\da-f]{8}-[\da-f-]{27}|[\da-f]{16,}|(?<!\/v)\d+/gi, '{n}')
    .slice(0, NAME_LENGTH_MAX)
  return [{ text: `${method} ${route}`, kind: /^(GET|HEAD|OPTIONS)$/.test(method) ? 'read' : 'write', isRetried: true }]
}

function ofRedis(head: string): readonly RequestName[] {
  return [...head.matchAll(REDIS_COMMAND)].flatMap(([, name, key = '']) => {
    const command = name!.toUpperCase()
    // The letters that a hash or a UUID begins with are no prefix.
    const prefix = /^EVAL/.test(command) || /^[a-f]*$/i.test(key) ? '' : ` ${key.slice(0, NAME_LENGTH_MAX)}`
    return REDIS_SETUP.test(command)
      ? []
      : { text: command + prefix, kind: REDIS_READ.test(command) ? 'read' : 'write' }
  })
}

function plain(table: string): string {
  return table
    .replace(/["`]/g, '')
    .replace(/^public\./, '')
    .slice(0, NAME_LENGTH_MAX)
}
