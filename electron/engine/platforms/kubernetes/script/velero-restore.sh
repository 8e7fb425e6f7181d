#!/bin/bash
# Restores one claim with Velero. The caller defines cluster, which runs kubectl, and objects.
# velero_restore BACKUP FILE NAMESPACE CLAIM new|replace
velero_restore() {
  local backup=${1:?} file=$2 source=$3 claim=$4 mode=$5 found velero location pod volume data name phase kept
  found=$(cluster get backups.velero.io -A --field-selector="metadata.name=$backup" \
    -o 'jsonpath={.items[0].metadata.namespace} {.items[0].spec.storageLocation} {.items[0].status.phase}')
  read -r velero location phase <<< "$found"
  [ "$phase" = Completed ] || velero_fail "The backup has the phase $phase. Select another one."
  found=$(cluster get -n "$velero" "backupstoragelocations.velero.io/$location" -o 'jsonpath={.spec.accessMode}')
  [ "$found" = ReadOnly ] || [ "$mode" = replace ] ||
    velero_fail "This cluster can expire the old backups. Set spec.accessMode of the backup location $location to ReadOnly."

  found=$(cluster get -n "$velero" podvolumebackups.velero.io -l "velero.io/backup-name=$backup" -o \
    'jsonpath={range .items[*]}{.spec.pod.namespace}/{.metadata.annotations.velero\.io/pvc-name} {.spec.pod.name} {.spec.volume} {.status.snapshotID}{"\n"}{end}')
  read -r _ pod volume data <<< "$(awk -v claim="$source/$claim" '$1 == claim' <<< "$found")"
  cluster delete pods -l blackstart/temporary=claim
  kept=$(cluster get "pvc/$claim" --ignore-not-found -o 'jsonpath={.spec.volumeName}')
  if [ -n "$kept" ] && [ "$mode" = replace ]; then
    cluster patch "pv/$kept" -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'
    echo "The previous data stays in pv/$kept."
  fi
  found=$(cluster get "pvc/$claim" --ignore-not-found -o 'jsonpath={.metadata.annotations.blackstart/velero-restore}')
  if [ -z "$pod" ] || [ -n "$found" ] || [ "$mode" = replace ]; then cluster delete "pvc/$claim" --ignore-not-found; fi

  name=blackstart-$(date +%s)-$RANDOM
  if [ -z "$pod" ]; then file=$file.snapshot; fi
  objects "$file" | sed -E "s/@backup@/$backup/g; s/@velero@/$velero/g; s/@name@/$name/g; s/@pod@/$pod/g
    s/@volume@/$volume/g; s/@other:$volume@/blackstart-unused/g; s/@other:([^@]*)@/\\1/g" |
    cluster apply --namespace= --server-side --force-conflicts -f -
  phase=
  until [[ $phase =~ ^(Completed|PartiallyFailed|Failed) ]]; do
    sleep 1
    phase=$(cluster get -n "$velero" "restores.velero.io/$name" -o 'jsonpath={.status.phase}')
  done

  # Velero also reports Completed if it has skipped the volume.
  if [ -n "$data" ]; then
    phase=$(cluster get -n "$velero" podvolumerestores.velero.io -l "velero.io/restore-name=$name" -o 'jsonpath={.items[*].status.phase}')
  elif [ -z "$pod" ] && [ "$phase" = Completed ]; then
    cluster wait "pod/blackstart-claim-$claim" --for=condition=Ready --timeout=30m
    found=$(cluster get "pvc/$claim" -o 'jsonpath={.spec.dataSource}{.spec.selector}')
    kept=$(cluster get "pvc/$claim" -o 'jsonpath={.spec.volumeName}')
    found+=$(cluster get "pv/$kept" -o 'jsonpath={.metadata.labels.velero\.io/restore-name}')
    [ -n "$found" ] || phase=Skipped
  fi
  cluster delete pods -l blackstart/temporary=claim
  [ "$phase" = Completed ] || velero_fail "Velero did not restore the claim. Run: velero restore describe $name --details"
  echo 'Velero has restored the claim.'
}

velero_fail() {
  echo "$1" >&2
  exit 1
}
