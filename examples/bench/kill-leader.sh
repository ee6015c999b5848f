#!/bin/sh
# For `samsa bench run --during`: kills the broker that leads the first partition, if it runs on this machine. It needs lsof.
set -eu

case $SAMSA_LEADER in
  127.0.0.1:* | localhost:*) ;;
  *) echo "$SAMSA_LEADER is not on this machine" >&2 && exit 1 ;;
esac

kill -KILL "$(lsof -t -iTCP:"${SAMSA_LEADER##*:}" -sTCP:LISTEN)"
