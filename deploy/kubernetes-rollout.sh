#!/bin/sh
# Replaces the pods that run an outdated revision of the StatefulSet, one at a time, and waits until all are ready.
# It evicts them, so the PodDisruptionBudget is enforced even during a drain. It can be interrupted and rerun.
# It needs `get` on the StatefulSet and the budget, `list` on pods, and `create` on pods/eviction.
#
# If the new revision does not start, correct it, apply it, and run this again. While several pods are not ready, the
# budget refuses every eviction: delete those that crash with `kubectl delete pod`.
#
# Usage: kubernetes-rollout.sh [flags for kubectl, such as --namespace payments]
#   STATEFULSET      name of the StatefulSet and of its PodDisruptionBudget (default ledgerline)
#   TIMEOUT_SECONDS  longest wait without progress (default 900)
# Exit status: 0 when every pod is up to date and ready, 1 otherwise.
set -euf

name=${STATEFULSET:-ledgerline}
timeout=${TIMEOUT_SECONDS:-900}
case $timeout in *[!0-9]*) echo "TIMEOUT_SECONDS is '$timeout', not a number of seconds" >&2; exit 1 ;; esac

# Without the budget an eviction would be an unconditional delete.
selector=$(kubectl "$@" get poddisruptionbudget "$name" \
  -o go-template='{{range $key, $value := .spec.selector.matchLabels}}{{$key}}={{$value}},{{end}}')

set_fields='{.metadata.namespace},{.spec.replicas},{.metadata.generation},{.status.observedGeneration},{.status.updateRevision}'
pod_fields='{.metadata.name},{.metadata.uid},{.metadata.labels.controller-revision-hash}'
pod_fields="$pod_fields"',{.status.conditions[?(@.type=="Ready")].status},{.metadata.deletionTimestamp}'

deadline=$(($(date +%s) + timeout))
reported=
while :; do
  state=$(kubectl "$@" get statefulset "$name" -o jsonpath="$set_fields")
  IFS=, read -r namespace replicas generation observed revision <<END
$state
END
  pods=$(kubectl "$@" get pods -l "${selector%,}" -o jsonpath="{range .items[*]}$pod_fields{\"\\n\"}{end}")

  ready=0 unready= next_ready= next_unready=
  for line in $pods; do
    IFS=, read -r pod uid pod_revision is_ready deleted <<END
$line
END
    if [ "$is_ready" = True ] && [ -z "$deleted" ]; then
      ready=$((ready + 1))
      [ "$pod_revision" = "$revision" ] || next_ready="$pod,$uid"
    else
      unready="$unready $pod"
      [ "$pod_revision" = "$revision" ] || [ -n "$deleted" ] || next_unready="$pod,$uid"
    fi
  done

  # Replace an unready pod first, because the update may fix it. Replace a ready pod only while all others are ready.
  next=
  waiting="$ready of $replicas pods are ready${unready:+; not ready:$unready}"
  if [ "$generation" != "$observed" ]; then
    waiting='the StatefulSet controller has not seen the change yet'
  elif [ "$ready" -eq "$replicas" ] && [ -z "$unready" ]; then
    [ -n "$next_ready" ] || { echo "all $replicas pods are up to date and ready"; exit 0; }
    next=$next_ready
  else
    next=$next_unready
  fi

  if [ -n "$next" ]; then
    pod=${next%,*}
    eviction='{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":"%s"},"deleteOptions":{"preconditions":{"uid":"%s"}}}'
    if waiting=$(printf "$eviction" "$pod" "${next#*,}" |
      kubectl "$@" create --raw "/api/v1/namespaces/$namespace/pods/$pod/eviction" -f - 2>&1); then
      echo "evicted $pod"
      deadline=$(($(date +%s) + timeout))
      continue
    fi
    waiting="$pod cannot be evicted: $waiting"
  fi

  [ "$waiting" = "$reported" ] || echo "waiting: $waiting"
  reported=$waiting
  if [ "$(date +%s)" -ge "$deadline" ]; then
    echo "no progress for $timeout seconds: check the pods with kubectl describe and kubectl logs, then run this again" >&2
    exit 1
  fi
  sleep 1
done
