/** Describes what a kit cannot carry, and what another laptop therefore needs. */
import { isAbsolute, join } from 'node:path';
import type { KitGap, PackedRunbooks } from '../../../contract/kit.ts';
import { listAddedServers } from '../../backups/servers/added-servers.ts';
import { listBuildsIn, SERVER_NAMES, seriesOf, SERVERS } from '../../backups/servers/pinned-builds.ts';
import { findStorage, readMountTable } from '../../base/files/mount-table.ts';
import type { PackedEntry, SelectedRunbooks } from './select-runbooks.ts';

export function listRunbookGaps({ leftOut, unsigned }: Pick<SelectedRunbooks, 'leftOut' | 'unsigned'>): KitGap[] {
  return [
    ...leftOut.map(({ from, why }): KitGap => ({
      kind: 'runbook',
      system: null,
      text: `Skipped ${from}. ${why ?? 'It is not signed, or has changed since. Review it, then sign it.'}`,
      command: why === null ? ['runbook', 'add', from, '--sign'] : null,
    })),
    ...unsigned.map((system): KitGap => ({
      kind: 'runbook',
      system,
      command: null,
      text: `Nobody has signed the files of ${system}. Another laptop trusts them because this kit is signed, so review them.`,
    })),
  ];
}

export function listBackupGaps(entries: readonly PackedEntry[], outside: PackedRunbooks['outside']): KitGap[] {
  const mounts = readMountTable();
  const gapOf = (id: string, text: string): KitGap => {
    const system = entries.find(({ runbook }) => runbook.front.id === id)?.runbook.front.system ?? null;
    return { kind: 'backup', system, text, command: null };
  };
  const paths = [...Map.groupBy(outside, ({ at }) => at)].map(([at, [{ runbook } = { runbook: '' }]]) => {
    const effect =
      findStorage(at, mounts)?.kind === 'laptop'
        ? 'It is stored on this laptop and is not in the kit, so it is lost with this laptop. Store it elsewhere, or'
        : 'Another laptop must have it at the same path. Otherwise,';
    return gapOf(
      runbook,
      `${runbook} reads its backup from ${at}. ${effect} copy it to backups/ in the kit and use /media/kit/backups/… in the runbook.`,
    );
  });
  const certificates = entries.flatMap(({ runbook, backups }) =>
    backups.flatMap(({ at, ca }) =>
      ca !== undefined && isAbsolute(ca)
        ? gapOf(
            runbook.front.id,
            `${at} needs the certificate ${ca}, which is not in the kit. Put it next to the system file, and use a relative path.`,
          )
        : [],
    ),
  );
  return [...paths, ...certificates];
}

export function listServerGaps(dataDir: string, kit: string): KitGap[] {
  const inKit = listBuildsIn(kit).map(({ name, version }) => `${name}@${seriesOf(name, version)}`);
  return SERVER_NAMES.flatMap((name) =>
    listAddedServers(dataDir, name)
      .map(({ version }) => seriesOf(name, version))
      .filter((series) => !inKit.includes(`${name}@${series}`))
      .map((series): KitGap => ({
        kind: 'server',
        system: null,
        text: `${SERVERS[name].title} ${series} is not in the kit. Add it while online, then pack the kit again.`,
        command: ['kit', 'add', `${name}@${series}`, '--save', join(kit, 'servers')],
      })),
  );
}
