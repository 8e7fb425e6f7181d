import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { archivingServers, projectOf } from '../../../../electron/engine/platforms/compose/rebuild/project.ts';
import { assumedDatabase } from '../../../../electron/engine/snapshots/sources/read-database.ts';
import { SnapshotCatalog } from '../../../../electron/engine/snapshots/store/catalog.ts';
import { sampleReading, storeSnapshot } from '../../../support/snapshots.ts';

it.each([
  { generated: [], archiving: [] },
  { generated: ['compose.blackstart.yaml', 'compose.blackstart-paused.yaml'], archiving: ['db'] },
])('loads a snapshot without the traces of a rebuild: $generated', async ({ generated, archiving }) => {
  const data = mkdtempSync(join(tmpdir(), 'upgrade-'));
  onTestFinished(() => rmSync(data, { recursive: true }));
  const { server } = assumedDatabase({ id: 'db', engine: 'postgres', databases: [] });
  const reading = await sampleReading({ deployment: { database_servers: [{ ...server, is_archiving: false }] } });
  const { runtime } = reading.deployment;
  if (runtime.kind === 'compose') runtime.files.push(...generated.map((name) => `/srv/shop/${name}`));
  const { id } = await storeSnapshot(data, reading);

  const loaded = new SnapshotCatalog(data).get('shop', id);
  expect(projectOf(loaded).files).toEqual(['/srv/shop/compose.yaml']);
  expect(archivingServers(loaded).map((one) => one.id)).toEqual(archiving);
});
