/** Derives the checks of a system's snapshot, one for each prerequisite. */
import { CheckBlock, type ProbeOf } from '../../../contract/check.ts';
import type { FrontMatter } from '../../../contract/front-matter.ts';
import { Prerequisite, SNAPSHOT_CHECK_PREFIX } from '../../../contract/prerequisites.ts';
import type { Step } from '../../../contract/runbook.ts';
import { SNAPSHOT_KEY } from '../../../contract/snapshot.ts';
import { stageRequestOf } from '../../../contract/step.ts';
import { checkIdOfBackup, type SystemFile } from '../../../contract/system.ts';
import { listRdsSources, providerSnapshotsOf } from './cluster/provider-snapshots.ts';
import { engineOfKind, databaseOf } from '../../databases/registry.ts';
import { restoredTargetOf } from './rebuild/data-of-target.ts';
import type { ResolvedTargets } from './resolved-targets.ts';
import { StepPlacer } from './step-placer.ts';
import { defaultsOf, findAddress, mainUrlOf } from './health-check-address.ts';

const TITLES: Readonly<Record<Prerequisite, string>> = {
  backups: 'All data in production has a backup',
  keys: 'The stored keys and passwords fit the latest backup',
  tls: 'The stored TLS certificate is valid',
  images: 'The stored images are complete and current',
  config: 'The stored config is intact and current',
};

/** Only a rebuild uses the snapshot, so the checks follow its steps and never block a restore in place. */
export function deriveSnapshotChecks(
  steps: readonly Step[],
  system: SystemFile,
  front: FrontMatter,
): { block: CheckBlock; steps: Step[]; isNamed: true }[] {
  if (system.snapshot === undefined) return [];
  const restores = restoresOf(steps, system);
  const excluded = Object.keys(system.snapshot.exclude ?? {});
  const hosts = Object.keys(providerSnapshotsOf(system.snapshot));
  const provider_snapshots = hosts.length === 0 ? undefined : hosts;
  const sources = listRdsSources(system.snapshot);
  const rds = sources.size === 0 ? undefined : Object.fromEntries(sources);
  const { copies } = system.snapshot;
  const rpo = copies && (system.targets?.rpo ?? front.targets?.rpo);
  const fields = {
    backups: { restores, excluded, provider_snapshots, rds, copies, rpo },
    keys: { restores, provider_snapshots, rds },
    tls: { restores, names: hostNamesOf(system, front), without_tls: system.snapshot.without_tls },
    images: { restores },
    config: {},
  };
  return Prerequisite.options
    .filter((prerequisite) => system.not_needed?.[prerequisite] === undefined)
    .map((prerequisite) => {
      const block: CheckBlock = {
        kind: 'snapshot',
        system: system.system,
        prerequisite,
        ...fields[prerequisite],
        id: `${SNAPSHOT_CHECK_PREFIX}${prerequisite}`,
        title: TITLES[prerequisite],
        severity: 'blocker',
        expires: '7d',
      };
      return {
        block: CheckBlock.parse(JSON.parse(JSON.stringify(block))),
        steps: steps.filter((step) => step.block.at?.does === 'rebuild'),
        isNamed: true,
      };
    });
}

/** @param selected Defaults to all steps. */
export function restoresOf(
  steps: readonly Step[],
  system: SystemFile,
  selected: readonly Pick<Step, 'block'>[] = steps,
): NonNullable<ProbeOf<'snapshot'>['restores']> {
  const imports = steps.some(({ block }) => block.at?.verb === 'import') ? system.imports : undefined;
  return selected.flatMap(({ block }) => {
    const stage = stageRequestOf(block);
    const backup = system.backups?.[stage?.name ?? ''];
    const target = restoredTargetOf(system, block.at?.name ?? '');
    if (stage === undefined || backup === undefined || target === null) return [];
    const imported = imports?.[block.at?.name ?? '']?.restores;
    const into = { ...target, all_databases: stage.all_databases ?? target.all_databases, imported };
    return [{ into, check: checkIdOfBackup(stage.name, backup), backup: stage.backup }];
  });
}

/** No certificate is issued for a loopback address. */
function hostNamesOf(system: SystemFile, front: FrontMatter): string[] {
  const defaults = defaultsOf(front);
  const address = mainUrlOf(system) ?? findAddress(system, defaults);
  const url = URL.parse((address ?? '').replace(/\{\{(\w+)\}\}/gu, (whole, name: string) => defaults[name] ?? whole));
  const host = url?.protocol === 'https:' ? url.hostname.replace(/^\[|\]$/gu, '') : '';
  return /^(?:localhost|127\.[\d.]+|::1|)$|\{/u.test(host) ? [] : [host];
}

/**
 * Returns the probe that a rebuild runs after the restore and before the application starts.
 * @param places The names of the restored targets. Only databases are examined.
 */
export function probeOfRestoredData(resolver: ResolvedTargets, places: readonly string[]): ProbeOf<'snapshot'> {
  const system = resolver.system ?? { system: '', places: {} };
  const placer = new StepPlacer(resolver, undefined, false);
  const databases = places.flatMap((name) => {
    const into = restoredTargetOf(system, name);
    if (into === null || engineOfKind(into.kind)?.sql?.catalog === undefined) return [];
    const place = resolver.place(name);
    const database = databaseOf(place.definition);
    const client = database?.engine.sql?.catalog?.rowsCommand(database.target);
    if (client === undefined) return [];
    return [{ into, run: placer.at(place, client, { readsInput: true }) }];
  });
  const { master_key: key, secrets = {} } = resolver.system ?? {};
  const declared =
    key !== undefined && 'secret' in key && key.secret in secrets ? { master_key: { secret: key.secret } } : {};
  const restored = { snapshot: '{{snapshot_id}}', secret: SNAPSHOT_KEY, ...declared, databases };
  return { kind: 'snapshot', system: system.system, prerequisite: 'keys', restored };
}
