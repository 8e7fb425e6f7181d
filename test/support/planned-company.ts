/** A company with several kinds of system, and secrets planted wherever a recovery plan could pick them up. */
import { appendFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { SystemFile } from '../../electron/contract/system.ts';
import { type CommandFolder, wikiRunbook, wikiStep } from './command-folder.ts';
import { sampleKubernetesReading } from './kubernetes-snapshots.ts';
import { rebuildFiles } from './rebuild-files.ts';
import { SAMPLE_APP_KEY, SAMPLE_KEY, type SampleReading, sampleReading, storeSnapshot } from './snapshots.ts';

export const PLANTED = {
  snapshotKey: SAMPLE_KEY,
  appKey: SAMPLE_APP_KEY,
  backupKey: 'planted-backup-key-41d7',
  storeKey: 'planted-store-key-90be',
  urlPassword: 'planted-url-password-5c22',
  webhook: 'planted-webhook-token-77aa',
};

export const SHOP_TITLE = 'Shop </style><b>"東京"</b>';

export const CONTACTS = `team:
  - { name: Nina Berg, role: On call, phone: '+44 1632 960201', email: nina@example.com }
  - { name: 山田 太郎, role: Database administrator, phone: '+81 3 5550 0101' }
  - { name: ليلى حداد, organisation: 'Hosting <i>& Co</i>', phone: '+20 2 5550 0102', email: layla@example.net }
`;

const AUDIENCE = `
## Notifications

\`\`\`yaml audience
id: team
title: Operations team
people: contacts.yaml#team
every: 30m
channels: [phone, { kind: chat, address: 'https://hooks.example.com/services/${PLANTED.webhook}' }]
\`\`\`
`;

export async function runWell(cli: CommandFolder, ...args: string[]): Promise<string> {
  const { status, stdout, stderr } = await cli.run(...args);
  expect(status, stdout + stderr).toBe(0);
  return stdout;
}

export const linkSystem = (cli: CommandFolder, system: string): Promise<string> =>
  runWell(cli, 'runbook', 'add', join(cli.folder, system), '--link', '--sign', '--by', 'Kim Lee');

async function writeSystem(
  cli: CommandFolder,
  reading: SampleReading,
  fields: Omit<SystemFile, 'blackstart' | 'backups'>,
  backup: (kind: string) => NonNullable<SystemFile['backups']>[string],
): Promise<void> {
  const { deployment } = reading;
  const restores = deployment.data.flatMap(({ id, kind, files_of }) =>
    files_of === null ? { backup: kind, item: id } : [],
  );
  const backups = Object.fromEntries(restores.map((one) => [one.backup, backup(one.backup)]));
  mkdirSync(join(cli.folder, fields.system));
  for (const [name, text] of Object.entries(rebuildFiles(deployment, { ...fields, backups }, restores)))
    cli.write(join(fields.system, name), text);
  await storeSnapshot(cli.data, reading, { system: fields.system });
}

async function addShop(cli: CommandFolder): Promise<void> {
  const uploads = { kind: 'volume', path: null, workloads: ['web'], owner: null, size: 1, files_of: null } as const;
  const data = [{ ...uploads, workloads: ['web'], id: 'volume:uploads', name: 'uploads' }];
  await writeSystem(
    cli,
    await sampleReading({ deployment: { data } }),
    {
      system: 'shop',
      title: SHOP_TITLE,
      targets: { rto: '1h', rpo: '24h' },
      depends_on: ['login'],
      places: { server: { ssh: 'root@shop.example.com' } },
      snapshot: { compose: 'shop', on: 'server' },
      works: { http: 'https://shop.example.com/' },
      secrets: { backup_key: { prompt: 'Backup password', sources: [{ file: 'backup.key' }] } },
    },
    () => ({
      at: 's3://acme-backups/shop/uploads-*.tar.gz.age',
      endpoint: 'https://s3.example.com',
      key: 'backup_key',
      credentials: join(cli.folder, 'shop', 'store.env'),
    }),
  );
  cli.write('shop/backup.key', PLANTED.backupKey);
  cli.write('shop/store.env', `AWS_ACCESS_KEY_ID=acme\nAWS_SECRET_ACCESS_KEY=${PLANTED.storeKey}\n`);
  cli.write('shop/contacts.yaml', CONTACTS);
  appendFileSync(join(cli.folder, 'shop', 'shop-rebuild.runbook.md'), AUDIENCE);
}

async function addLogin(cli: CommandFolder): Promise<void> {
  await writeSystem(
    cli,
    await sampleKubernetesReading(),
    {
      system: 'login',
      title: 'Login',
      targets: { rto: '4h', rpo: '24h' },
      places: { cluster: { kubernetes: 'prod', namespace: 'shop' } },
      snapshot: { kubernetes: 'shop', on: 'cluster' },
    },
    (kind) => ({ at: `/mnt/nas/login/${kind}-*` }),
  );
}

/** Has only a runbook, and its backups are on the laptop. */
function addWiki(cli: CommandFolder): void {
  mkdirSync(join(cli.folder, 'wiki', 'backups'), { recursive: true });
  cli.write('wiki/backups/wiki-2026-10-01.tar', 'Only the name of this backup is read.');
  const check = (yaml: string): string =>
    `\n\`\`\`yaml check\n{ kind: backup, title: Backup, severity: blocker, expires: 90d, level: restored, ${yaml} }\n\`\`\`\n`;
  cli.write(
    'wiki/wiki.runbook.md',
    wikiRunbook(
      [
        '## Checks\n',
        check(`id: pages, at: '{{archive}}'`),
        check(`id: mirror, at: 'sftp://wiki:${PLANTED.urlPassword}@nas.example.com/wiki'`),
        '\n## Restore\n',
        wikiStep('unpack', `kind: run\nrun: [tar, -xf, '{{archive}}', -C, /srv/wiki]`),
        wikiStep('look', 'kind: manual\nconfirm: The start page opens.').replace(
          'Prose.',
          'Open **the start page**. <script>alert(1)</script>',
        ),
      ].join(''),
      `params:\n  archive: { type: file, glob: '{{runbook_dir}}/backups/wiki-*.tar', pick: newest }\n`,
    ),
  );
}

export async function addCompany(cli: CommandFolder): Promise<void> {
  await addLogin(cli);
  await addShop(cli);
  addWiki(cli);
  for (const system of ['login', 'shop', 'wiki']) await linkSystem(cli, system);
}
