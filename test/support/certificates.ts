/** Creates a CA and leaf certificates with the real openssl. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

const openssl = (folder: string, args: readonly string[]): void =>
  void execFileSync('openssl', args, { cwd: folder, stdio: ['ignore', 'ignore', 'pipe'] });

const day = (days: number): string =>
  `${new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10).replaceAll('-', '')}000000Z`;

/** Only `openssl ca` can set a start date, and it needs these files. */
function prepareSigning(folder: string): void {
  writeFileSync(
    join(folder, 'renew.conf'),
    '[ca]\ndefault_ca=own\n[own]\nnew_certs_dir=.\ndatabase=renew.index\nrand_serial=yes\nunique_subject=no\ndefault_md=sha256\npolicy=any\n[any]\ncommonName=supplied\n[authority]\nbasicConstraints=critical,CA:TRUE\n',
  );
  writeFileSync(join(folder, 'renew.index'), '');
}

/** Signs a leaf of `makeLeaf` again, with a validity period that began in the past. */
export function backdateLeaf(
  folder: string,
  name: string,
  { by, from, to }: { by: string; from: number; to: number },
): void {
  prepareSigning(folder);
  const signer = ['-config', 'renew.conf', '-cert', `${by}.crt`, '-keyfile', `${by}.key`];
  const request = ['-in', `${name}.csr`, '-extfile', `${name}.ext`, '-startdate', day(from), '-enddate', day(to)];
  openssl(folder, ['ca', '-batch', '-notext', ...signer, ...request, '-out', `${name}.crt`]);
}

/** Reissues the certificate `of` as `NAME.crt`, with the same key and a validity period that may be in the past. */
export function renewAuthority(
  folder: string,
  name: string,
  { of, from, to }: { of: string; from: number; to: number },
): void {
  prepareSigning(folder);
  openssl(folder, ['req', '-new', '-key', `${of}.key`, '-subj', `/CN=${of}`, '-out', 'renew.csr']);
  openssl(folder, [
    'ca',
    '-batch',
    '-notext',
    '-config',
    'renew.conf',
    '-selfsign',
    '-keyfile',
    `${of}.key`,
    '-in',
    'renew.csr',
    '-extensions',
    'authority',
    '-startdate',
    day(from),
    '-enddate',
    day(to),
    '-out',
    `${name}.crt`,
  ]);
}

/** Creates a self-signed CA as `NAME.crt` and `NAME.key`. */
export function makeAuthority(folder: string, name: string, days = 3650): void {
  openssl(folder, [
    'req',
    '-x509',
    '-newkey',
    'ec',
    '-pkeyopt',
    'ec_paramgen_curve:P-256',
    '-nodes',
    '-days',
    String(days),
    '-subj',
    `/CN=${name}`,
    '-addext',
    'basicConstraints=critical,CA:TRUE',
    '-keyout',
    `${name}.key`,
    '-out',
    `${name}.crt`,
  ]);
}

export interface LeafOptions {
  by: string; // Name of the issuing CA.
  names?: string; // subjectAltName. Defaults to DNS:ampora.example,IP:127.0.0.1.
  days?: number;
  authority?: boolean; // True for an intermediate CA.
  purpose?: 'serverAuth' | 'clientAuth' | 'serverAuth,clientAuth';
  subject?: string; // Defaults to /CN=NAME.
  rules?: string; // nameConstraints=… for an intermediate CA.
}

/** Creates `NAME.crt` and `NAME.key`, signed by `by`. */
export function makeLeaf(
  folder: string,
  name: string,
  {
    by,
    names = 'DNS:ampora.example,DNS:*.ampora.example,IP:127.0.0.1',
    days = 90,
    authority = false,
    purpose = 'serverAuth',
    subject = `/CN=${name}`,
    rules = '',
  }: LeafOptions,
): void {
  openssl(folder, [
    'req',
    '-newkey',
    'ec',
    '-pkeyopt',
    'ec_paramgen_curve:P-256',
    '-nodes',
    '-subj',
    subject,
    '-keyout',
    `${name}.key`,
    '-out',
    `${name}.csr`,
  ]);
  writeFileSync(
    join(folder, `${name}.ext`),
    authority
      ? `basicConstraints=critical,CA:TRUE\n${rules}\n`
      : `subjectAltName=${names}\nextendedKeyUsage=${purpose}\nbasicConstraints=CA:FALSE\n`,
  );
  openssl(folder, [
    'x509',
    '-req',
    '-in',
    `${name}.csr`,
    '-CA',
    `${by}.crt`,
    '-CAkey',
    `${by}.key`,
    '-CAcreateserial',
    '-days',
    String(days),
    '-out',
    `${name}.crt`,
    '-extfile',
    `${name}.ext`,
  ]);
}
