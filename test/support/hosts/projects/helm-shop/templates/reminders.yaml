apiVersion: batch/v1
kind: CronJob
metadata:
  name: reminders
spec:
  schedule: '* * * * *'
  concurrencyPolicy: Forbid
  successfulJobsHistoryLimit: 1
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          imagePullSecrets:
            - name: registry
          containers:
            - name: remind
              {{- include "shop.container" . | nindent 14 }}
              command: [shop-mail, 'Payment reminder from $(NODE)']
              env:
                - name: NODE
                  valueFrom:
                    fieldRef:
                      fieldPath: spec.nodeName
