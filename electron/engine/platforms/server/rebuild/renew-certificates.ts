/** Runs the server's own renewal jobs before the cutover, if the operator has asked for that. They stay paused. */
import type { HostJob } from '../../../../contract/host-jobs.ts';
import { shellWord } from '../../../../contract/quoting.ts';
import { RENEW_DUE } from '../../../../contract/rebuild-offers.ts';
import type { Snapshot, SnapshotCertificate } from '../../../../contract/snapshot.ts';
import { formatUtcDateTime, iso } from '../../../../contract/wording.ts';
import { readCertificates, validityOf } from '../../../checks/readiness/certificates.ts';
import { serverCertificate } from '../../../checks/readiness/judge-certificate.ts';
import { findDueCertificates, isDueForRenewal } from '../../../snapshots/checks/judge-tls.ts';
import { releaseScriptOf } from '../../jobs/paused-state.ts';
import { isJobsOnly } from './jobs-only.ts';
import { serverOf } from './server-snapshot.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { readValue } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';

interface Runnable extends Pick<HostJob, 'name' | 'files'> {
  /** Its name, and those of its scripts and programs. */
  words: string;
  command: string;
}

const TIMEOUT_MS = 10 * 60_000;
const ACME_CLIENT = /(?<![a-z])(?:acme(?:tool)?|certbot|dehydrated|getssl|lego)(?![a-z])/iu;
const RENEWAL = /renew|(?:issue|rotate|update)[-_]?(?:cert|tls)/iu;

/** A backup job may prune, so only the return to normal runs it. */
function listRunnable(snapshot: Pick<Snapshot, 'runtime'>): Runnable[] {
  const { jobs, units } = serverOf(snapshot);
  const ofJobs = jobs
    .filter(({ backup }) => backup === null)
    .map(({ name, files, programs }) => {
      const words = [name, ...files, ...programs.map((program) => program.name)].join(' ');
      return { name, files, words, command: `sh ${releaseScriptOf(name)} --run --paused` };
    });
  const ofPackages = units
    .filter(({ name }) => name.endsWith('.timer') && ACME_CLIENT.test(name))
    .map(({ name }) => {
      const command = `systemctl start --wait -- "$(systemctl show --property=Unit --value -- ${shellWord(name)})"`;
      return { name, files: [], words: name, command };
    });
  return [...ofJobs, ...ofPackages];
}

/** A job that merely uses the certificate, such as a client, is not one. */
function findRenewalJob(
  snapshot: Pick<Snapshot, 'runtime'>,
  { path, key_path: keyPath }: Pick<SnapshotCertificate, 'path' | 'key_path'>,
): Runnable | undefined {
  const all = listRunnable(snapshot);
  const usesIt = ({ files }: Runnable): boolean => files.some((file) => file === path || file === keyPath);
  const isAcme = ({ words }: Runnable): boolean => ACME_CLIENT.test(words);
  return all.find((job) => usesIt(job) && (RENEWAL.test(job.words) || isAcme(job))) ?? all.find(isAcme);
}

/** Returns when the certificate on the server expires, or null if it is still due or cannot be read. */
async function readRenewed({ host, clock }: RebuildContext, path: string): Promise<number | null> {
  // The file may also have the private key.
  const script = `sed -n '/^-----BEGIN CERTIFICATE/,/^-----END CERTIFICATE/p' < ${shellWord(path)}\n`;
  const { stdout } = await host.shell(script, { timeoutMs: TIMEOUT_MS, isUnmasked: true });
  const leaf = serverCertificate(await readCertificates(Buffer.from(stdout)).catch(() => []));
  const now = clock.now();
  return leaf === undefined || isDueForRenewal(leaf, now) ? null : validityOf(leaf, now).to * 1000;
}

/** A failure does not stop the recovery, because an ACME client may only succeed after the DNS change. */
async function runJob({ host, print }: RebuildContext, { name, command }: Runnable): Promise<void> {
  // Its output can quote a secret.
  const { ok } = await host.shell(`${command} < /dev/null`, { timeoutMs: TIMEOUT_MS });
  print(ok ? `The job ${name} was run.` : `Warning: ${name} failed. To see the cause, run on the server: ${command}`);
}

export async function renewCertificates(context: RebuildContext): Promise<void> {
  const { values, clock, print } = context;
  if (!context.isLive || isJobsOnly(context)) return;
  await context.begin('Renew the expiring certificates, if that was asked for');
  const snapshot = context.snapshot();
  const asked: string[] = readValue(values, 'renew').match(/[^\s,]+/gu) ?? [];
  const due = await findDueCertificates(snapshot, clock.now());
  const jobs = new Map<string, Runnable>();
  for (const certificate of due) {
    const job = findRenewalJob(snapshot, certificate);
    // The backup may have brought a newer one, and this step may be repeated.
    if (job !== undefined && (await readRenewed(context, certificate.path)) === null) jobs.set(job.name, job);
  }
  const selected = new Map(asked.includes(RENEW_DUE) ? jobs : []);
  for (const name of asked.filter((one) => one !== RENEW_DUE)) {
    const job = listRunnable(snapshot).find((one) => one.name === name);
    if (job === undefined) print(`Warning: this server has no job ${name}, or that job writes backups.`);
    else selected.set(name, job);
  }
  for (const job of selected.values()) await runJob(context, job);
  const renewed: string[] = [];
  for (const { path, names } of due) {
    const expiry = await readRenewed(context, path);
    const what = `certificate for ${names[0] ?? path}`;
    if (expiry !== null) renewed.push(path);
    if (expiry !== null) print(`The ${what} is valid until ${formatUtcDateTime(iso(expiry))}.`);
    else print(`Warning: the ${what} has expired, or will soon.`);
  }
  const offered = [...jobs.keys()].filter((name) => !selected.has(name)).join(', ');
  if (offered !== '') print(`To renew it with ${offered}, set the parameter renew to ${RENEW_DUE}.`);
  context.capture({ renewed_certificates: renewed.join('\n'), renewal_jobs: offered });
}
