apiVersion: v1
kind: ConfigMap
metadata:
  name: shop-settings
data:
  APP_URL: https://{{ .Values.hostName }}
  DB_HOST: {{ .Values.database.host | default "db" | quote }}
  DB_DATABASE: shop
  DB_USERNAME: shop
  MAIL_HOST: {{ .Values.mail.host | quote }}
  MAIL_PORT: {{ .Values.mail.port | quote }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: shop-migrations
data:
  schema.sql: |
    CREATE EXTENSION IF NOT EXISTS citext;
    CREATE TABLE IF NOT EXISTS orders (
      id serial PRIMARY KEY,
      item citext NOT NULL,
      card text NOT NULL,
      created_at timestamptz NOT NULL DEFAULT now()
    );
