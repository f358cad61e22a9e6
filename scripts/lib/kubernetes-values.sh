# The steps of scripts/kubernetes-test in which an operator changes only Helm values, also by mistake or during a failure.
# shellcheck shell=bash
# shellcheck disable=SC2016  # documented commands are quoted as they stand in the docs, and evaluated later
# shellcheck disable=SC2034,SC2154  # variables are shared with scripts/kubernetes-test

metric() { # POD_NUMBER NAME: prints it as a whole number
  kubectl get --request-timeout=10s --raw "/api/v1/namespaces/$namespace/pods/mqtt-covey-$1:8080/proxy/metrics" |
    awk -v name="$2" '$1 == name || index($1, name "{") == 1 { printf "%d", $NF }'
}

has_metric() { [ "$(metric "$1" "$2")" = "$3" ]; }
await_size() { eventually 300 has_metric 0 covey_cluster_size "$1"; }
has_logged() { [[ "$(kubectl -n "$namespace" logs "mqtt-covey-$1" -c covey "${@:3}")" == *"$2"* ]]; }
has_setting() { [[ "$(kubectl -n "$namespace" exec "mqtt-covey-$1" -c covey -- cat /etc/covey/covey.yaml)" == *"$2"* ]]; }

restart_container() { # POD_NUMBER
  crash "$1"
  await_not_ready "$1"
  kubectl -n "$namespace" wait --for=condition=Ready "pod/mqtt-covey-$1" --timeout=180s >&2
}

# The chart's monitoring objects need the kinds of the Prometheus Operator, but not the operator itself.
define_monitoring_kinds() {
  local kind plural
  for kind in ServiceMonitor PrometheusRule; do
    plural=$(tr '[:upper:]' '[:lower:]' <<<"$kind")s
    [ -z "$(kubectl get crd "$plural.monitoring.coreos.com" --ignore-not-found -o name)" ] || continue
    kubectl apply -f - >&2 <<YAML
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: $plural.monitoring.coreos.com, labels: {covey/kubernetes-test: "true"}}
spec:
  group: monitoring.coreos.com
  names: {kind: $kind, plural: $plural}
  scope: Namespaced
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
YAML
    kubectl wait --for=condition=Established "crd/$plural.monitoring.coreos.com" >&2
  done
}

step_production() { # the load needs the plaintext port, and the later steps more pods than there may be machines
  local token
  start_over
  define_monitoring_kinds
  kubectl create namespace "$namespace" >&2
  token=$(openssl rand -hex 16)
  openssl req -x509 -newkey rsa:2048 -nodes -days 90 -subj /CN=mqtt-covey -keyout covey.key -out covey.crt 2>/dev/null
  documented 'kubectl -n mqtt create secret tls mqtt-tls --cert covey.crt --key covey.key'
  create_load_user
  kubectl -n "$namespace" create secret generic mqtt-cluster --from-literal=secret="$(openssl rand -hex 32)" >&2
  kubectl -n "$namespace" create secret generic mqtt-management --from-literal=credentials="$token" --from-literal=tokens="operate $token" >&2
  documented_file backups.yaml
  sed 's/name: backups/name: mqtt-backups/' backups.yaml | kubectl apply -f - >&2
  install -f helm/covey/values-production.yaml --set tls.only=false,podAntiAffinityPreset=soft
  start_load mqtt-users
  kubectl -n "$namespace" create job first-backup --from=cronjob/mqtt-covey-backup >&2
  kubectl -n "$namespace" wait --for=condition=Complete job/first-backup --timeout=600s >&2
  has_logged 0 '"message":"ready' || fail "the log is not JSON"
}

step_typo() {
  local before good
  before=$(pod_ids)
  good=$(helm history mqtt --namespace "$namespace" | awk '/deployed/ { print $1 }')
  ! upgrade --set config.mqtt.max-paket-size=1024 || fail "an upgrade with an unknown key succeeded"
  documented 'kubectl -n mqtt logs -l app.kubernetes.io/component=check' 2>check.log
  grep -q "nearest known key is 'mqtt.max-packet-size'" check.log || fail "the check does not name the key: $(cat check.log)"
  ! upgrade --set 'config.access.rules=alow all' || fail "an upgrade with an invalid ACL rule succeeded"
  [ "$(pod_ids)" = "$before" ] || fail "a rejected upgrade replaced a pod"

  upgrade --no-hooks --set config.mqtt.max-paket-size=1024 # as with kubectl apply, which ignores hooks
  eventually 180 has_logged 2 "unknown key 'mqtt.max-paket-size'"
  eventually 180 kubectl -n "$namespace" exec mqtt-covey-0 -c covey -- grep -q max-paket-size /etc/covey/release/covey.yaml
  documented 'helm rollback mqtt --namespace mqtt' "$good"
  await_rollout
}

step_reload() {
  local before number
  before=$(pod_ids)
  upgrade --set config.mqtt.topic-levels=77
  for number in 0 1 2; do eventually 180 has_logged "$number" 'configuration updated'; done

  upgrade --no-hooks --set config.mqtt.topic-levels=many
  eventually 180 has_metric 1 covey_configuration_valid 0
  restart_container 1
  has_setting 1 'topic-levels: 77' || fail "a restarted container did not keep its configuration"
  upgrade --set config.mqtt.topic-levels=78
  for number in 0 1 2; do eventually 180 has_setting "$number" 'topic-levels: 78'; done
  [ "$(pod_ids)" = "$before" ] || fail "a reloadable setting replaced a pod"
}

connects() { total mqtt_connection_events_total 'event="connected"'; }
has_raised_format() { (($(metric 0 covey_format_version) > 15)); }
has_secret_file() { [ "$(in_node cat /etc/covey/chart/secrets/hook)" = "$1" ]; }

step_live() { # routine changes disconnect nobody
  local pods accepted number
  start_over
  install --set formatVersion=15
  start_load
  pods=$(pod_ids)
  accepted=$(connects)
  cat >live.yaml <<'YAML'
formatVersion: auto
websocket: {enabled: true}
files:
  base64: {r.desc: CiUKB3IucHJvdG8iGgoHUmVhZGluZxIPCgdjZWxzaXVzGAEgASgF}
secretFiles:
  values: {hook: first}
config:
  log: {format: json}
  schemas:
    r: {type: protobuf, descriptor-file: /etc/covey/chart/files/r.desc}
  sinks:
    decoded: {type: republish, topic: live/decoded, retain: true, sql: "SELECT schema_decode('r', payload, 'Reading') AS r FROM \"live/raw\""}
    hook: {type: http, url: "http://localhost:1/", topics: live/unused, authorization-file: /etc/covey/chart/secrets/hook}
YAML
  upgrade -f live.yaml
  for number in 0 1 2; do
    eventually 180 has_logged "$number" 'listener open; name=websocket'
    eventually 180 has_logged "$number" '"message":"configuration updated'
  done
  eventually 60 has_raised_format
  in_node covey publish live/raw $'\b*' >&2 # field 1 is 42
  eventually 60 is_decoded
  upgrade --set secretFiles.values.hook=second
  eventually 180 has_secret_file second
  [ "$(pod_ids)" = "$pods" ] || fail "a routine change replaced a pod"
  [ "$(connects)" = "$accepted" ] || fail "a routine change made $(($(connects) - accepted)) clients reconnect"
}

is_decoded() { [[ "$(in_node covey retained live/decoded)" == *celsius*42* ]]; }

step_resize() {
  upgrade --set replicaCount=5
  await_rollout
  await_size 5
  upgrade --set replicaCount=2
  await_gone 2 3 4
  await_size 2
  upgrade --set replicaCount=3
  await_rollout
  await_size 3
}

step_suspend() { # the third pod resumes with the volume of a drained node
  upgrade --set replicaCount=2
  await_gone 2
  stop_quietly upgrade --set replicaCount=0
  ! upgrade --set replicaCount=1 || fail "a stopped cluster resumed as a standalone node"
  upgrade --set replicaCount=3
  await_rollout
  await_size 3
}

expect_refused_until_replaced() { # POD_NUMBER of a removed node, whose pod has just been created again
  eventually 300 has_logged "$1" 'was removed from the cluster while it was down'
  kubectl -n "$namespace" delete pvc "data-mqtt-covey-$1" --wait=false >&2
  kubectl -n "$namespace" delete pod "mqtt-covey-$1" >&2
}

step_phantom() { # scales down past a pod that cannot start
  upgrade --set replicaCount=4
  await_rollout
  await_size 4
  kubectl -n "$namespace" exec mqtt-covey-3 -c covey -- sh -c 'echo "invalid: 1" >/etc/covey/covey.yaml && chmod 400 /etc/covey/covey.yaml'
  crash 3
  await_not_ready 3
  upgrade --set replicaCount=3
  await_gone 3
  await_size 3
  restart_container 1 # which four nodes with two down would not survive

  upgrade --set replicaCount=4
  expect_refused_until_replaced 3
  await_rollout
  upgrade --set replicaCount=3
  await_gone 3
  await_size 3
}

machine_of() { kubectl -n "$namespace" get pod "$1" -o 'jsonpath={.spec.nodeName}'; }

step_blackout() { # the machine of a pod that is scaled away loses power during the drain
  local machine pods
  upgrade --set replicaCount=5
  await_rollout
  await_size 5
  machine=$(machine_of mqtt-covey-4)
  [ "$machine" != "$(machine_of load)" ] || machine=$(machine_of mqtt-covey-3)
  [ "$machine" != "$(machine_of load)" ] || fail "the step blackout needs pod 3 or 4 on a machine without the load"
  pods=$(kubectl -n "$namespace" get pod -l "$nodes" --field-selector "spec.nodeName=$machine" -o name | wc -l)
  upgrade --set replicaCount=3
  powered_off+=("$machine")
  "$power" off "$machine" >&2
  if ((pods == 1)); then await_size 3; else sleep 60; fi # two nodes may have all replicas of a partition
  power_on
  await_gone 3 4
  await_rollout
  await_size 3
  kubectl -n "$namespace" delete pvc data-mqtt-covey-{3,4} >&2 # a later step could not scale up with the removed node's
}

expect_rejected() { # TEXT ARGUMENT...: the hook rejects an upgrade with this text, and no object changes
  local before objects=(-n "$namespace" get statefulset/mqtt-covey service/mqtt-covey configmap/mqtt-covey -o 'jsonpath={range .items[*]}{.spec}{.data}{end}')
  before=$(kubectl "${objects[@]}")
  ! upgrade "${@:2}" || fail "this upgrade succeeded: ${*:2}"
  kubectl -n "$namespace" logs job/mqtt-covey-check >check.log
  grep -qF -- "$1" check.log || fail "the check does not say '$1': $(cat check.log)"
  ! grep 'cannot read the running pods' check.log >&2 || fail "the check could not use the Kubernetes API"
  [ "$(kubectl "${objects[@]}")" = "$before" ] || fail "a rejected upgrade changed an object"
}

step_hurry() { # revokes the former secret while the new one is rolling out
  local former
  former=$(kubectl -n "$namespace" get pod mqtt-covey-0 -o 'jsonpath={.spec.volumes[?(@.name=="cluster-secret")].secret.secretName}')
  kubectl -n "$namespace" create secret generic nodes-3 --from-literal=secret="$(openssl rand -hex 32)" >&2
  upgrade --set "clusterSecret.existingSecret=nodes-3,clusterSecret.formerSecret=$former"
  expect_rejected 'wait for the rollout' --set clusterSecret.formerSecret=
  await_rollout
}

has_quota() { [ -n "$(kubectl -n "$namespace" get quota tight -o 'jsonpath={.status.used.limits\.memory}')" ]; }

step_promote() { # from the tutorial's values to the production example, under a quota that admits only one small Job
  define_monitoring_kinds
  kubectl -n "$namespace" create quota tight --scopes=Terminating --hard=limits.memory=256Mi,requests.cpu=50m >&2
  eventually 60 has_quota
  expect_rejected 'persistence.size: ' -f helm/covey/values-production.yaml \
    --set merge.Job-check.spec.template.spec.activeDeadlineSeconds=240 # which puts the pod into the quota's scope
  grep -q 'tls.only: ' check.log || fail "the check does not name tls.only: $(cat check.log)"
  kubectl -n "$namespace" delete quota tight >&2
}
