{{/* Non-empty if this installation restores a backup file. */}}
{{- define "covey.restores" -}}
{{- if and .Values.backup.restore .Release.IsInstall -}}true{{- end -}}
{{- end -}}

{{/*
The container's entry point. It has the settings that are known only in the pod, or needed only at startup. Variables
with single underscores cause only a warning in an earlier image, which does not know their keys.
*/}}
{{- define "covey.startScript" -}}
set -eu
trap 'exit 143' TERM
{{- if include "covey.clustered" . }}
# A majority of these nodes forms the cluster, so that two clusters cannot form.
export COVEY_CLUSTER_INITIAL_MEMBERS={{ default (include "covey.founders" .) (ternary 0 (int (include "covey.replicas" .)) .Values.autoscaling.enabled) }}
{{- if .Values.zone.enabled }}
zone=${POD_ZONE:-}
{{- if .Values.zone.lookupNodes }}
[ -n "$zone" ] || case ${MACHINE_NAME:-} in
{{- range $machine := dig "items" list (lookup "v1" "Node" "" "") }}
{{- with dig "metadata" "labels" $.Values.zone.label "" $machine }}
  {{ squote $machine.metadata.name }}) zone={{ squote . }} ;;
{{- end }}
{{- end }}
  *) echo "covey: the zone of this machine is unknown, using its name; machine=${MACHINE_NAME:-}; run helm upgrade" >&2 ;;
esac
{{- end }}
export COVEY_CLUSTER_ZONE="${zone:-${MACHINE_NAME:-}}"
{{- end }}
{{- if include "covey.usesClusterToken" . }}
[ ! -f /etc/covey/cluster-former/secret ] || export COVEY_CLUSTER__FORMER_SECRET_FILE=/etc/covey/cluster-former/secret
{{- else if and (eq (include "covey.encryption" .) "permissive") (not .Values.clusterEncryption) }}
secret=$(cat /etc/covey/cluster/secret)
if [ "${#secret}" -lt 32 ]; then
  echo "covey: traffic between nodes is not encrypted, because the cluster secret has fewer than 32 characters" >&2
  export COVEY_CLUSTER_ENCRYPTION=disabled
fi
{{- end }}
{{- if include "covey.restores" . }}
# Without the restored node, the others would form an empty cluster.
while [ ! -d /data/node ]; do
  ! status=$(covey health ready --management http://{{ include "covey.fullname" . }}-0.{{ include "covey.headlessName" . }}:8080 2>&1) || break
  case $status in *"not formed yet"* | *"restore waits"*) break ;; esac
  echo "covey: waiting for the restored node; node={{ include "covey.fullname" . }}-0" >&2
  sleep 2
done
{{- end }}
{{- end }}
# A running node applies such an update itself, but one that cannot start with its file may need it.
update=${COVEY_NODE_CONFIG_SOURCE:-}
if [ -f "$update" ] && [ "$(cat "$update")" != "$(cat /etc/covey/covey.yaml)" ] && covey check --config "$update" >/dev/null; then
  cat "$update" >/etc/covey/covey.yaml
fi
exec covey "$@"
{{- end -}}
