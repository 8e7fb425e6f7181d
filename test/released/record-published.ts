/**
 * Records a release's nightly server, and two kits that it has published. The laptop has fetched the first. The second
 * has a changed runbook, a new system and a new secret. Run it like `record-release.ts`. It needs restic.
 */
import { execFileSync } from 'node:child_process';
import { appendFileSync, cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SnapshotCatalog } from '../../electron/engine/snapshots/store/catalog.ts';
import { SAMPLE_KEY, sampleFile, sampleReading, storeSnapshot } from '../support/snapshots.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';
import { packHome } from './archives.ts';
import {
  inPublished,
  laptop,
  type Machine,
  PUBLISHED_HOME,
  server,
  SERVER_PARAGRAPH,
  SERVER_TOKEN,
} from './published-home.ts';

const SIGNED = ['--link', '--sign', '--by', 'Kim Lee'];
const STATIC = 'Static pages';
const kept = process.argv[2] ?? '';

async function setSecret({ good }: Machine, name: string, value: string): Promise<void> {
  writeFileSync(inPublished('value'), value);
  await good('credentials', 'set', name, '--value-file', 'value');
  rmSync(inPublished('value'));
}

async function addSystem({ good }: Machine, system: string, fields: object = {}): Promise<void> {
  writeFileSync(inPublished('page.md'), `The first page of ${system}`);
  execFileSync('tar', ['-czf', `${system}.tar.gz`, 'page.md'], { cwd: PUBLISHED_HOME });
  const file = {
    system,
    title: system,
    targets: { rto: '2h', rpo: '24h' },
    backups: { pages: { at: inPublished(`${system}.tar.gz`) } },
    places: { site: { folder: `/srv/${system}` } },
    ...fields,
  };
  const runbook = runbookText(system, [{ id: 'restore', kind: 'restore', backup: 'pages', on: 'site' }], { system });
  await good('runbook', 'add', writeSystem(inPublished(system, 'files'), file, { [system]: runbook }), ...SIGNED);
}

async function storeSample({ data }: Machine, setting: string): Promise<void> {
  await storeSnapshot(data, await sampleReading({ files: [sampleFile('/srv/shop/extra.conf', setting)] }));
}

async function changeOnServer(): Promise<void> {
  const edited = inPublished('edited', 'files');
  cpSync(inPublished('shop', 'files'), edited, { recursive: true });
  appendFileSync(join(edited, 'shop.runbook.md'), `\n## Notes\n\n${SERVER_PARAGRAPH}\n`);
  await server.good('runbook', 'add', edited, ...SIGNED);
  await addSystem(server, 'wiki');
  await setSecret(server, 'shop/token', SERVER_TOKEN);
  await storeSample(server, 'A=2');
}

rmSync(PUBLISHED_HOME, { recursive: true, force: true });
mkdirSync(PUBLISHED_HOME);
await setSecret(laptop, 'blackstart/snapshot-key', SAMPLE_KEY);
await setSecret(laptop, 'shop/token', 'the first made-up token');
await addSystem(laptop, 'shop', {
  not_needed: { keys: STATIC, tls: STATIC, images: STATIC, config: STATIC },
  secrets: { token: { sources: [{ keychain: 'shop/token' }] } },
});
await storeSample(laptop, 'A=1');
await laptop.good('nightly-server', 'create', inPublished('kits'), '-o', 'setup');
await server.good('nightly-server', 'join', 'setup', '--no-nightly');
await server.call('prove', '--all');
await laptop.good('kit', 'fetch');
await changeOnServer();
await server.call('prove', '--all');

mkdirSync(kept, { recursive: true });
const snapshots = new SnapshotCatalog(server.data).ids('shop');
writeFileSync(join(kept, 'published.json'), `${JSON.stringify({ at: new Date().toISOString(), snapshots })}\n`);
packHome(PUBLISHED_HOME, join(kept, 'published'));
rmSync(PUBLISHED_HOME, { recursive: true });
