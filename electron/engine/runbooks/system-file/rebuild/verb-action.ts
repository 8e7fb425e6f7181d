/**
 * Compiles a verb of a rebuild to one action. Its commands depend on the snapshot, which is selected at run time, so
 * `platforms/run-verb.ts` has them. The runbook only needs to know what the step reads and captures.
 */
import type { EngineVerb } from '../../../../contract/engine-work.ts';
import {
  IS_ISOLATED,
  type REBUILD_PARAMS,
  SITE_HANDOVER,
  SNAPSHOT_CAPTURES,
  TARGET_CAPTURES,
} from '../../../../contract/rebuild.ts';
import type { StepAction } from '../../../../contract/step.ts';
import type { SystemFile } from '../../../../contract/system.ts';
import { hostParam, addressCapture } from '../cluster/outside-databases.ts';
import { describeProviderRestores } from '../cluster/provider-snapshots.ts';
import { engineAction } from '../engine-action.ts';
import type { PlatformModel } from '../platforms/platform-model.ts';
import type { StepPlacer } from '../step-placer.ts';
import type { ResolvedTarget } from '../targets/target-behaviour.ts';
import {
  listFollowedHosts,
  requireServer,
  listRestoredOutside,
  listDatabaseServers,
  listManagedDatabases,
} from './database-targets.ts';
import { USER_MAP, GROUP_MAP } from './rebuild-values.ts';

export interface RebuildSite {
  system: SystemFile;
  model: PlatformModel;
  placer: StepPlacer;
  /** The system's host or cluster. */
  host: ResolvedTarget;
}

const TEXTS: Readonly<Record<EngineVerb, Pick<StepAction, 'title' | 'by_hand'>>> = {
  'check-target': { title: 'Verify the snapshot and inspect the target' },
  'check-old-site': {
    title: 'Connect to the old site',
    by_hand: 'No published port of the old site may accept a connection. In a cluster, no pod or CronJob may run.',
  },
  'restore-rds': { title: 'Use the new address instead of the old one' },
  'load-database-images': { title: 'Send the images that the restores need' },
  'load-images': { title: 'Send the software' },
  install: { title: 'Stop the system, and install its configuration' },
  'start-database': { title: 'Start the database servers, and apply their accounts and settings' },
  import: { title: 'Import the backups' },
  start: { title: 'Start everything that is not paused' },
  compare: {
    title: 'Measure the new site, and compare it with production and the backups',
    by_hand: 'Check that every service stays up, then log in and open data from before the incident.',
  },
  'hand-over': { title: 'List the DNS records, the paused services, the kept items and the remaining work' },
  'client-checks': {
    title: 'Run each check from outside the new site',
    by_hand: "On a client that uses the new site's DNS, do what each check describes, and run each script.",
  },
  'update-system-file': { title: 'Save the new address in the system file' },
  'keep-standby': { title: 'Switch the standby to the restored data' },
};

/** A changed parameter repeats the steps that read it, and all that follow them. */
const READERS: Readonly<Record<keyof typeof REBUILD_PARAMS, readonly EngineVerb[]>> = {
  snapshot: ['check-target'],
  addresses: ['check-target'],
  install_packages: ['check-target', 'load-images'],
  hold_back: ['check-target'],
  storage_classes: ['check-target'],
  ingress_classes: ['check-target'],
  registry: ['check-target', 'load-database-images', 'load-images', 'install'],
  revert: ['load-images', 'install'],
  // A later consent repeats the comparison, but not the start.
  correct_dns: ['compare'],
  renew: ['hand-over'],
  host_keys: ['update-system-file'],
};

export function verbAction(verb: EngineVerb, site: RebuildSite): StepAction {
  return engineAction(site.placer, site.host, {
    ...TEXTS[verb],
    call: { do: verb },
    reads: listReads(verb, site),
    captures: listCaptures(verb, site),
    samples: listSamples(verb, site),
  });
}

function listReads(verb: EngineVerb, { model, placer }: RebuildSite): string[] {
  const params = Object.entries(READERS).filter(([name, verbs]) => name in model.params && verbs.includes(verb));
  const hosts = listFollowedHosts(placer.resolver).map(hostParam);
  return [...params.map(([name]) => name), ...(verb === 'check-target' ? hosts : ['snapshot_id'])];
}

function listCaptures(verb: EngineVerb, { system, model, placer }: RebuildSite): Record<string, 'string' | 'bool'> {
  const isCluster = model.site === 'cluster';
  const addresses = Object.fromEntries(
    listFollowedHosts(placer.resolver).map((holder) => [addressCapture(holder), 'string'] as const),
  );
  switch (verb) {
    case 'check-target':
      return { ...SNAPSHOT_CAPTURES, ...addresses, ...TARGET_CAPTURES };
    case 'restore-rds':
      return { ...addresses, address_map: 'string' };
    case 'load-database-images':
      return isCluster ? { pinned_database: 'string' } : {};
    case 'load-images':
      if (isCluster) return { pinned_others: 'string' };
      return model.hasContainers ? {} : { [USER_MAP]: 'string', [GROUP_MAP]: 'string' };
    case 'install':
      if (!isCluster) return {};
      return {
        operator_instructions: 'string',
        ...(describeProviderRestores(system.snapshot).length > 0 && { operator_snapshots: 'string' }),
        ...(placer.resolver.isRehearsal && { [IS_ISOLATED]: 'bool' }),
      };
    case 'hand-over':
      return { [SITE_HANDOVER]: 'string' };
    default:
      return {};
  }
}

function listSamples(verb: EngineVerb, { model, placer, host }: RebuildSite): string[][] {
  const { resolver } = placer;
  const clientOf = (place: ResolvedTarget): string[] => {
    const { server, target } = requireServer(place);
    return placer.at(place, server.prepareCommand(target), { readsInput: true });
  };
  switch (verb) {
    case 'check-target':
      return listRestoredOutside(resolver).map(({ place }) => clientOf(resolver.place(place)));
    case 'load-database-images':
    case 'load-images':
      return model.site === 'cluster' ? [['skopeo', '--version']] : [];
    case 'install':
      return model.site === 'cluster' ? [['sh'], ['xargs']] : [];
    case 'start-database':
      return listDatabaseServers(resolver, host.name).map(clientOf);
    case 'start':
      return [...listDatabaseServers(resolver, host.name), ...listManagedDatabases(resolver, host.name)].map(clientOf);
    default:
      return [];
  }
}
