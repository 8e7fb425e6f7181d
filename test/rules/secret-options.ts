/** Every option of the command line that takes a secret, with a command that uses it. */
import { execFileSync } from 'node:child_process';
import { createCipheriv, hash } from 'node:crypto';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Encrypter, generateIdentity, identityToRecipient } from 'age-encryption';
import { expect, onTestFinished } from 'vitest';
import { stringify } from 'yaml';
import { startS3StandIn } from '../support/s3-stand-in.ts';
import { SshLab } from '../support/ssh-host.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';

/** The marker is in the variable SECRET, in the file `secret` and on stdin. A system restores `uploads.tar.gz`. */
export interface Laptop {
  folder: string;
  marker: string;
  /** Every command gets these options. */
  unlock: string[];
  env: Record<string, string>;
  write(name: string, content: string | Uint8Array): void;
  /** @param line The arguments, with spaces between them. */
  run(line: string, status?: number): Promise<void>;
}

/** A row returns its secret if that is not the marker. */
type Row = (laptop: Laptop) => Promise<string | void>;

const SOURCES = { env: 'SECRET', file: 'secret' };
const SAVE = '--save --no-rehearse --name pages';

function bySource(option: string, row: (laptop: Laptop, given: string) => Promise<void>): Record<string, Row> {
  const rows = Object.entries(SOURCES).map(([source, value]): [string, Row] => [
    `${option}-${source}`,
    (laptop) => row(laptop, `${option}-${source} ${value}`),
  ]);
  return Object.fromEntries(rows);
}

async function protectDeviceKey(laptop: Laptop, given: string, unlock: string): Promise<void> {
  await laptop.run(`audit-log protect-key --by Kim ${given}`);
  laptop.unlock.push(...unlock.split(' '));
}

/** Only a scanned system can get health checks. It is not ready, because this laptop lacks its image. */
async function addCheck({ folder, write, run }: Laptop, options: string): Promise<void> {
  const web = { image: 'shop/web:1', ports: ['8080:80'], volumes: ['uploads:/uploads'] };
  mkdirSync(join(folder, 'project'));
  write('project/compose.yaml', stringify({ name: 'shop', services: { web }, volumes: { uploads: {} } }));
  await run('system add shop --from project/compose.yaml --backup-for uploads=uploads.tar.gz --yes --no-rehearse', 1);
  await run(`system set shop --by Kim ${options}`);
}

async function addScript(laptop: Laptop, option: string): Promise<void> {
  laptop.write('smoke.sh', '#!/bin/sh\ntrue\n');
  await addCheck(laptop, `--check-script smoke.sh ${option}`);
}

async function verifyKey(laptop: Laptop, signer: string): Promise<void> {
  laptop.write('key', 'a passphrase of some backups');
  await laptop.run('people enroll Ruth --role witness --role operator --passphrase-env SECRET');
  await laptop.run('keys enroll --key pages --scheme passphrase --secret-file key');
  await laptop.run(`keys verify --key pages --secret-file key --no-backups ${signer}`);
}

export const SECRET_OPTIONS: Record<string, Row> = {
  ...bySource('--vault-passphrase', async (laptop, given) => {
    await laptop.run('credentials set some/token --value-env VAULT');
    await laptop.run('credentials passphrase --new-passphrase-env SECRET');
    laptop.unlock = given.split(' ');
    await laptop.run('credentials set other/token --value-env VAULT');
  }),
  ...bySource('--device-passphrase', (laptop, given) => protectDeviceKey(laptop, '--new-passphrase-env SECRET', given)),
  ...bySource('--new-passphrase', (laptop, given) => protectDeviceKey(laptop, given, '--device-passphrase-env SECRET')),
  ...bySource('--passphrase', async (laptop, given) => {
    const encrypt = 'enc -aes-256-cbc -pbkdf2 -pass file:secret -in uploads.tar.gz -out pages.tar.gz.enc';
    execFileSync('openssl', encrypt.split(' '), { cwd: laptop.folder });
    await laptop.run(`prove pages.tar.gz.enc ${SAVE} ${given}`);
  }),
  ...bySource('--value', ({ run }, given) => run(`credentials set some/token ${given}`)),
  '--value-stdin': ({ run }) => run('credentials set some/token --value-stdin'),
  ...bySource('--check-token', (laptop, given) =>
    addCheck(laptop, `--health-check http://shop.invalid:8080/ ${given}`),
  ),
  '--script-env': (laptop) => addScript(laptop, '--script-env SECRET'),
  '--script-file': (laptop) => addScript(laptop, '--script-file secret'),
  '--key-file': async ({ folder, write, run }) => {
    const identity = await generateIdentity();
    const encrypter = new Encrypter();
    encrypter.addRecipient(await identityToRecipient(identity));
    write('pages.tar.gz.age', await encrypter.encrypt(readFileSync(join(folder, 'uploads.tar.gz'))));
    write('secret', identity);
    await run(`prove pages.tar.gz.age ${SAVE} --key-file secret`);
    return identity;
  },
  '--app-key': async ({ folder, marker, write, run }) => {
    const key = hash('sha256', marker);
    const nonce = Buffer.alloc(12, 7);
    const cipher = createCipheriv('aes-256-gcm', Buffer.from(key, 'hex'), nonce);
    const sealed = Buffer.concat([nonce, cipher.update('a stored value'), cipher.final(), cipher.getAuthTag()]);
    const sql = `CREATE TABLE hooks (value); INSERT INTO hooks VALUES ('${sealed.toString('base64')}')`;
    execFileSync('sqlite3', ['pages.db', sql], { cwd: folder });
    write('secret', key);
    await run(`prove pages.db ${SAVE} --app-key hooks.value=secret`);
    return key;
  },
  '--secret-file': ({ run }) =>
    run('keys create --key pages --people Ada Bob --threshold 2 --unused-key --folder sheets --secret-file secret'),
  '--new-key-file': async ({ folder, run }) => {
    const people = '--people Ada Bob --threshold 2 --folder sheets';
    await run(`keys create --key pages ${people} --generate passphrase --new-key-file new-key`);
    return readFileSync(join(folder, 'new-key'), 'utf8').trim();
  },
  '--operator-env': (laptop) => verifyKey(laptop, '--operator ruth --operator-env SECRET'),
  '--witness': (laptop) => verifyKey(laptop, '--witness ruth=SECRET'),
  '--credentials': async ({ marker, write, run }) => {
    const store = await startS3StandIn();
    onTestFinished(() => store.stop());
    store.refusal = `403 ${marker}`;
    write('secret', `[default]\naws_access_key_id = AKIDEXAMPLE\naws_secret_access_key = ${marker}\n`);
    await run(`prove s3://pages/ --endpoint ${store.endpoint} --credentials ./secret`, 4);
    expect(store.requests).not.toEqual([]);
  },
  '--webhook-file': async ({ marker, write, run }) => {
    const server = await startS3StandIn();
    onTestFinished(() => server.stop());
    server.refusal = '403 Forbidden';
    write('secret', `${server.endpoint}/hooks/${marker}`);
    await run('prove --all --webhook-file secret', 1);
    expect(server.requests).not.toEqual([]);
  },
  '--ssh-password-env': async (laptop) => {
    const lab = new SshLab();
    onTestFinished(() => lab.close());
    lab.configure();
    laptop.env['HOME'] = lab.home;
    const host = await lab.withPassword(laptop.marker);
    const steps = [{ id: 'look', kind: 'run', on: 'server', run: ['true'] }];
    const fields = { system: 'wiki', places: { server: { ssh: 'root@old.invalid', port: 22 } } };
    writeSystem(join(laptop.folder, 'wiki'), fields, { wiki: runbookText('wiki', steps, { system: 'wiki' }) });
    laptop.write('answers', stringify({ host_keys: { [host.name]: { fingerprint: host.fingerprint(), by: 'Kim' } } }));
    await laptop.run('people enroll Kim --role operator --passphrase-env VAULT');
    await laptop.run('runbook add wiki --link --sign --by Kim');
    const start = '--operator Kim --incident-start now --answers answers --proceed-not-ready Test';
    await laptop.run(`recover wiki --to root@${host.address}:${host.port} ${start} --ssh-password-env SECRET`);
  },
};

/** These look like the others, but their files hold no secret. */
export const PLAIN_OPTIONS = ['--cover-file'];
