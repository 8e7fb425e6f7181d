/** Lists the prerequisites for recovering each system, and the sources that can provide them. */
import { sep } from 'node:path';
import type { SecretSource, SecretSpec } from '../../../contract/front-matter.ts';
import type { Keeper } from '../../../contract/paper-alone.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { SNAPSHOT_KEY } from '../../../contract/snapshot.ts';
import type { Backup } from '../../../contract/system.ts';
import { findStorage, type Mount } from '../../base/files/mount-table.ts';
import type { LocatedBackup } from '../../keys/register/key-on-backup.ts';
import { variablesIn } from '../../base/shell/template.ts';
import { listSitesOfSystem, siteOfBackup } from '../../runbooks/system-file/site-of.ts';
import type { EscrowedKey } from './key-facts.ts';
import type { FilledRunbook } from './filled-runbook.ts';
import { isRemoteLocation } from '../../../contract/repository-address.ts';

/** For `paper`, `name` is the id of a recovery key. `isOutdated` is set if it may no longer decrypt the backups. */
export type NeedSource = (Keeper | { kind: 'paper' | 'laptop'; name: string }) & { isOutdated?: boolean };

export interface Need {
  /** A noun phrase for messages, for example "secret backup_passphrase". */
  what: string;
  /** Any one source is sufficient. Empty if no location has been recorded. */
  ways: NeedSource[];
  isBackup?: true;
  secret?: string;
  /** Its key shares are left out of `ways`, because they may no longer decrypt the backups. */
  hasOutdatedShares?: boolean;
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
  escrowed: readonly EscrowedKey[];
  isInKeychain(name: string): boolean;
  /** True if the key on this laptop may no longer decrypt the backup. */
  isLaptopKeyInDoubt?(backup: LocatedBackup): boolean;
  keptOf(system: string, secret: string): Keeper[];
  /** True if a recovery kit that key shares open has the secret. */
  isInKit?(system: string, secret: string): boolean;
  isBackupInKit?(system: string, backup: string): boolean;
}

export const THIS_LAPTOP: NeedSource = { kind: 'laptop', name: 'this laptop' };

export const RECOVERY_KIT: NeedSource = { kind: 'place', name: 'the recovery kit' };

export function listRecoveryNeeds(runbooks: readonly FilledRunbook[], known: KnownWays): SystemNeeds[] {
  return [...Map.groupBy(runbooks, ({ runbook }) => runbook.front.system)].map(([system, own]) => {
    const needs = own.flatMap((filled) => needsOf(filled, own, known));
    const title = own.find(({ runbook }) => runbook.system !== undefined)?.runbook.system?.definition.title ?? system;
    return { system, title, needs: [...new Map(needs.map((need) => [need.what, need])).values()] };
  });
}

/** @param own All runbooks of the system. */
function needsOf({ runbook, fill, pathOf }: FilledRunbook, own: readonly FilledRunbook[], known: KnownWays): Need[] {
  const secrets = Object.entries(runbook.front.secrets ?? {}).filter(
    ([name, spec]) => !isProducedByRun(runbook, name, spec),
  );
  return [
    ...secrets.map(([secret, { sources, prompt = secret }]): Need => {
      const kept = known.keptOf(runbook.front.system, secret);
      const backups = own.flatMap((filled) => backupsDecryptedBy(filled, secret));
      const isInDoubt = backups.some((backup) => known.isLaptopKeyInDoubt?.(backup));
      // A kit has the value that this laptop uses.
      const copies = known.isInKit?.(runbook.front.system, secret) === true ? [THIS_LAPTOP, RECOVERY_KIT] : [];
      const ofSources = sources.flatMap((source) => waysOfSource(source, known, (file) => pathOf(fill(file))));
      const found = [...new Set([...ofSources, ...copies])].map((way) =>
        (way === THIS_LAPTOP || way === RECOVERY_KIT) && isInDoubt ? { ...way, isOutdated: true } : way,
      );
      const all: NeedSource[] = [...found, ...waysOfEscrow(sources, backups, known.escrowed), ...kept];
      const current = all.filter(({ isOutdated }) => isOutdated !== true);
      const isAsked = kept.length > 0 || !current.some((way) => way.kind === 'paper' || way === RECOVERY_KIT);
      return {
        secret,
        what: secret === SNAPSHOT_KEY ? 'the snapshot key' : `secret ${secret}`,
        // An outdated key must not hide that another source is the only one left.
        ways: current.length > 0 ? current : all,
        hasOutdatedShares: all.some(({ kind, isOutdated }) => kind === 'paper' && isOutdated === true),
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

function backupsDecryptedBy(filled: FilledRunbook, secret: string): LocatedBackup[] {
  return filled.runbook.checks.flatMap(({ id, block }) => {
    if (block.kind !== 'backup' || block.cipher?.secret !== secret) return [];
    const at = filled.fill(block.at);
    return {
      id: `${filled.runbook.front.id}/${id}`,
      at: isRemoteLocation(at) ? at : filled.pathOf(at).replaceAll(sep, '/'),
      stanza: filled.fill(block.stanza ?? '') || undefined,
    };
  });
}

/** A key counts if the secret names it as a source, or if it has decrypted every backup that the secret is for. */
function waysOfEscrow(
  sources: readonly SecretSource[],
  backups: readonly LocatedBackup[],
  escrowed: readonly EscrowedKey[],
): NeedSource[] {
  return escrowed.flatMap((one): NeedSource[] => {
    const source = sources.find((each) => each !== 'prompt' && 'escrow' in each && each.escrow === one.key);
    // Such a source counts as the service that it depends on.
    if (typeof source === 'object' && source.needs_alive?.[0] !== undefined) return [];
    const results = backups.map((backup) => one.judge(backup));
    if (source === undefined && (results.length === 0 || results.some(({ hasOpened }) => !hasOpened))) return [];
    return [{ kind: 'paper', name: one.key, isOutdated: results.some(({ isOutdated }) => isOutdated) }];
  });
}

function waysOfSource(source: SecretSource, known: KnownWays, pathOfFile: (file: string) => string): NeedSource[] {
  if (source === 'prompt') return [];
  const [service] = source.needs_alive ?? [];
  if (service !== undefined) return [{ kind: 'system', name: service }];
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
