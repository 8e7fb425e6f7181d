{{/* As Kravn's chart names its objects: a release that is not named after Kravn gets that word added. */}}
{{- define "name" -}}
{{ .Release.Name }}{{ if not (contains "kravn" .Release.Name) }}-kravn{{ end }}
{{- end -}}
