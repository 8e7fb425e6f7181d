/** The printed step that lets Velero restore a claim. It applies the same objects as a run. */
import { type ClaimName, parseVeleroPath, VELERO_REQUIREMENT } from '../../../../contract/velero.ts';
import { entriesAt, textAt } from '../../../base/files/foreign-yaml.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import { volumesOf, containersOf } from '../pod-spec.ts';
import { findClaim } from '../rebuild/claim-pod-spec.ts';
import { namespaceOf } from '../rebuild/cluster.ts';
import { type Fields, fieldsAt, nameOf, recordsAt } from '../rebuild/objects.ts';
import { planObjects } from '../rebuild/planned-objects.ts';
import {
  inNamespace,
  RESTORE_MARK,
  restoreOfFiles,
  restoreOfSnapshot,
  type RestoreRequest,
} from '../velero/restore-objects.ts';
import type { StepList } from '../../../script-writer/printed-step.ts';
import type { OpenSnapshot, Procedure } from '../../../script-writer/procedure.ts';
import { type Rebuild, requireSnapshot } from '../../../script-writer/recorder.ts';
import { ARGUMENTS, quoteAll, variable } from '../../../script-writer/shell-syntax.ts';
import { listVariants } from './claim-pods.ts';
import { clusterContext, kubectl, storeObjects } from './cluster-objects.ts';

const SCRIPT = scriptFile(new URL('./velero-restore.sh', import.meta.url));
const BACKUP = 'VELERO_BACKUP';
const COLUMNS = 'custom-columns=NAME:.metadata.name,PHASE:.status.phase,COMPLETED:.status.completionTimestamp';
/** These labels may have other values in the selected backup. */
const CHANGING_LABEL = /version|chart|revision|velero\.io/u;

const namesUser = (pod: Fields): boolean => textAt(containersOf(pod)[0], 'securityContext', 'runAsUser') !== undefined;

function describeClaim(claim: Fields): RestoreRequest['neighbours'][number] {
  const stable = entriesAt(claim, 'metadata', 'labels').filter(([key]) => !CHANGING_LABEL.test(key));
  return { name: nameOf(claim), labels: Object.fromEntries(stable.map(([key, value]) => [key, textAt(value) ?? ''])) };
}

/** The script replaces the words between at signs, which depend on the backup. */
async function planRestores(rebuild: Rebuild, open: OpenSnapshot, source: ClaimName) {
  const planned = await planObjects(clusterContext(rebuild, open, rebuild.procedure.isRebuild), false);
  const objects = planned.map(({ content }) => content);
  const claim = findClaim(objects, source.name) ?? {};
  fieldsAt(claim, 'metadata', 'annotations')[RESTORE_MARK] = 'started';
  const { namespace } = namespaceOf(rebuild.snapshot);
  const request: RestoreRequest = {
    id: '@name@',
    name: '@name@',
    veleroNamespace: '@velero@',
    backup: '@backup@',
    source: { ...describeClaim(claim), ...source },
    neighbours: objects
      .filter((other) => other !== claim && other['kind'] === 'PersistentVolumeClaim')
      .map(describeClaim),
    namespace,
    claim,
    // Velero's node agent writes the files, so root is only used if the workload's user is unknown.
    pod: (await listVariants(rebuild, open, source.name)).findLast(namesUser) ?? {},
  };
  const volumes = objects.flatMap((object) => [
    ...volumesOf(object).map((volume) => textAt(volume, 'name')),
    ...recordsAt(object, 'spec', 'volumeClaimTemplates').map(nameOf),
  ]);
  const others = [...new Set(volumes)].map((name) => `@other:${name}@`);
  return {
    files: [inNamespace(claim, namespace), ...restoreOfFiles(request, { name: '@pod@', volume: '@volume@', others })],
    snapshot: restoreOfSnapshot(request),
  };
}

export function addVeleroRestore(procedure: Procedure, list: StepList, target: string, only: string): void {
  const rebuild = requireSnapshot(procedure);
  const source = parseVeleroPath(only);
  const file = `velero-${target}`;
  storeObjects(procedure, file, async (open) => (await planRestores(rebuild, open, source)).files);
  storeObjects(procedure, `${file}.snapshot`, async (open) => (await planRestores(rebuild, open, source)).snapshot);
  const restore = procedure.define('velero_claim', () => [
    `cluster() { ${quoteAll(kubectl(rebuild, ARGUMENTS))}; }`,
    SCRIPT,
    'velero_restore "$@"',
  ]);
  if (procedure.isRebuild) list.say(`The cluster needs ${VELERO_REQUIREMENT}.`);
  list.say(
    `${restore} lets Velero restore only this claim, and starts no container of the application. First check that velero backup describe NAME --details lists data for it.`,
  );
  list.run(procedure.line(kubectl(rebuild, 'get', 'backups.velero.io', '-A', '-o', COLUMNS)));
  list.ask(BACKUP, 'the name of a completed backup, the same for all claims', 'daily-20261201010000');
  const mode = procedure.isRebuild ? 'new' : 'replace';
  list.run(procedure.line([restore, variable(BACKUP), file, source.namespace, source.name, mode]));
  list.expect('The last line is “Velero has restored the claim.”');
}
