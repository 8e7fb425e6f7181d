/** A database server also starts on corrupt files, so each that was restored from its data directory checks all its data. */
import { describeError } from '../../contract/errors.ts';
import type { ComparisonRow } from '../../contract/production-comparison.ts';
import type { DatabaseServer } from '../../contract/snapshot.ts';
import { listSome } from '../backups/contents/list-some.ts';
import { attempt } from '../base/platform/attempt.ts';
import type { MeasuredServer } from '../comparison/databases/measured.ts';
import { different, matching, notCompared } from '../comparison/rows.ts';
import { engineOfServer } from '../databases/registry.ts';
import type { ContextOf, RunComparison } from '../rebuild/task.ts';
import { copiedServersOf } from '../snapshots/checks/copied-servers.ts';
import type { MeasureRequest } from '../snapshots/sources/measure/request.ts';
import { platformOf } from './registry.ts';

/** In a live recovery, the cutover waits for the check. */
const LIMIT_MINUTES = { live: 5, rehearsal: 240 };

export async function checkIntegrity(
  context: ContextOf<'compare'>,
  comparing: RunComparison,
): Promise<ComparisonRow[]> {
  const snapshot = attempt(context.snapshot);
  const rows: ComparisonRow[] = [];
  for (const server of snapshot === null ? [] : copiedServersOf(snapshot, context.system)) {
    if (server.placement !== undefined || engineOfServer(server).server.copy.checkScript === undefined) continue;
    context.print(`Checking the restored data directory of ${server.id}.`);
    try {
      rows.push(judge(server, await askServer(context, comparing, server)));
    } catch (thrown) {
      rows.push(unchecked(server, describeError(thrown)));
    }
  }
  return rows;
}

async function askServer(context: ContextOf<'compare'>, { access }: RunComparison, server: DatabaseServer) {
  const { settings, signal } = context;
  const site = context.isLive ? 'live' : 'rehearsal';
  const request: MeasureRequest = {
    deployment: { ...context.snapshot(), data: [], database_servers: [server] },
    settings,
    site,
    signal,
    integrityMs: LIMIT_MINUTES[site] * 60_000,
    // No digest is kept or compared.
    key: Buffer.alloc(32),
    references: [],
    addresses: new Map(),
    now: context.clock.now(),
  };
  const withReaders = platformOf(settings).measuring.rebuilt({ ...context, access });
  const entries = await withReaders(signal, (readers) => readers.databases(request));
  return entries.find((entry) => entry.kind === 'server')?.integrity;
}

const cellsOf = ({ id }: DatabaseServer, found: string) =>
  ({ part: 'databases', item: `Data directory of ${id}`, production: 'In use', found }) as const;

function judge(server: DatabaseServer, integrity: MeasuredServer['integrity']): ComparisonRow {
  if (integrity === undefined) return unchecked(server, 'The server did not answer.');
  const { intact, corrupt, is_complete: isComplete } = integrity;
  if (corrupt.length > 0) {
    const identity = [server.id, 'corrupt', ...corrupt];
    return different(cellsOf(server, `Corrupt: ${listSome(corrupt)}`), { identity, effect: 'not-ready' });
  }
  if (!isComplete) return unchecked(server, 'The integrity check ended early.');
  return matching(cellsOf(server, `No corruption (${intact} checked)`));
}

function unchecked(server: DatabaseServer, cause: string): ComparisonRow {
  const row = notCompared(cellsOf(server, 'Not checked'), `${cause} Look for corruption in the server's log.`);
  return { ...row, raises: { code: 'prerequisite', level: 'at-risk' } };
}
