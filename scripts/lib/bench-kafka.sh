# shellcheck shell=bash disable=SC2154,SC2034 # the variables belong to scripts/bench
# Starts the Kafka broker of the scenarios `sinks`, `source` and `features`, which creates topics on demand.

start_kafka() {
  local java=(java -XX:+UseSerialGC -Xms512m -Xmx512m -cp "$module/target/lib/*") file=$scratch/kafka.properties
  cat >"$file" <<PROPERTIES
process.roles=broker,controller
node.id=1
log.dirs=$scratch/kafka
controller.quorum.voters=1@127.0.0.1:$((base + 403))
controller.listener.names=CONTROLLER
listeners=PLAINTEXT://127.0.0.1:$((base + 402)),CONTROLLER://127.0.0.1:$((base + 403))
num.partitions=4
offsets.topic.num.partitions=1
offsets.topic.replication.factor=1
PROPERTIES
  "${java[@]}" kafka.tools.StorageTool format -t covey-bench-cluster-1w -c "$file" >"$scratch/kafka.log" 2>&1 ||
    fail "cannot format Kafka's directory: $(tail -n 5 "$scratch/kafka.log")"
  "${java[@]}" kafka.Kafka "$file" >"$scratch/kafka.log" 2>&1 &
  remote_pids+=($!)
  await 120 Kafka "$!" "$scratch/kafka.log" accepts $((base + 402))
}
