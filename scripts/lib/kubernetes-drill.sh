# The step `drill` of scripts/kubernetes-test, which sources this file.
# shellcheck shell=bash
# shellcheck disable=SC2016  # documented commands are quoted as they stand in the docs, and evaluated later
# shellcheck disable=SC2034,SC2154  # variables are shared with scripts/kubernetes-test

in_outside() { kubectl -n "$namespace" exec -i outside -- "$@"; }

# Runs an S3 server and Kafka in one pod, from the programs of this machine. Sets OUTSIDE to its address.
start_outside() { # s3, or all for Kafka too
  start_pod outside 'cd /tmp; until [ -f complete ]; do sleep 0.2; done; exec sh -ea start.sh'
  OUTSIDE=$(kubectl -n "$namespace" get pod outside -o 'jsonpath={.status.podIP}')
  rm -rf outside && mkdir -p outside/{lib,s3}
  printf 'AWS_ACCESS_KEY_ID=covey\nAWS_SECRET_ACCESS_KEY=%s\n' "$(openssl rand -hex 16)" | tee s3.env >outside/s3.env
  ln -sf "$(command -v weed)" outside
  tr : '\n' <"$module/target/harness-classpath" | grep -vE 'covey-|/target/|rocksdb|helm|hazelcast|testcontainers|selenium|logback' |
    xargs -d '\n' ln -sf -t outside/lib
  cat >outside/kafka.properties <<TEXT
process.roles=broker,controller
node.id=1
log.dirs=/tmp/kafka
controller.quorum.voters=1@127.0.0.1:9093
controller.listener.names=CONTROLLER
listeners=CONTROLLER://127.0.0.1:9093,PLAINTEXT://$OUTSIDE:9092
num.partitions=6
offsets.topic.num.partitions=1
offsets.topic.replication.factor=1
transaction.state.log.num.partitions=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
log.cleaner.dedupe.buffer.size=2000000
TEXT
  cat >outside/start.sh <<TEXT
. ./s3.env
./weed server -s3 -ip=$OUTSIDE -dir=s3 -master.telemetry=false -volume.max=50 -volume.minFreeSpace=0 &
[ "$1" != s3 ] || wait
JAVA_TOOL_OPTIONS='-Xmx512m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC'
java -cp 'lib/*' kafka.tools.StorageTool format -t coveyKubernetesTestAAA -c kafka.properties
exec java -cp 'lib/*' kafka.Kafka kafka.properties
TEXT
  tar -ch -C outside lib s3 s3.env weed kafka.properties start.sh | in_outside tar -x -C /tmp
  in_outside touch /tmp/complete </dev/null
}

weed_shell() { in_outside timeout 60 /tmp/weed shell "-master=$OUTSIDE:9333" <<<"$1"; }

backup_files() { weed_shell 'fs.ls /buckets/backups/mqtt' | grep -o '[^ ]*\.backup\.bin$'; }

total() { # METRIC [LABEL="VALUE"]: its sum over the three pods of $namespace
  local number
  for number in 0 1 2; do
    kubectl get --raw "/api/v1/namespaces/$namespace/pods/mqtt-covey-$number:8080/proxy/metrics"
  done | awk -v name="$1" -v label="${2:-$1}" \
    '($1 == name || index($1, name "{") == 1) && index($0, label) { sum += $NF } END { printf "%d", sum }'
}

send_orders() { # NUMBER...: each passes the sink, Kafka and the source, and ends in the queue of pump-1
  in_node sh -ec 'for number; do covey publish "pumps/$number" start; done' sh "$@" >&2
}

has_commands() { [ "$(in_node covey queue pump-1 | grep -c 'commands/pumps/')" = "$1" ]; }

prepare_production() { # the readers of the load accept only its own payloads under orders/
  start_outside all
  cat >outside.yaml <<YAML
networkPolicy: {egress: {enabled: true, rules: [{to: [{ipBlock: {cidr: $OUTSIDE/32}}]}]}}
config:
  sinks:
    orders: {type: kafka, servers: "$OUTSIDE:9092", topics: ["orders/#", "pumps/#"], topic: orders, key: "\${topic}"}
  sources:
    orders: {servers: "$OUTSIDE:9092", topics: orders, topic: "commands/\${key/#}"}
YAML
  local ENDPOINT=http://$OUTSIDE:8333
  documented 'echo "RCLONE_CRYPT_PASSWORD=$(openssl rand -hex 32 | rclone obscure -)" >>s3.env'
  documented 'kubectl -n mqtt create secret generic mqtt-s3 --from-env-file=s3.env'
  upgrade --set backup.enabled=true,backup.s3.path=backups/mqtt,backup.s3.endpoint="$ENDPOINT",backup.s3.existingSecret=mqtt-s3,backup.s3.encrypt=true \
    -f outside.yaml "${rclone[@]}"
  await_rollout
  weed_shell 's3.bucket.create -name backups' >&2
  in_node covey sessions pump-1 --create --first-user --subscribe 'commands/pumps/#' >&2
  send_orders 1 2
  eventually 120 has_commands 2
  documented 'kubectl -n mqtt create job first-backup --from=cronjob/mqtt-covey-backup'
  documented 'kubectl -n mqtt wait --for=condition=Complete job/first-backup --timeout=600s'
  [[ "$(sleep 5 && in_node covey status)" == *"Last backup: 0 h"* ]] || fail "covey status does not show the backup"
  documented 'helm get values mqtt --namespace mqtt -o yaml >mqtt-values.yaml'
}

check_copy() {
  local namespace=drill
  has_commands 2 || fail "the copy does not have exactly the commands of the backup"
  send_orders 99
  [ -z "$(kubectl -n drill get job,cronjob -o name)" ] || fail "the drill has a Job or a CronJob"
  kubectl -n drill delete pvc data-mqtt-covey-0 --wait=false >&2
  kubectl -n drill delete pod mqtt-covey-0 >&2
  kubectl -n drill rollout status statefulset/mqtt-covey --timeout=300s >&2
  has_commands 2 || fail "the restored pod did not return with a new volume"
  (($(total covey_drill) == 3 && $(total covey_sink_delivered_total) + $(total covey_source_received_total) == 0)) ||
    fail "the copy has reached Kafka"
}

step_drill() {
  local files
  prepare_production
  files=$(backup_files) || fail "the bucket has no encrypted file"
  documented 'kubectl create namespace drill'
  drilling=yes
  documented 'kubectl -n drill create secret generic mqtt-s3 --from-env-file=s3.env'
  documented 'helm install mqtt helm/covey --namespace drill -f mqtt-values.yaml --set backup.restore=latest,backup.drill=true --timeout 1h'
  documented 'kubectl -n drill rollout status statefulset/mqtt-covey' --timeout=900s
  documented 'kubectl -n drill exec mqtt-covey-0 -- covey queue pump-1'
  send_orders 3 4 5 6
  check_copy
  documented 'kubectl -n drill delete statefulset mqtt-covey --cascade=foreground' --timeout=300s
  documented 'kubectl delete namespace drill' --timeout=300s
  drilling=
  eventually 60 has_commands 6
  [ "$(backup_files)" = "$files" ] || fail "the drill changed the backup files"
}
