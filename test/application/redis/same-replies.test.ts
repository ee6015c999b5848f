import { join } from 'node:path'
import { beforeEach, expect, onTestFinished, test } from 'vitest'
import { Bridge } from '../../../src/testing/simulated/outside/databases/real/bridge.ts'
import { Keeper } from '../../../src/testing/simulated/outside/databases/real/keeper.ts'
import { Connection } from '../../../src/testing/simulated/outside/redis/protocol/connection.ts'
import { NO_REDIS, redisServer } from '../../support/redis.ts'
import { startRedis, wordsOf } from './start-redis.ts'

beforeEach(({ skip }) => skip(redisServer === undefined, NO_REDIS))

/** Their replies depend neither on time nor on chance. */
const commands = `
SET a \xff\x00; GET a; SET a ex NX; SET a 2 GET EX 9000; SET a 1 EX 0; SET a 1 EX 1.5; SET a 1 EX 5 PX 5; SET a 1 EX; SET a; NOPE 1
SET a 1 EX 5 KEEPTTL; SETEX a -1 x; EXPIRE a x; EXPIRE a 5 GT; EXPIRE a 5 NX; EXPIRE none 5; PERSIST a; TTL a; PTTL none
EXPIREAT a 9000000000; EXPIRETIME a; RENAME a b; SET b 3 KEEPTTL; PEXPIRETIME b; GETEX b PERSIST; EXPIRE b 0; SET c 1 PXAT 5; GET c
DBSIZE; INCRBY n 9223372036854775807; SMEMBERS n; KEYS *; SCAN 0; SCAN x; SCAN 0 COUNT 0; SCAN 0 TYPE set; RANDOMKEY
SADD s 10 9 -1; SMEMBERS s; SSCAN s 0 MATCH 1*; SINTER s s; SPOP none; SPOP none 2; SPOP s -1; SRANDMEMBER none 2; SORT s DESC
HSET h z 1 a 2; HGETALL h; ZADD z 1.5 m; BZPOPMIN z 0; RPUSH l 1 2; BLPOP l 0; BLPOP l -1; BLPOP n 0; BLMPOP 0 1 l LEFT
EXEC; DISCARD; MULTI; SET a 1; LPOP a; BLPOP l 0; SMEMBERS s; EXEC; MULTI; SET a 2; GET; EXEC; MULTI; DEL a; DISCARD; GET a
WATCH a; SET a 1; MULTI; GET a; EXEC; SELECT 3; GET a; SELECT 16; CLIENT SETNAME me; CLIENT GETNAME; CLIENT NOPE
EVAL "return {KEYS, ARGV, #ARGV} -- end" 1 k v; EVAL "" 0; EVAL "return (" 0; EVAL "return 1" 1; EVALSHA abc 0
EVAL "return redis.call('get', 'none')" 0; EVAL "return redis.call('set', 'a', 1.5, 'px', 9e6)" 0; GET a
EVAL "return redis.error_reply('MY fault')" 0; EVAL "return redis.pcall('incr', 'a')" 0; EVAL "redis.call('incr', 'a')" 0
EVAL "return now" 0; SCRIPT LOAD "return 1"; EVALSHA e0e1f9fabfc9d4800c877a703b823ac0578ff8db 0; EVAL_RO "return redis.pcall('del', 'a')" 0
XADD x MAXLEN ~ 9 1-1 f *; XADD x 2-1 f 2; XADD x 3-1 f 3; XADD none NOMKSTREAM * f 1; XADD a * f 1; XREAD BLOCK 5 STREAMS x 2
XGROUP CREATE x g 0; XREADGROUP GROUP g c BLOCK 5 STREAMS x >; XREADGROUP GROUP g c STREAMS x >; XREADGROUP GROUP no c STREAMS x >
XDEL x 2-1; XREADGROUP GROUP g c STREAMS x 0; XPENDING x g; XCLAIM x g d 900000 1-1; XCLAIM x g d 0 1-1 JUSTID
XAUTOCLAIM x g e 0 0 COUNT 1; XAUTOCLAIM x g e 900000 -; XAUTOCLAIM x g e 0 0-0 JUSTID; XAUTOCLAIM x no e 0 0; XINFO GROUPS x; XACK x g 1-1
PUBLISH c m; PUBSUB NUMSUB c; RESET`

/** samsa and Redis name the script in its errors, and Valkey 9 does not. */
const withoutSha = (reply: string) => reply.replace(/ script: \w{40},/, ' script:')

test.each(['2', '3'])('replies in RESP%s have the same bytes as those of a server without samsa', async (protocol) => {
  const { call, answers } = await startRedis()
  const keeper = await Keeper.ofThisThread()
  const path = join(keeper.folder, 'plain')
  const args = ['--port', '0', '--unixsocket', path, '--save', '']
  await keeper.call('start', path, { file: redisServer!, args, readyText: 'to accept connections', stop: 'SIGKILL' })
  onTestFinished(() => keeper.call('stop', path))
  const plain = new Connection((await Bridge.ofThisThread()).connect({ path }))
  plain.call(['HELLO', protocol])
  call(`HELLO ${protocol}`)
  for (const line of commands.trim().split(/[;\n]/)) {
    call(line)
    expect
      .soft(withoutSha(answers[0]!.bytes.toString('latin1')), line)
      .toBe(withoutSha(plain.call(wordsOf(line)).encoded))
  }
  plain.close()
})
