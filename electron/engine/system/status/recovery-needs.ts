/** Lists the prerequisites for recovering each system, and the sources that can provide them. */
import type { SecretSource, SecretSpec } from '../../../contract/front-matter.ts';
import type { Keeper } from '../../../contract/paper-alone.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { SNAPSHOT_KEY } from '../../../contract/snapshot.ts';
import type { Backup } from '../../../contract/system.ts';
import { findStorage, type Mount } from '../../base/files/mount-table.ts';
import { variablesIn } from '../../runbooks/format/template.ts';
import { listSitesOfSystem, siteOfBackup } from '../definition/site-of.ts';
import type { FilledRunbook } from './filled-runbook.ts';

/** For `paper`, `name` is the id of an escrowed key. */
export type NeedSource = Keeper | { kind: 'paper' | 'laptop'; name: string };

export interface Need {
  /** A noun phrase for messages, for example "secret backup_passphrase". */
  what: string;
  /** Any one source is sufficient. Empty if no location has been recorded. */
  ways: NeedSource[];
  isBackup?: true;
  /** Set for a secret that Blackstart cannot locate itself, or whose location the user has recorded. */
  asked?: { secret: string; title: string; kept: Keeper[] };
}

export interface SystemNeeds {
  system: string;
  title: string;
  needs: Need[];
}

export interface KnownWays {
  mounts: readonly Mount[];
  isEscrowed(key: string): boolean;
  isInKeychain(name: string): boolean;
  keptOf(system: string, secret: string): Keeper[];
}

export const THIS_LAPTOP: NeedSource = { kind: 'laptop', name: 'this laptop' };

export function listRecoveryNeeds(runbooks: readonly FilledRunbook[], known: KnownWays): SystemNeeds[] {
  return [...Map.groupBy(runbooks, ({ runbook }) => runbook.front.system)].map(([system, own]) => {
    const needs = own.flatMap((filled) => needsOf(filled, known));
    const title = own.find(({ runbook }) => runbook.system !== undefined)?.runbook.system?.definition.title ?? system;
    return { system, title, needs: [...new Map(needs.map((need) => [need.what, need])).values()] };
  });
}

function needsOf({ runbook, fill, pathOf }: FilledRunbook, known: KnownWays): Need[] {
  const secrets = Object.entries(runbook.front.secrets ?? {}).filter(
    ([name, spec]) => !isProducedByRun(runbook, name, spec),
  );
  return [
    ...secrets.map(([secret, { sources, prompt = secret }]): Need => {
      const found = sources.flatMap((source) => waysOfSource(source, known, (file) => pathOf(fill(file))));
      const kept = known.keptOf(runbook.front.system, secret);
      const isAsked = kept.length > 0 || !found.some(({ kind }) => kind === 'paper');
      return {
        what: secret === SNAPSHOT_KEY ? 'the snapshot key' : `secret ${secret}`,
        ways: [...found, ...kept],
        ...(isAsked ? { asked: { secret, title: fill(prompt), kept } } : {}),
      };
    }),
    ...Object.entries(runbook.system?.definition.backups ?? {}).flatMap(([name, backup]) =>
      servicesOfBackup(runbook, backup, fill).map((service): Need => ({
        what: `backup ${name}`,
        ways: [{ kind: 'system', name: service }],
        isBackup: true,
      })),
    ),
  ];
}

/**
 * Returns true if a step reads the secret from the system, or if it is among the files that an earlier step restores.
 */
function isProducedByRun({ steps }: Runbook, name: string, { sources }: SecretSpec): boolean {
  const isOfRun = (variable: string): boolean => variable === 'run_dir' || variable.startsWith('place.');
  return (
    steps.some(({ block }) => block.kind === 'secret' && block.secret === name && block.run !== undefined) ||
    sources.some((source) => source !== 'prompt' && 'file' in source && variablesIn(source.file).some(isOfRun))
  );
}

function waysOfSource(source: SecretSource, known: KnownWays, pathOfFile: (file: string) => string): NeedSource[] {
  if (source === 'prompt') return [];
  const [service] = source.needs_alive ?? [];
  if (service !== undefined) return [{ kind: 'system', name: service }];
  if ('escrow' in source) return known.isEscrowed(source.escrow) ? [{ kind: 'paper', name: source.escrow }] : [];
  if ('keychain' in source) return known.isInKeychain(source.keychain) ? [THIS_LAPTOP] : [];
  // A file on a USB drive or a server may be unavailable during an incident.
  return 'file' in source && findStorage(pathOfFile(source.file), known.mounts)?.kind === 'laptop' ? [THIS_LAPTOP] : [];
}

/**
 * A backup stored on the system's own server is lost with that server. A second location removes the dependency on the
 * first.
 */
function servicesOfBackup(runbook: Runbook, backup: Backup, fill: (text: string) => string): string[] {
  if (backup.or_at !== undefined) return [];
  const site = siteOfBackup(fill(backup.at));
  return site !== null && listSitesOfSystem([runbook]).includes(site)
    ? [runbook.front.system]
    : (backup.needs_alive ?? []).slice(0, 1);
}
