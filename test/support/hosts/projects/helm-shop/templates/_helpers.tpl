{{- define "shop.container" -}}
image: {{ .Values.global.registry }}/shop/web:{{ .Values.tag }}
envFrom:
  - configMapRef:
      name: shop-settings
  - secretRef:
      name: shop-secrets
{{- end }}
