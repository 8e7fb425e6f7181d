/** Ends the release of a packaged PostgreSQL server's WAL archiving with a check and, if it can, a first backup. */
import { posix } from 'node:path';
import type { PausedJob } from '../../../../contract/rebuild.ts';
import type { DatabaseServer } from '../../../../contract/snapshot.ts';
import { PHYSICAL_FORM } from '../../../../contract/stage-request.ts';
import { keptLines, textOfSettings } from '../../../databases/core/settings-files.ts';
import { archivingJobOf, planArchiveRelease } from '../../../databases/postgres/archive-release.ts';
import { PACKAGED_POSTGRES } from '../../../databases/postgres/packaged.ts';
import { readStoredSettings } from '../../../databases/postgres/stored-settings.ts';
import type { OpenedSnapshot } from '../../../snapshots/store/source.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';

/** ALTER SYSTEM overrides the files, and `conf.d` is included at the end of the main file. */
function findArchiveCommand({ files, values }: OpenedSnapshot, { id }: DatabaseServer): string | null {
  const stored = readStoredSettings(values.database_accounts[id]?.settings)?.values['archive_command'];
  const main = PACKAGED_POSTGRES.mainConfig?.(files, id) ?? null;
  if (stored !== undefined || main === null) return stored ?? null;
  const included = files.filter(({ path }) => path !== main && path.startsWith(`${posix.dirname(main)}/`));
  const inOrder = [
    ...files.filter(({ path }) => path === main),
    ...included.filter(({ path }) => path.endsWith('.conf')),
  ];
  return keptLines(inOrder.map(textOfSettings), /^archive_command$/u).at(-1) ?? null;
}

export async function withArchiveChecks(
  { snapshot, open, values }: RebuildContext,
  given: readonly PausedJob[],
): Promise<{ paused: PausedJob[]; actionItems: string[] }> {
  const paused: PausedJob[] = [];
  const actionItems: string[] = [];
  const servers = snapshot().database_servers.filter(
    ({ id, standby_of: primary }) => id.endsWith('.service') && primary === undefined,
  );
  const forms = Object.entries(values).filter(([name]) => name.endsWith('_form'));
  const isSameServer = forms.some(([, form]) => form === PHYSICAL_FORM);
  for (const job of given) {
    const server = servers.find(({ id }) => job.name === archivingJobOf(id));
    if (server === undefined) {
      paused.push(job);
      continue;
    }
    const opened = await open();
    const configurations = opened.files.filter(({ path }) => path.includes('pgbackrest')).map(textOfSettings);
    const command = findArchiveCommand(opened, server);
    const { commands, actionItem } = planArchiveRelease({ port: server.port, command, configurations, isSameServer });
    paused.push({ ...job, release: [job.release, 'cd /', ...commands].join(' && ') });
    if (actionItem !== null) actionItems.push(actionItem);
  }
  return { paused, actionItems };
}
