// @needs conda
/** Tests the snapshots of a real Vault whose secrets are deleted. */
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { verifyBackup } from '../../../electron/engine/restore/verify/verify-backup.ts';
import { DOWNLOAD_MS } from '../../support/conda-programs.ts';
import { makeBench } from '../../support/probe.ts';
import { startVault } from '../../support/vault-server.ts';

const bench = makeBench();
afterAll(() => bench.remove());

it(
  'warns if a Vault has lost many secrets, and fails if it has none',
  async () => {
    const server = await startVault(join(bench.folder, 'server'));
    const at = join(bench.folder, 'vault.snap');
    const test = () => {
      server.ask('operator', 'raft', 'snapshot', 'save', at);
      const context = bench.context({ isSealOpened: () => true });
      return verifyBackup({ kind: 'backup', engine: 'vault', level: 'restored', at }, context);
    };
    try {
      for (const mount of ['shop', 'wiki']) {
        await server.post(`sys/mounts/${mount}`, { type: 'kv' });
        for (let index = 0; index < 12; index += 1) await server.post(`${mount}/${index}`, { password: 'test' });
      }
      expect((await test()).outcome).toBe('pass');
      server.ask('secrets', 'disable', 'shop');
      expect((await test()).comparison?.changes).toMatchObject([{ kind: 'fewer' }]);
      server.ask('secrets', 'disable', 'wiki');
      expect((await test()).evidence.fault).toBe('incomplete');
    } finally {
      await server.stop();
    }
  },
  DOWNLOAD_MS,
);
