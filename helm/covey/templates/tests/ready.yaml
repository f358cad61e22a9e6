{{- include "covey.render" (list . "covey.test") }}

{{- define "covey.test" }}
{{- /* Without cluster access the output goes to kubectl or Argo CD, which would run the test as an ordinary pod. */}}
{{- if .State.seesCluster }}
apiVersion: v1
kind: Pod-test-ready
metadata:
  labels: {app.kubernetes.io/component: test}
  annotations: {{ include "covey.hook" (list "test" 0) }}
spec:
  restartPolicy: Never
  serviceAccountName: {{ include "covey.serviceAccountName" . }}
  {{- include "covey.podSettings" . | nindent 2 }}
  containers:
    - name: ready
      {{- include "covey.container" . | nindent 6 }}
      {{- include "covey.smallResources" . | nindent 6 }}
      command:
        - sh
        - -c
        - |
          for node in {{ until .State.founders | join " " }}; do
            echo "node $node:"
            covey health ready --management "http://{{ .State.name }}-$node.{{ .State.name }}-headless:8080" || exit 1
          done
      volumeMounts: [{name: tmp, mountPath: /tmp}]
  volumes: [{name: tmp, emptyDir: {}}]
{{- end }}
{{- end }}
