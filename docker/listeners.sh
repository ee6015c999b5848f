# Sets $listeners from the variables. If only the advertised listeners are set, the broker listens on their ports on all
# interfaces, as in Confluent's images. If neither is set, $listeners is empty.

advertised=${KAFKA_ADVERTISED_LISTENERS:-${KAFKA_CFG_ADVERTISED_LISTENERS:-}}
everywhere=$(echo "$advertised" | sed -E 's#://[^,]*:#://0.0.0.0:#g')
listeners=${KAFKA_LISTENERS:-${KAFKA_CFG_LISTENERS:-$everywhere}}
