{{- /* Without cluster access the output goes to kubectl or Argo CD, which would run the test as an ordinary pod. */}}
{{- if include "covey.seesCluster" . }}
# `helm test` checks that every node is ready.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "covey.fullname" . }}-test-ready
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "covey.labels" . | nindent 4 }}
    app.kubernetes.io/component: test
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  serviceAccountName: {{ include "covey.serviceAccountName" . }}
  automountServiceAccountToken: false
  enableServiceLinks: false
  {{- include "covey.podSettings" . | trim | nindent 2 }}
  containers:
    - name: ready
      image: {{ include "covey.image" . | quote }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      command:
        - sh
        - -c
        - |
          for node in{{ range until (int (include "covey.founders" .)) }} {{ . }}{{ end }}; do
            echo "node $node:"
            covey health ready --management "http://{{ include "covey.fullname" . }}-$node.{{ include "covey.headlessName" . }}:8080" || exit 1
          done
      resources:
        requests:
          cpu: 50m
          memory: 64Mi
        limits:
          memory: 256Mi
      {{- with .Values.securityContext }}
      securityContext:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      volumeMounts:
        - name: tmp
          mountPath: /tmp
  volumes:
    - name: tmp
      emptyDir: {}
{{- end }}
