{{/* Ports inside of the pods. The addresses in the configuration may have others, in front of a load balancer. */}}
{{- define "quorumsign.peerPort" -}}7070{{- end -}}
{{- define "quorumsign.httpPort" -}}7080{{- end -}}

{{- define "quorumsign.backupDirectory" -}}/var/lib/quorumsign-backup{{- end -}}

{{/* Names of the cosigners in this release, as JSON. */}}
{{- define "quorumsign.names" -}}
{{- $names := keys .Values.cosigners.members | sortAlpha -}}
{{- range concat .Values.cosigners.only .Values.cosigners.paused -}}
{{- if not (has . $names) }}{{ fail (printf "cosigners.only and cosigners.paused: expected %s, found %s" (join ", " $names) .) }}{{ end -}}
{{- end -}}
{{- if .Values.cosigners.only }}{{ $names = .Values.cosigners.only | uniq | sortAlpha }}{{ end -}}
{{- toJson $names -}}
{{- end -}}

{{/* Labels of all cosigners of the release. */}}
{{- define "quorumsign.selector" -}}
app.kubernetes.io/name: quorumsign
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/component: cosigner
{{- end -}}

{{- define "quorumsign.labels" -}}
{{ include "quorumsign.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
{{- /* Flux adds "+DIGEST" to the version. */}}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" | trunc 63 | trimAll "-_." | quote }}
{{- end -}}

{{/* quorumsign.yaml of one cosigner. Takes a dict with `root` and `name`. */}}
{{- define "quorumsign.config" -}}
{{- $own := index .root.Values.cosigners.members .name | default dict -}}
{{- $listen := dict "peer" (dict "listen" (printf "[::]:%s" (include "quorumsign.peerPort" .))) "http" (dict "listen" (printf "[::]:%s" (include "quorumsign.httpPort" .))) -}}
{{- if $own.backupVolume }}{{ $_ := set $listen "backup" (dict "directory" (include "quorumsign.backupDirectory" .)) }}{{ end -}}
{{- toYaml (mustMergeOverwrite $listen (deepCopy .root.Values.config) (deepCopy ($own.config | default dict)) (dict "cosigner" .name)) -}}
{{- end -}}

{{/* The files that a configuration names, as JSON. They are keys of the Secret NAME-tls. Takes a dict with `config` and `name`. */}}
{{- define "quorumsign.namedFiles" -}}
{{- $paths := list }}
{{- $files := list }}
{{- range .config.chains }}
{{- range .nodes }}{{ range omit (.tls | default dict) "mode" "allowed" }}{{ $files = append $files (base .) }}{{ end }}{{ end }}
{{- range .rpc }}{{ if kindIs "map" . }}{{ $paths = concat $paths (omit . "url" "proxy" | values) }}{{ end }}{{ end }}
{{- end }}
{{- range $key, $path := (.config.audit | default dict).redis }}{{ if and (hasSuffix "File" $key) (not (isAbs $path)) }}{{ $paths = append $paths $path }}{{ end }}{{ end }}
{{- range sortAlpha $paths }}
{{- if ne (dir .) "tls" }}
{{- fail (printf "the configuration names the file %s. Write tls/%s, and put that key into the Secret %s-tls" . (base .) $.name) }}
{{- end }}
{{- $files = append $files (base .) }}
{{- end }}
{{- toJson $files -}}
{{- end -}}

{{- define "quorumsign.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end -}}

{{- define "quorumsign.podSecurity" -}}
runAsNonRoot: true
runAsUser: 10001
runAsGroup: 10001
fsGroup: 10001
fsGroupChangePolicy: OnRootMismatch
seccompProfile: { type: RuntimeDefault }
{{- end -}}

{{- define "quorumsign.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities: { drop: [ALL] }
{{- end -}}
