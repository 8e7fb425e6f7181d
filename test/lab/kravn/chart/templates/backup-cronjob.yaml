{{- if .Values.backup.enabled }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "name" . }}-backup
spec:
  schedule: {{ .Values.backup.schedule | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers:
            - name: backup
              image: {{ .Values.backup.image | quote }}
              command: {{ toJson .Values.backup.command }}
              volumeMounts: [{ name: destination, mountPath: /backup }]
          volumes:
            - name: destination
              persistentVolumeClaim: { claimName: {{ .Values.backup.destination.existingClaim }} }
{{- end }}
