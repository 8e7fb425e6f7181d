apiVersion: v1
kind: ConfigMap
metadata:
  name: notices
data:
  notices: {{ .Values.text | quote }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: notices
spec:
  selector:
    matchLabels:
      app: notices
  template:
    metadata:
      labels:
        app: notices
    spec:
      terminationGracePeriodSeconds: 1
      imagePullSecrets:
        - name: registry
      containers:
        - name: httpd
          image: {{ .Values.global.registry }}/library/busybox:1
          command: [httpd, -f, -p, '8080', -h, /www]
          volumeMounts:
            - name: pages
              mountPath: /www
      volumes:
        - name: pages
          configMap:
            name: notices
---
apiVersion: v1
kind: Service
metadata:
  name: notices
spec:
  selector:
    app: notices
  ports:
    - port: 80
      targetPort: 8080
