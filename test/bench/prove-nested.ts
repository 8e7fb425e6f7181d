/**
 * Benchmarks the restore test of a dump in a tar in restic, against the standard tools run in sequence. Goal: ≤ 1 ×.
 */
import { benchSize, hasBaselineTool, makeBenchFolder } from '../support/bench-figures.ts';
import { dumpSixTables, withPeerServer } from '../support/bench-postgres.ts';
import { timeAgainstBaseline, measureProof, sayAtMost } from '../support/bench-proof.ts';

const STOCK = `restic -r repo restore latest --target copy --verify && cd copy && tar -xf backup.tar &&
  createdb copy && zcat shop.sql.gz | psql -Xq -v ON_ERROR_STOP=1 copy`;

const folder = makeBenchFolder('nested');
if (hasBaselineTool('restic', 'restic'))
  await withPeerServer(folder, async (server) => {
    const rows = `${dumpSixTables(server, benchSize(500_000)).toLocaleString('en')} rows`;
    server.shell('tar -cf backup.tar shop.sql.gz && restic -r repo init && restic -r repo backup backup.tar');
    const peer = {
      name: 'restic restore, tar, zcat | psql',
      run: () => server.shell(STOCK),
      tidy: () => server.shell('dropdb copy && rm -r copy'),
    };
    sayAtMost(1, await timeAgainstBaseline(peer, () => measureProof(folder, 'repo', rows)));
  });
