# The step `region` of scripts/kubernetes-test, which sources this file. The namespace mqtt stands for each region in
# turn, and the S3 server is in the namespace drill.
# shellcheck shell=bash
# shellcheck disable=SC2016  # documented commands are quoted as they stand in the docs, and evaluated later
# shellcheck disable=SC2034,SC2154  # variables are shared with scripts/kubernetes-test

region_sessions=100000
region_broadcasts=10

# Writes values that add what a mesh injects when a pod requests a native sidecar.
write_sidecar_values() {
  local pod="{spec: {initContainers: [{name: proxy, restartPolicy: Always, image: '$image', imagePullPolicy: IfNotPresent,
    command: [sh, -c, 'trap exit TERM; sleep 86400 & wait']}]}}"
  cat >sidecar.yaml <<YAML
merge:
  CronJob-backup: {spec: {jobTemplate: {spec: {template: $pod}}}}
  Job-restore: {spec: {template: $pod}}
YAML
}

prepare_region() {
  kubectl create namespace drill >&2
  drilling=yes
  namespace=drill start_outside s3
  printf 'RCLONE_S3_PROVIDER=SeaweedFS\nRCLONE_S3_ENDPOINT=http://%s:8333\nRCLONE_S3_REGION=elsewhere\n' "$OUTSIDE" >>s3.env
  documented_file region.yaml
  write_sidecar_values
  install -f region.yaml -f sidecar.yaml "${rclone[@]}" --set replicaCount=1 # a backup fits a cluster of any size
  namespace=drill weed_shell 's3.bucket.create -name backups' >&2
  documented 'echo "RCLONE_CRYPT_PASSWORD=$(openssl rand -hex 32 | rclone obscure -)" >>s3.env'
  documented 'kubectl -n mqtt create secret generic mqtt-s3 --from-env-file=s3.env'
  documented 'helm upgrade mqtt helm/covey --namespace mqtt --reuse-values -f region.yaml'
  await_rollout
  documented 'helm get values mqtt --namespace mqtt -o yaml >mqtt-values.yaml'
  documented "PASSWORD=\$(kubectl -n mqtt get secret mqtt-covey-auth -o jsonpath='{.data.password}' | base64 -d)"
  in_node sh -ec 'seq "$1" | sed s/^/device-/ >/tmp/devices
    covey sessions --import /tmp/devices --first-user --subscribe "fleet/all" --subscribe "commands/\${clientid}/#"
    for number in $(seq "$2"); do covey publish fleet/all "confidential-$number"; done' sh "$region_sessions" "$region_broadcasts" >&2
}

cron_status() { kubectl -n "$namespace" get cronjob mqtt-covey-backup -o "jsonpath={.status.$1}"; }

change_cronjob() { kubectl -n "$namespace" patch cronjob mqtt-covey-backup -p "spec: {$1}" >&2; }

# Stores the time as a retained message, and sets `ticked` to it once that is acknowledged.
tick() {
  local now=$EPOCHSECONDS
  in_node covey publish -r -t region/clock -m "time-$now" >/dev/null
  ticked=$now
}

# Loses the region an interval after its last backup began, or when that is complete. Sets `promised` to the last time
# that the backup must contain.
lose_region() {
  local previous begun limit=$((SECONDS + 600))
  tick
  promised=$ticked
  previous=$(cron_status lastScheduleTime)
  change_cronjob 'schedule: "* * * * *"'
  while tick && [ "$(cron_status lastScheduleTime)" = "$previous" ]; do
    ((SECONDS < limit)) || fail "no backup was scheduled"
    promised=$ticked
  done
  begun=$SECONDS
  change_cronjob 'suspend: true'
  while tick && { ((SECONDS < begun + 60)) || [ -n "$(cron_status active)" ]; }; do
    ((SECONDS < limit)) || fail "the backup did not finish"
  done
  kubectl -n "$namespace" logs -l app.kubernetes.io/component=backup -c backup >&2
  [ -n "$(cron_status lastSuccessfulTime)" ] || fail "the backup failed"
  start_over
}

expect_encrypted_files() {
  local files
  files=$(namespace=drill backup_files) || fail "the bucket has no encrypted file"
  namespace=drill weed_shell "fs.cat /buckets/backups/mqtt/${files##*$'\n'}" >stored.bin
  if ! grep -qa RCLONE stored.bin || grep -qaE 'COVEYBAK|confidential' stored.bin; then fail "the file is not encrypted"; fi
  measured+=("region: a file has $(($(wc -c <stored.bin) / 1000000)) MB, with $region_sessions sessions of $region_broadcasts messages")
}

restored_time() { in_node covey retained region/clock | sed -n 's/.*time-\([0-9]*\).*/\1/p'; }

restore_region() {
  local begun=$SECONDS restored
  documented 'kubectl create namespace mqtt'
  documented 'kubectl -n mqtt create secret generic mqtt-s3 --from-env-file=s3.env'
  documented 'helm install mqtt helm/covey --namespace mqtt -f mqtt-values.yaml --set-string auth.password="$PASSWORD" --set backup.restore=latest,backup.drill=true --timeout 1h' \
    --set replicaCount=3
  await_rollout
  measured+=("region: the restore as a drill took $((SECONDS - begun)) s")
  documented 'kubectl -n mqtt exec mqtt-covey-0 -- cat /data/restore.log'
  documented 'kubectl -n mqtt exec mqtt-covey-0 -- covey status'
  restored=$(restored_time)
  ((restored >= promised)) || fail "the restore lacks a message from $((promised - restored)) s before the last complete backup"
  measured+=("region: the last $((ticked - restored)) s were lost, with a backup every minute")
}

promote_drill() {
  local begun=$SECONDS
  documented 'kubectl -n mqtt scale statefulset mqtt-covey --replicas=0'
  documented 'kubectl -n mqtt wait --for=delete pod -l app.kubernetes.io/component=node --timeout=300s'
  upgrade --set backup.drill=false,backup.promote=true
  await_rollout
  measured+=("region: the promotion took $((SECONDS - begun)) s")
  (($(total covey_drill) == 0)) || fail "a node still runs as a drill"
  [ "$(in_node covey queue "device-$region_sessions" | grep -c fleet/all)" = "$region_broadcasts" ] || fail "a queue was not restored"
}

expect_successor_is_latest() {
  local begun
  upgrade --set backup.promote=false
  tick
  begun=$SECONDS
  documented 'kubectl -n mqtt create job first-backup --from=cronjob/mqtt-covey-backup'
  documented 'kubectl -n mqtt wait --for=condition=Complete job/first-backup --timeout=600s'
  measured+=("region: a backup took $((SECONDS - begun)) s")
  documented 'kubectl -n drill create secret generic mqtt-s3 --from-env-file=s3.env'
  documented 'helm install mqtt helm/covey --namespace drill -f mqtt-values.yaml --set backup.restore=latest,backup.drill=true --timeout 1h'
  documented 'kubectl -n drill rollout status statefulset/mqtt-covey' --timeout=900s
  [ "$(namespace=drill restored_time)" = "$ticked" ] || fail "latest is not the promoted cluster's backup"
}

step_region() {
  local ticked promised
  start_over
  prepare_region
  lose_region
  expect_encrypted_files
  restore_region
  promote_drill
  expect_successor_is_latest
  start_over
  namespace=drill delete_namespace
  drilling=
}
