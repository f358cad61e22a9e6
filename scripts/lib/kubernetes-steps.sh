# The steps of scripts/kubernetes-test, which sources this file and defines the other functions and variables.
# shellcheck shell=bash
# shellcheck disable=SC2016  # documented commands are quoted as they stand in the docs, and evaluated later
# shellcheck disable=SC2034,SC2154  # variables are shared with scripts/kubernetes-test

step_install() {
  start_over
  install
  documented 'helm test mqtt --namespace mqtt'
  documented 'kubectl -n mqtt exec mqtt-covey-0 -- covey health ready'
  documented 'kubectl -n mqtt exec mqtt-covey-0 -- covey sessions'
  documented 'kubectl -n mqtt exec mqtt-covey-0 -- covey dashboard'
  start_load
}

step_tutorial() {
  start_over
  install
  documented 'helm test mqtt --namespace mqtt'
  documented 'kubectl -n mqtt exec mqtt-covey-0 -- covey status'
  documented 'kubectl -n mqtt exec mqtt-covey-0 -- covey publish -r -t greetings/world -m hello'
  documented 'kubectl -n mqtt delete pod mqtt-covey-0'
  documented 'kubectl -n mqtt exec mqtt-covey-1 -- covey retained greetings/world' 2>retained.txt
  cat retained.txt >&2
  grep -q '^greetings/world' retained.txt || fail "the retained message did not survive its pod"
  await_rollout
  documented "PASSWORD=\$(kubectl -n mqtt get secret mqtt-covey-auth -o jsonpath='{.data.password}' | base64 -d)"
  [ -n "$PASSWORD" ] || fail "the chart generated no password"
  documented 'helm uninstall mqtt --namespace mqtt'
  released=
}

step_archive() { # the other steps use the unpacked archive
  local chart expected actual
  expected=$(cat "$root"/deploy/prometheus/rules/*.yml "$root/helm/covey/templates/prometheusrule.yaml" | grep -c 'alert: ')
  for chart in "$archive" helm/covey; do
    helm template mqtt "$chart" --set prometheusRule.enabled=true,grafanaDashboard.enabled=true >rendered.yaml
    actual=$(grep -c 'alert: ' rendered.yaml || true)
    ((actual == expected)) || fail "$chart has $actual of $expected alert rules"
  done
}

step_kill() {
  crash 1
  await_not_ready 1
  await_rollout
}

step_restart() { # one of the others is down when the first pod is terminated
  crash 0
  documented 'kubectl -n mqtt rollout restart statefulset/mqtt-covey'
  await_rollout
}

step_configure() {
  openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=mqtt-covey -keyout covey.key -out covey.crt 2>/dev/null
  documented 'kubectl -n mqtt create secret tls mqtt-tls --cert covey.crt --key covey.key'
  upgrade --set config.mqtt.max-packet-size=262144 --set tls.existingSecret=mqtt-tls
  await_rollout
}

step_rollback() {
  documented 'helm rollback mqtt --namespace mqtt'
  await_rollout
}

has_secret() { [ "$(kubectl -n "$namespace" exec "mqtt-covey-$1" -c covey -- cat "/etc/covey/$2/secret")" = "$3" ]; }

change_secret() { # SECRET_NAME DIRECTORY_IN_POD VALUE
  local number since
  kubectl -n "$namespace" patch secret "$1" -p "{\"stringData\": {\"secret\": \"$3\"}}" >&2
  for number in 0 1 2; do eventually 120 has_secret "$number" "$2" "$3"; done
  since=$(date -u +%FT%TZ)
  documented 'kubectl -n mqtt exec mqtt-covey-0 -c covey -- covey reload'
  for number in 0 1 2; do eventually 10 has_logged "$number" 'cluster secret reloaded' --since-time="$since"; done
}

rotate_secret_live() {
  local pods accepted secret
  pods=$(pod_ids)
  accepted=$(connects)
  secret=$(openssl rand -hex 32)
  change_secret nodes-2 cluster "$secret"
  change_secret nodes-2-copy cluster-former "$secret"
  [ "$(pod_ids)" = "$pods" ] || fail "the rotation replaced a pod"
  [ "$(connects)" = "$accepted" ] || fail "the rotation made $(($(connects) - accepted)) clients reconnect"
}

step_secret() { # nodes that know the former secret, both, or the new one alone are together in between
  documented 'kubectl -n mqtt create secret generic nodes-2 --from-literal=secret=$(openssl rand -hex 32)'
  upgrade --set clusterSecret.existingSecret=nodes-2,clusterSecret.formerSecret=mqtt-covey-cluster
  await_rollout
  kubectl -n "$namespace" create secret generic nodes-2-copy \
    --from-literal=secret="$(kubectl -n "$namespace" get secret nodes-2 -o 'jsonpath={.data.secret}' | base64 -d)" >&2
  upgrade --set clusterSecret.formerSecret=nodes-2-copy
  await_rollout
  rotate_secret_live
  upgrade --set clusterSecret.formerSecret= # each new pod must join those that have reloaded
  await_rollout
}

step_encrypt() { # turns it off first if it is on
  if [ "$(encryption)" = required ]; then
    upgrade --set clusterEncryption=permissive
    await_rollout
    upgrade --set clusterEncryption=disabled
    await_rollout
  fi
  ! upgrade --set clusterEncryption=required || fail "the chart went from disabled to required in one upgrade"
  upgrade --set clusterEncryption=permissive
  await_rollout
  upgrade --set clusterEncryption=required
  await_rollout
  expect_encryption required
}

step_scale() {
  upgrade --set replicaCount=5
  await_rollout
  upgrade --set replicaCount=4
  await_gone 4
  await_rollout
  upgrade --set replicaCount=3
  await_gone 3
  await_rollout
}

step_conflict() {
  documented 'kubectl -n mqtt scale statefulset mqtt-covey --replicas=4'
  await_rollout
  upgrade
  if ((${#force[@]} > 0)); then
    expect_replicas 4
    documented 'helm rollback mqtt --namespace mqtt --force-conflicts'
  fi
  expect_replicas 3
  await_gone 3
}

step_autoscale() { # the autoscaler enforces its minimum even without a metrics server
  upgrade --set autoscaling.enabled=true,autoscaling.minReplicas=4
  eventually 120 has_replicas 4
  await_rollout
  upgrade --set autoscaling.maxReplicas=8
  upgrade --set autoscaling.minReplicas=5
  eventually 300 has_replicas 5
  await_rollout
  documented 'helm rollback mqtt --namespace mqtt'
  ((${#force[@]} == 0)) || expect_replicas 5
  upgrade --set autoscaling.enabled=false,replicaCount=4 "${force[@]}"
  await_gone 4
  upgrade --set replicaCount=3
  await_gone 3
}

# Runs a command that stops all nodes together, and fails if their logs report a data loss or a bug.
stop_quietly() {
  local pod followers=()
  for pod in $(kubectl -n "$namespace" get pod -l "$nodes" -o name); do
    kubectl -n "$namespace" logs "$pod" -c covey --follow --tail=1 >"stop-${pod#*/}.log" &
    followers+=($!)
    eventually 60 test -s "stop-${pod#*/}.log"
  done
  "$@"
  documented "kubectl -n mqtt wait --for=delete pod -l app.kubernetes.io/component=node --timeout=300s"
  wait "${followers[@]}"
  ! grep -iE 'completely lost|uncaught' stop-*.log >&2 || failures+=("$step: stopping all nodes logged a false alarm")
  rm stop-*.log
}

step_stop() {
  stop_quietly documented 'kubectl -n mqtt scale statefulset mqtt-covey --replicas=0'
  eventually 240 is_firing CoveyUnavailable
  upgrade
  expect_replicas 3
  await_rollout
}

step_reinstall() { # the load keeps using the first password
  local before
  before=$(password)
  stop_quietly helm uninstall mqtt --namespace "$namespace" >&2
  install --set replicaCount=4
  [ "$(password)" = "$before" ] || fail "reinstalling changed the password"
}

step_shrink() { # after reinstall, the release was installed with four nodes
  local before
  has_replicas 4 || upgrade --set replicaCount=4
  await_rollout
  before=$(pod_ids)
  upgrade --set replicaCount=3
  await_gone 3
  await_rollout
  [ "$(pod_ids)" = "$before" ] || fail "scaling down restarted the remaining nodes"
}

step_extras() {
  local token
  token=$(openssl rand -hex 16)
  kubectl -n "$namespace" create secret generic mqtt-tokens --from-literal="tokens=read $token" >&2
  cat >extras.yaml <<YAML
management: {tokensSecret: mqtt-tokens, ingress: {enabled: true, host: covey.example}}
grafanaDashboard: {enabled: true}
extraDeploy: [{apiVersion: v1, kind: ConfigMap, metadata: {name: "{{ .Release.Name }}-extra"}, data: {EXTRA: given}}]
envFrom: [{configMapRef: {name: mqtt-extra}}]
initContainers: [{name: prepare, image: "$image", imagePullPolicy: IfNotPresent, command: [touch, /tmp/prepared], volumeMounts: [{name: tmp, mountPath: /tmp}]}]
sidecars: [{name: sidecar, image: "$image", imagePullPolicy: IfNotPresent, command: [sh, -c, 'trap exit TERM; sleep 86400 & wait']}]
YAML
  upgrade -f extras.yaml
  await_rollout
  in_node sh -c '[ -f /tmp/prepared ] && [ "$EXTRA" = given ]' || fail "the init container or envFrom had no effect"
  kubectl -n "$namespace" exec mqtt-covey-0 -c sidecar -- env "COVEY_CREDENTIALS=$token" \
    covey sessions --management http://mqtt-covey-management:8080 >&2
  kubectl -n "$namespace" get ingress/mqtt-covey-management configmap/mqtt-covey-dashboard >&2

  mkdir -p parent/charts && cp "$archive" parent/charts
  echo '{apiVersion: v2, name: app, version: 1.0.0, dependencies: [{name: covey, version: ">=0.0.0-0", condition: covey.enabled}]}' >parent/Chart.yaml
  helm install app parent -n "$namespace" --dry-run=server --set covey.enabled=true,global.imageRegistry=mirror.example >rendered.yaml
  grep -q 'image: mirror.example/covey:' rendered.yaml || fail "the subchart ignores global.imageRegistry"
  helm install app parent -n "$namespace" --dry-run=server --set covey.enabled=false >rendered.yaml
  ! grep -q StatefulSet rendered.yaml || fail "the subchart ignores its condition"
}

step_grow() {
  local class before
  class=$(kubectl -n "$namespace" get pvc data-mqtt-covey-0 -o 'jsonpath={.spec.storageClassName}')
  if [ "$(kubectl get storageclass "$class" -o 'jsonpath={.allowVolumeExpansion}')" = true ]; then
    documented "$(
      cat <<'COMMAND'
kubectl -n mqtt get pvc -l app.kubernetes.io/instance=mqtt -o name | xargs kubectl -n mqtt patch -p '{"spec":{"resources":{"requests":{"storage":"16Gi"}}}}'
COMMAND
    )"
  else
    skipped+=("expanding the claims in the step grow, which the storage class $class does not allow")
  fi
  before=$(pod_ids)
  documented 'kubectl -n mqtt delete statefulset mqtt-covey --cascade=orphan'
  upgrade --set persistence.size=16Gi
  await_rollout
  [ "$(pod_ids)" = "$before" ] || fail "recreating the StatefulSet restarted the nodes"
  documented 'kubectl -n mqtt rollout restart statefulset/mqtt-covey'
  await_rollout
}

install_previous() { # further arguments of helm install
  start_over
  helm install mqtt "$from" --namespace "$namespace" --create-namespace \
    --set image.repository="$REPOSITORY",image.tag="${from_tag:-$TAG}" "$@" "${values[@]}" >&2
  await_rollout
  released=yes
  start_load
}

format_version() { in_node sed -n '1s/.* //p' /data/node/covey.node; }
has_format_above() { (($(format_version) > $1)); }

step_upgrade() { # with the format version held, back, and without the hold
  install_previous
  local before version
  before=$(encryption)
  version=$(format_version)
  kubectl -n "$namespace" exec load -- tar -c -C /opt covey | kubectl -n "$namespace" exec -i mqtt-covey-0 -c covey -- tar -x -C /tmp
  in_node /tmp/covey/bin/covey check --running --config /etc/covey/covey.yaml | grep '^# Upgrading' >&2
  upgrade --set image.tag="$TAG",formatVersion="$version"
  await_rollout
  [ "$(format_version)" = "$version" ] || fail "the upgrade did not hold format version $version"
  step_rollback
  upgrade --set image.tag="$TAG"
  await_rollout
  expect_encryption "${before/disabled/permissive}"
  [ -z "$from_tag" ] || eventually 60 has_format_above "$version"
}

expect_secret_required() {
  in_node sh -c '[ "$COVEY_CLUSTER__SECRET_REQUIRED" = true ]' || fail "the second upgrade does not require the secret"
}

step_introduce() { # the upgrade gives a cluster secret to a release without one
  install_previous --set clusterSecret.enabled=false
  upgrade --set image.tag="$TAG",clusterSecret.enabled=true
  await_rollout
  upgrade
  await_rollout
  expect_secret_required
  expect_encryption required
}

render() { # CHART TAG [further arguments of helm template]
  helm template mqtt "$1" --namespace "$namespace" --set auth.existingSecret=mqtt-users \
    --set image.repository="$REPOSITORY",image.tag="$2" "${@:3}" "${values[@]}"
}

apply_previous() { # further arguments of helm template
  start_over
  kubectl create namespace "$namespace" >&2
  create_load_user
  render "${from:-helm/covey}" "${from_tag:-$TAG}" "$@" | kubectl apply -f - >&2
  await_rollout
  start_load mqtt-users
}

step_distribute() { # like introduce, but helm template cannot see that the running pods have no secret
  apply_previous --set clusterSecret.enabled=false
  render helm/covey "$TAG" --set clusterSecret.required=false | kubectl apply -f - >&2
  await_rollout
  render helm/covey "$TAG" | kubectl apply -f - >&2
  await_rollout
  expect_secret_required
}

step_gitops() {
  apply_previous
  render helm/covey "$TAG" >rendered.yaml
  render helm/covey "$TAG" | diff rendered.yaml - >&2 || fail "two renderings differ"
  ! grep -q '^kind: Pod$' rendered.yaml || fail "the rendering has the test pod"
  kubectl apply -f rendered.yaml >&2
  await_rollout
  documented_file gitops.yaml
  # shellcheck disable=SC2317  # the documented pipeline calls it, which cannot take further arguments for Helm
  helm() { command helm "$@" "${values[@]}"; }
  documented 'helm template mqtt helm/covey --namespace mqtt -f gitops.yaml --set image.repository="$REPOSITORY" --set image.tag="$TAG" | kubectl apply -f -'
  unset -f helm
  await_rollout
  expect_encryption required
  expect_guarded scale statefulset mqtt-covey --replicas=1
  expect_guarded patch statefulset mqtt-covey -p '{"spec":{"replicas":1}}'
  kubectl -n "$namespace" scale statefulset mqtt-covey --replicas=0 --dry-run=server >&2
}

expect_guarded() { # arguments of kubectl that remove two nodes at once
  [[ "$(kubectl -n "$namespace" "$@" --dry-run=server 2>&1)" == *"may leave at a time"* ]] || fail "not guarded: $*"
}

create_load_user() {
  kubectl -n "$namespace" create secret generic mqtt-users --from-literal=username=load --from-literal=password=load-password \
    --from-literal=passwords="$(password_line load load-password)" >&2
}

password_line() { # USER PASSWORD: Helm is the one program here that can compute bcrypt
  helm template mqtt helm/covey --set "auth.username=$1,auth.password=$2" --show-only templates/secret.yaml |
    sed -n 's/^  passwords: //p' | base64 -d
}

zone_of() { # POD
  kubectl get node "$(kubectl -n "$namespace" get pod "$1" -o 'jsonpath={.spec.nodeName}')" \
    -o 'jsonpath={.metadata.labels.topology\.kubernetes\.io/zone}'
}

has_endpoints() { # NUMBER of ready pods in the clients' Service
  [ "$(kubectl -n "$namespace" get endpointslice -l kubernetes.io/service-name=mqtt-covey \
    -o 'jsonpath={.items[*].endpoints[?(@.conditions.ready==true)].addresses[0]}' | wc -w)" = "$1" ]
}

step_zone() { # five nodes in three zones; a zone with two of them loses power, and returns after the report
  start_over
  kubectl create namespace "$namespace" >&2
  documented_file backups.yaml
  documented 'kubectl apply -f backups.yaml'
  install --set replicaCount=5,backup.enabled=true,backup.volume.persistentVolumeClaim.claimName=backups
  expect_encryption required
  start_load
  local zone number machine begun
  zone=$(for number in 0 1 2 3 4; do zone_of "mqtt-covey-$number" && echo; done | sort | uniq -d | grep -vxF -m 1 "$(zone_of load)") ||
    fail "no zone without the load has two nodes; the step zone needs three zones"
  eventually 300 is_zone_safe
  for machine in $(kubectl get node -l "topology.kubernetes.io/zone=$zone" -o 'jsonpath={.items[*].metadata.name}'); do
    powered_off+=("$machine")
    "$power" off "$machine" >&2
  done
  begun=$SECONDS
  eventually $(($(wait_limit zone) * wait_factor)) has_endpoints 3
  echo "the pods of $zone left the Service after $((SECONDS - begun)) s" >&2
}

is_zone_safe() { # the quorum counts all five nodes, and each partition has replicas in two zones
  local number
  for number in 0 1 2 3 4; do
    kubectl get --raw "/api/v1/namespaces/$namespace/pods/mqtt-covey-$number:8080/proxy/metrics" >metrics.txt || return 1
    grep -q '^covey_zone_loss_risk' metrics.txt || return 1
    ! grep -qE '^covey_zone_loss_risk.* [1-9][0-9.]*$' metrics.txt || return 1
  done
}

power_on() {
  local machine
  for machine in "${powered_off[@]}"; do "$power" on "$machine" >&2; done
  powered_off=()
}

has_scheduled_backup() {
  [ -n "$(kubectl -n "$namespace" get cronjob mqtt-covey-backup -o 'jsonpath={.status.lastSuccessfulTime}')" ] &&
    kubectl -n "$namespace" get job -o 'jsonpath={.items[?(@.status.succeeded==1)].metadata.name}' | grep -q 'mqtt-covey-backup-'
}

take_backups() {
  documented_file backups.yaml
  documented 'kubectl apply -f backups.yaml'
  upgrade --set backup.enabled=true,backup.volume.persistentVolumeClaim.claimName=backups
  await_rollout
  documented 'kubectl -n mqtt create job first-backup --from=cronjob/mqtt-covey-backup'
  documented 'kubectl -n mqtt wait --for=condition=Complete job/first-backup --timeout=600s'
  documented "VOLUME=\$(kubectl -n mqtt get pvc backups -o jsonpath='{.spec.volumeName}')"
  documented "$(
    cat <<'COMMAND'
kubectl patch pv "$VOLUME" -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'
COMMAND
  )"
  documented 'helm get values mqtt --namespace mqtt -o yaml >mqtt-values.yaml'
  in_node covey publish restore/check "before-$step" --retain --qos 1 >&2 # only the scheduled backup has it
  upgrade --set 'backup.schedule=* * * * *'
  eventually 300 has_scheduled_backup
}

lose_namespace() { # but not its backups
  documented "PASSWORD=\$(kubectl -n mqtt get secret mqtt-covey-auth -o jsonpath='{.data.password}' | base64 -d)"
  take_backups
  start_over
  documented "$(
    cat <<'COMMAND'
kubectl patch pv "$VOLUME" -p '{"spec":{"claimRef":{"uid":null,"resourceVersion":null}}}'
COMMAND
  )"
  documented 'kubectl create namespace mqtt'
  documented 'kubectl apply -f backups.yaml'
}

install_from_backup() { # further arguments of helm install
  documented 'helm install mqtt helm/covey --namespace mqtt -f mqtt-values.yaml --set-string auth.password="$PASSWORD" --set backup.restore=latest --timeout 1h' "$@"
}

expect_restored() {
  documented 'kubectl -n mqtt rollout status statefulset/mqtt-covey' --timeout=900s
  documented 'kubectl -n mqtt exec mqtt-covey-0 -- cat /data/restore.log'
  [[ "$(in_node covey retained restore/check)" == *"before-$step"* ]] || fail "the newest retained message was not restored"
  [[ "$(in_node covey sessions)" == *reader-0* ]] || fail "the sessions were not restored"
  [ "$(password)" = "$PASSWORD" ] || fail "the restore changed the password"
  skipped+=("deleting the retained PersistentVolume $VOLUME")
  released=yes
}

step_restore() { # also grows the partition count
  lose_namespace
  install_from_backup --set config.cluster.partitions=61
  expect_restored
}

step_correct() { # after the step restore, the volume has the files of two clusters
  expect_rejected 'formatVersion: 15 is not allowed, because the data' --set formatVersion=15
  upgrade --set formatVersion=auto
  lose_namespace
  # Only the nodes get this variable, so the restored directory does not fit it.
  ! install_from_backup --set 'formatVersion=15,extraEnv[0].name=COVEY_CLUSTER__PARTITIONS' --set-string 'extraEnv[0].value=7' ||
    fail "the restore accepted a formatVersion below the backup's"
  documented 'kubectl -n mqtt logs job/mqtt-covey-restore -c restore' 2>restore.log
  grep -q 'because the backup has format version' restore.log || fail "the restore does not name the cause: $(cat restore.log)"
  upgrade --set formatVersion=auto --timeout 1h
  eventually 180 has_logged 1 'waiting for the restored node'
  eventually 180 has_logged 0 cluster.partitions
  documented 'kubectl -n mqtt logs mqtt-covey-0 -c covey'
  echo 'extraEnv: []' >corrected.yaml
  documented 'helm upgrade mqtt helm/covey --namespace mqtt --reuse-values -f corrected.yaml'
  documented "kubectl -n mqtt delete pod -l app.kubernetes.io/component=node --wait=false"
  expect_restored
}

step_volume() {
  documented 'kubectl -n mqtt delete pvc data-mqtt-covey-2 --wait=false'
  documented 'kubectl -n mqtt delete pod mqtt-covey-2'
  await_rollout
}

step_drain() { # other pods of that machine stay
  export MACHINE
  MACHINE=$(kubectl -n "$namespace" get pod mqtt-covey-0 -o 'jsonpath={.spec.nodeName}')
  documented 'kubectl drain "$MACHINE" --ignore-daemonsets --delete-emptydir-data' "--pod-selector=$nodes,app.kubernetes.io/instance=mqtt"
  documented 'kubectl uncordon "$MACHINE"'
  await_rollout
}

waits() { [[ "$(kubectl -n "$namespace" exec "mqtt-covey-$1" -- covey health ready 2>/dev/null || true)" == *cluster.recovery-members=2* ]]; }

# All nodes die at once, and one of them does not come back.
step_recover() {
  kubectl -n "$namespace" delete statefulset mqtt-covey --cascade=orphan >&2
  local number
  sleep 30 # the cluster counts a node that has been there for 20 s
  for number in 0 1 2; do crash "$number"; done
  kubectl -n "$namespace" delete pod -l "$nodes" >&2
  upgrade --set replicaCount=2,replicaWatch=false # nodes that read the count would not wait for the third
  for ((i = 0; ; i++)); do # the oldest of them reports what it waits for
    if waits 0 || waits 1; then break; fi
    ((i < 100)) || fail "two of three nodes do not wait for the third"
    sleep 1
  done
  upgrade --set config.cluster.recovery-members=2
  documented "kubectl -n mqtt delete pod -l app.kubernetes.io/component=node --wait=false"
  await_rollout
  upgrade --set config.cluster.recovery-members=0 --set replicaCount=3,replicaWatch=true
  await_rollout
}
