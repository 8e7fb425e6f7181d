/**
 * The demo is a small web shop with a real encrypted backup, key, certificates and container image. It has its
 * own data folder, which keeps it separate from the real audit log, people and keys.
 */
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DEMO_ID } from '../../../contract/demo.ts';
import { EngineError } from '../../../contract/errors.ts';
import { writeOciLayout } from './oci-layout.ts';
import { sealValue } from './seal-value.ts';
import { removeLeftovers, replaceSampleFolder, sumsOf, writeCertificates, writeSecret } from './sample-folder.ts';
import { DAY_MS } from '../../../contract/wording.ts';

/** Returns the demo's data folder, a subfolder of the real one with its own journal, device key and people. */
export function demoDataDir(dataDir: string): string {
  return join(dataDir, DEMO_ID);
}

/** Intact sample data is regenerated after this age, because a real shop would have newer orders by then. */
const KEEP_MS = 12 * 3_600_000;
const FOLDER = 'shop';

/** The fictional custodians of the master key. */
export const CUSTODIANS = [
  { name: 'Operations lead', role: 'custodian', place: 'Office safe' },
  { name: 'Security officer', role: 'custodian', place: 'Home safe' },
  { name: 'Lead developer', role: 'custodian', place: 'Home safe' },
  { name: 'Finance manager', role: 'custodian', place: 'Bank deposit box' },
  { name: 'Shop owner', role: 'custodian', place: 'Lawyer’s office' },
] as const;
export const SHARE_THRESHOLD = 3;
/** Contains one share file per custodian, numbered in custodian order. */
export const SHARES_FOLDER = 'custodians';
/** Identifies one generated data set. When the id changes, the shares are enrolled again. */
export const MATERIAL_ID_FILE = 'data-set-id.txt';

export interface SampleDataOptions {
  /** The demo's data folder. See `demoDataDir`. */
  dataDir: string;
  /** The demo runbook's folder, which contains the shop's program. */
  runbookDir: string;
  /** Unix time in milliseconds. */
  now: number;
  /** Creates the SQLite database in a separate process. See `write-sqlite.ts`. */
  makeDatabase: (request: { file: string; until: number; masterKeyFile: string }) => Promise<void>;
  /** Regenerates everything, even if it already exists. */
  fresh?: boolean;
}

export function sampleDataDir(demoDir: string): string {
  return join(demoDir, FOLDER);
}

/**
 * Returns true if the sample data is missing, or intact but stale. Corrupt data is left alone, so readiness checks can
 * report it.
 */
export function needsSampleData(demoDir: string, now: number): boolean {
  const folder = sampleDataDir(demoDir);
  return !existsSync(join(folder, 'kit', MATERIAL_ID_FILE)) || isIntactButStale(folder, now);
}

/**
 * Generates the sample data if it is needed.
 * @returns Whether anything was generated.
 */
export async function prepareSampleData(host: SampleDataOptions): Promise<boolean> {
  const folder = sampleDataDir(host.dataDir);
  removeLeftovers(folder);
  if (host.fresh !== true && !needsSampleData(host.dataDir, host.now)) return false;
  await replaceSampleFolder(folder, (temporary) => makeMaterial(temporary, host));
  return true;
}

function isIntactButStale(folder: string, now: number): boolean {
  const sums = join(folder, 'SHA256SUMS');
  const made = statSync(sums, { throwIfNoEntry: false })?.mtimeMs;
  return made !== undefined && now - made > KEEP_MS && readFileSync(sums, 'utf8') === sumsOf(folder, ['SHA256SUMS']);
}

/** Imported lazily, because the library is large, is needed only once and would slow down startup. */
async function cryptography() {
  return import('age-encryption');
}

async function makeMaterial(folder: string, host: SampleDataOptions): Promise<void> {
  for (const part of ['kit', 'backup', 'tls', 'manifests', SHARES_FOLDER])
    mkdirSync(join(folder, part), { recursive: true, mode: 0o700 });
  const masterKey = randomBytes(32).toString('base64url');
  const keyFile = join(folder, 'kit', 'master.key'); // Exists only while the database is being created.
  writeSecret(keyFile, masterKey);
  writeFileSync(join(folder, 'kit', 'canary.txt'), sealValue('Demo shop canary', Buffer.from(masterKey)));
  const { generateX25519Identity, identityToRecipient } = await cryptography();
  const identity = await generateX25519Identity();
  const recipient = await identityToRecipient(identity);
  writeSecret(
    join(folder, 'kit', 'backup-identity.txt'),
    `# decrypts the backups of the demo shop\n# public key: ${recipient}\n${identity}`,
  );
  await makeBackup(folder, host, recipient, { name: 'shop-latest', until: host.now });
  await makeBackup(folder, host, recipient, { name: 'shop-yesterday', until: host.now - DAY_MS });
  writeFileSync(join(folder, 'backup', 'SHA256SUMS'), sumsOf(join(folder, 'backup'), []));
  rmSync(keyFile);
  await writeShares(join(folder, SHARES_FOLDER), masterKey);
  writeFileSync(join(folder, 'kit', MATERIAL_ID_FILE), `${randomBytes(8).toString('hex')}\n`);
  await writeCertificates(join(folder, 'tls'), {
    names: ['shop.example', 'localhost'],
    addresses: ['127.0.0.1'],
    now: host.now,
  });
  await makeImage(join(folder, 'image'), host.runbookDir);
  makeManifests(join(folder, 'manifests'));
  writeFileSync(join(folder, 'SHA256SUMS'), sumsOf(folder, []));
}

/** After this, the master key is no longer stored anywhere. Three shares are required to reconstruct it. */
async function writeShares(folder: string, masterKey: string): Promise<void> {
  const { split } = await import('shamir-secret-sharing');
  const shares = await split(new Uint8Array(Buffer.from(masterKey)), CUSTODIANS.length, SHARE_THRESHOLD);
  shares.forEach((share, index) => writeSecret(join(folder, shareFile(index)), Buffer.from(share).toString('base64')));
}

/** Returns a name such as `2-security-officer.share`. */
function shareFile(index: number): string {
  return `${index + 1}-${(CUSTODIANS[index]?.name ?? '').toLowerCase().replaceAll(' ', '-')}.share`;
}

async function makeBackup(
  folder: string,
  host: SampleDataOptions,
  recipient: string,
  backup: { name: string; until: number },
): Promise<void> {
  const plain = join(folder, `${backup.name}.sqlite`);
  await host.makeDatabase({ file: plain, until: backup.until, masterKeyFile: join(folder, 'kit', 'master.key') });
  const { Encrypter } = await cryptography();
  const encrypter = new Encrypter();
  encrypter.addRecipient(recipient);
  writeFileSync(
    join(folder, 'backup', `${backup.name}.sqlite.age`),
    await encrypter.encrypt(new Uint8Array(readFileSync(plain))),
  );
  rmSync(plain);
}

async function makeImage(folder: string, runbookDir: string): Promise<void> {
  const program = join(runbookDir, 'shop.mjs');
  if (!existsSync(program))
    throw new EngineError('not-found', `The demo program was not found: ${program}.`, {
      hint: 'Reinstall Blackstart.',
    });
  await writeOciLayout(folder, {
    tag: 'v1',
    files: { 'app/shop.mjs': readFileSync(program, 'utf8'), 'app/VERSION': '1\n' },
    entrypoint: ['node', '/app/shop.mjs'],
  });
}

function makeManifests(folder: string): void {
  writeFileSync(
    join(folder, 'service.yaml'),
    'name: shop\nimage: shop:v1\nlisten: 127.0.0.1\nhost: shop.example\nhealth: /health/ready\n',
  );
  writeFileSync(join(folder, 'database.yaml'), 'name: shop\nengine: sqlite\nfile: shop.sqlite\nopen: read-only\n');
  writeFileSync(join(folder, 'SHA256SUMS'), sumsOf(folder, []));
}
