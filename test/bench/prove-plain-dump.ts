/** The proof of a plain dump in gzip, of six tables with indexes, against `zcat | psql` into a running server. Mark: ≤ 0.7 ×. */
import { benchSize, makeBenchFolder } from '../support/bench-figures.ts';
import { dumpSixTables, withPeerServer } from '../support/bench-postgres.ts';
import { compareWithPeer, measureProof, sayAtMost } from '../support/bench-proof.ts';

const folder = makeBenchFolder('plain-dump');
await withPeerServer(folder, async (server) => {
  const rows = `${dumpSixTables(server, benchSize(1_000_000)).toLocaleString('en')} rows`;
  const peer = {
    name: 'zcat | psql',
    run: () => server.shell('createdb copy && zcat shop.sql.gz | psql -Xq -v ON_ERROR_STOP=1 copy'),
    tidy: () => server.shell('dropdb copy'),
  };
  sayAtMost(0.7, await compareWithPeer(peer, () => measureProof(folder, 'shop.sql.gz', rows)));
});
