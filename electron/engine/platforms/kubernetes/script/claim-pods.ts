/** The printed steps that mount a claim in a temporary pod. */
import type { Step } from '../../../../contract/runbook.ts';
import { claimPodName } from '../../../runbooks/system-file/targets/claim.ts';
import type { ResolvedTarget } from '../../../runbooks/system-file/targets/target-behaviour.ts';
import { findClaimRestores } from '../steps/claim-dry-runs.ts';
import { machineOf } from '../../../runbooks/system-file/resolved-targets.ts';
import { claimPodVariants, findClaimUser } from '../rebuild/claim-pod-spec.ts';
import { findClaimImage, nameInCluster } from '../rebuild/images.ts';
import type { Fields } from '../rebuild/objects.ts';
import { planObjects } from '../rebuild/planned-objects.ts';
import { clusterContext, kubectl, storeObjects } from './cluster-objects.ts';
import type { OpenSnapshot, Procedure } from '../../../script-writer/procedure.ts';
import { type Rebuild, requireSnapshot } from '../../../script-writer/recorder.ts';
import { ARGUMENTS, quoteAll } from '../../../script-writer/shell-syntax.ts';
import type { StepList } from '../../../script-writer/printed-step.ts';

const claimOf = ({ values }: Procedure, volume: ResolvedTarget): string =>
  values.fill(volume.behaviour.fields['volume'] ?? '');

export async function listVariants(rebuild: Rebuild, open: OpenSnapshot, claim: string): Promise<Fields[]> {
  const { procedure, snapshot } = rebuild;
  const context = clusterContext(rebuild, open, procedure.isRebuild);
  const tool = await findClaimImage(procedure.facts.store, snapshot);
  const image = tool === null ? 'busybox' : nameInCluster(context, tool.names[0] ?? '', tool.id);
  const objects = (await planObjects(context, false)).map(({ content }) => content);
  return claimPodVariants(claim, { store: procedure.facts.store, snapshot, image }, objects, {
    objects,
    leaving: [findClaimUser(objects, claim)],
  });
}

/** Adds both variants of the pod to the kit, and returns the command that creates it. It takes kubectl's options. */
function createPod(rebuild: Rebuild, volume: ResolvedTarget): string[] {
  const { procedure } = rebuild;
  const file = `claim-${volume.name}`;
  const variants = (open: OpenSnapshot): Promise<Fields[]> => listVariants(rebuild, open, claimOf(procedure, volume));
  const [print] = storeObjects(procedure, file, async (open) => (await variants(open)).slice(0, 1));
  storeObjects(procedure, `${file}.restricted`, async (open) => (await variants(open)).slice(1, 2));
  const apply = (option: string): string =>
    `${print} "$_pod" | ${quoteAll(kubectl(rebuild, 'apply', '--server-side', '--force-conflicts', '-f', '-', option))}`;
  const lines = [
    '_pod=$1; shift',
    `_answer=$(${apply('--dry-run=server')} 2>&1) || case $_answer in`,
    "  *'exceeded quota'*) ;;",
    '  *forbidden* | *denied*) _pod=$_pod.restricted ;;',
    'esac',
    apply(ARGUMENTS),
  ];
  return [procedure.define('claim_pod', () => lines), file];
}

/** Only adds commands to the first step that changes the system. */
export function dryRunClaimPods(procedure: Procedure, list: StepList, step: Step): void {
  const { first, restores } = findClaimRestores(procedure.runbook.steps);
  if (step.id !== first?.id || restores.length === 0 || procedure.facts.snapshot === null) return;
  const rebuild = requireSnapshot(procedure);
  const volumes = restores.flatMap(({ block }) => machineOf(procedure.resolver.place(block.at?.name ?? '')) ?? []);
  list.say(
    'claim_pod tests a temporary pod that the restore needs. Continue only if it is admitted, or if it exceeds a quota by less than the application uses.',
  );
  list.run(...new Set(volumes.map((volume) => procedure.line([...createPod(rebuild, volume), '--dry-run=server']))));
}

/** Returns the lines that stand in for the task `claim-pod`. */
export function mountClaim(procedure: Procedure, list: StepList, place: ResolvedTarget): string[] {
  const volume = machineOf(place) ?? place;
  const rebuild = requireSnapshot(procedure);
  const pod = `pod/${claimPodName(claimOf(procedure, volume))}`;
  list.say(
    "The claim is mounted in a temporary pod. If the namespace refuses root, it runs as the workload's user, who then owns all files.",
  );
  return [
    procedure.line(createPod(rebuild, volume)),
    procedure.line(kubectl(rebuild, 'wait', pod, '--for=condition=Ready', '--timeout=10m')),
  ];
}
