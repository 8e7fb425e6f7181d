apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 1
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
    spec:
      imagePullSecrets:
        - name: registry
      securityContext:
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
      initContainers:
        - name: migrate
          {{- include "shop.container" . | nindent 10 }}
          command:
            - sh
            - -c
            - |
              export PGHOST=$DB_HOST PGUSER=$DB_USERNAME PGPASSWORD=$DB_PASSWORD
              until pg_isready; do sleep 1; done
              psql -v ON_ERROR_STOP=1 -f /migrations/schema.sql "$DB_DATABASE"
          volumeMounts:
            - name: migrations
              mountPath: /migrations
      containers:
        - name: web
          {{- include "shop.container" . | nindent 10 }}
          ports:
            - containerPort: 8080
          volumeMounts:
            - name: uploads
              mountPath: /app/uploads
      volumes:
        - name: migrations
          configMap:
            name: shop-migrations
        - name: uploads
          persistentVolumeClaim:
            claimName: uploads
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: uploads
spec:
  storageClassName: {{ .Values.storageClass }}
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 1Gi
---
apiVersion: v1
kind: Service
metadata:
  name: web
spec:
  selector:
    app: web
  ports:
    - port: 80
      targetPort: 8080
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: shop
spec:
  ingressClassName: {{ .Values.ingressClass }}
  tls:
    - hosts: [{{ .Values.hostName }}]
      secretName: shop-tls
  rules:
    - host: {{ .Values.hostName }}
      http:
        paths:
          {{- range $path, $service := dict "/" "web" "/notices" "notices" }}
          - path: {{ $path }}
            pathType: Prefix
            backend:
              service:
                name: {{ $service }}
                port:
                  number: 80
          {{- end }}
