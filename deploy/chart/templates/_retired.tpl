{{/*
The retired values, as paths with dots, each with the settings that asked for a behaviour which no longer exists. `*`
stands for every key of a mapping. values.schema.json accepts them as `retired`, and no other template reads them.
*/}}
{{- define "ledgerline.retired" -}}
strictLevel: ["0", "1", "2"]
webhooks.*.rewindEvents: ["false"]
publishers.*.rewindEvents: ["false"]
restore.paused: ["false"]
config.archive.mustExist: ["false"]
config.accounts.hideCompactedTags: ["false"]
{{- end }}

{{/* Prints a line for each retired value that has such a setting. */}}
{{- define "ledgerline.retiredNotices" -}}
{{- range $name, $unsafe := include "ledgerline.retired" . | fromYaml }}
{{- $found := dict "" $.Values }}
{{- range $step := splitList "." $name }}
{{- $below := dict }}
{{- range $path, $section := $found }}
{{- if kindIs "map" $section }}
{{- range $key, $value := $section }}
{{- if has $step (list "*" $key) }}{{ $_ := set $below (printf "%s.%s" $path $key) $value }}{{ end }}
{{- end }}
{{- end }}
{{- end }}
{{- $found = $below }}
{{- end }}
{{- range $path, $value := $found }}
{{- if has (toString $value) $unsafe }}

{{ trimPrefix "." $path }} is set to {{ $value }}, which has no effect: the safe behaviour always applies. Remove it.
{{- end }}
{{- end }}
{{- end }}
{{- end }}
