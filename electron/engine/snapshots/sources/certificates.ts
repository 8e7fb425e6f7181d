/** Finds server certificates and their private keys in files, and in Traefik's `acme.json`. */
import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { posix } from 'node:path';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import type { SnapshotCertificate, SnapshotGap } from '../../../contract/snapshot.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { entriesAt, listAt, textAt } from '../../base/files/foreign-yaml.ts';
import { gap } from './gaps.ts';

export interface TextFile {
  path: string;
  text: string;
  /** The id of the data item that contains the file, or null if the snapshot does. */
  inData: string | null;
}

interface Found extends TextFile {
  leaf: X509Certificate;
  chain: string[];
}
/** A null `key` is encrypted or corrupt. */
type Key = { path: string; key: KeyObject | null };

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[\sA-Za-z\d+/=]{1,16000}-----END CERTIFICATE-----/gu;
const PRIVATE_KEY = /-----BEGIN (?:RSA |EC |ENCRYPTED )?PRIVATE KEY-----/u;
/** Caddy's own CA issues certificates for a few hours, and issues them again after a restore. */
const SHORT_LIVED = /\/certificates\/local\//u;
const MAX_CHAIN_LENGTH = 6;

/** @param mentions Other texts that may name a certificate file, such as commands and variables. */
export function findCertificates(
  given: readonly TextFile[],
  mentions: readonly string[] = [],
): { certificates: SnapshotCertificate[]; gaps: SnapshotGap[] } {
  const files = given.flatMap((file) => (/acme[^/]*\.json$/u.test(file.path) ? fromAcmeJson(file) : [file]));
  const settings = [...mentions, ...given.map(({ text }) => text).filter((text) => !text.includes('-----BEGIN'))]
    .join('\n')
    .replace(/^[ \t]*#.*$/gmu, '');
  const keys = files
    .filter(({ text }) => PRIVATE_KEY.test(text))
    .map(({ path, text }) => ({ path, key: attempt(() => createPrivateKey({ key: text, passphrase: '' })) }));
  const found = files
    .filter(({ path }) => !SHORT_LIVED.test(path) && !isArchived(path, files))
    .flatMap(serverCertificateIn);
  const isNamed = ({ path }: Found): boolean => settings.includes(`/${posix.basename(path)}`);
  const distinct = [...Map.groupBy(found, ({ leaf }) => leaf.fingerprint256).values()].flatMap((same) =>
    same.sort((a, b) => Number(isNamed(b)) - Number(isNamed(a)) || b.chain.length - a.chain.length).slice(0, 1),
  );
  const gaps: SnapshotGap[] = [];
  const certificates = distinct
    .filter((one) => isNamed(one) || !distinct.some((other) => isNamed(other) && replaces(other.leaf, one.leaf)))
    .flatMap((one) => {
      const { path, key } = keyOf(one, keys, settings) ?? { path: null, key: undefined };
      if (key === null) {
        const text = `The private key ${path ?? ''} is encrypted or corrupt, so it was not compared with its certificate. Check it with "openssl pkey".`;
        gaps.push(gap('tls', 'unknown', text));
        return [];
      }
      const chain = `${one.chain.join('\n')}\n`;
      return [{ path: one.path, chain, key_path: path, key_matches: fits(one, key), in_data: one.inData }];
    });
  return { certificates: certificates.sort((a, b) => compareCodeUnits(a.path, b.path)), gaps };
}

const fits = ({ leaf }: Found, key: KeyObject | null | undefined): boolean =>
  key !== null && key !== undefined && attempt(() => leaf.checkPrivateKey(key)) === true;

const replaces = (newer: X509Certificate, older: X509Certificate): boolean =>
  (newer.subjectAltName ?? newer.subject) === (older.subjectAltName ?? older.subject);

/** Certbot keeps every earlier certificate. The current one is found through its link in `live`. */
function isArchived(path: string, files: readonly TextFile[]): boolean {
  const [, root, name] = /^(.*)\/archive\/([^/]+)\/\w+\d+\.pem$/u.exec(path) ?? [];
  return root !== undefined && files.some((file) => file.path.startsWith(`${root}/live/${name ?? ''}/`));
}

/** A self-signed server certificate is often marked as a CA, so a host name in it counts for more. */
function serverCertificateIn(file: TextFile): Found[] {
  const chain = file.text.match(CERTIFICATE) ?? [];
  const [first] = chain;
  const leaf =
    first === undefined || chain.length > MAX_CHAIN_LENGTH ? null : attempt(() => new X509Certificate(first));
  if (leaf === null) return [];
  const hasHost =
    /DNS:|IP Address:/u.test(leaf.subjectAltName ?? '') || /^CN=[\w*-]+(?:\.[\w-]+)+$/mu.test(leaf.subject);
  const usages: readonly string[] | undefined = leaf.keyUsage;
  const isForServers = usages === undefined || usages.includes('1.3.6.1.5.5.7.3.1');
  return isForServers && (hasHost || !leaf.ca) ? [{ ...file, leaf, chain: [...chain] }] : [];
}

/** The key that the proxy would load comes first, so that an old matching key nearby cannot hide a mismatch. */
function keyOf(found: Found, keys: readonly Key[], settings: string): Key | undefined {
  const { dir, base, name } = posix.parse(found.path);
  const siblings = keys.filter(({ path }) => posix.dirname(path) === dir);
  const called = (names: readonly string[]): Key | undefined =>
    names.flatMap((one) => siblings.filter(({ path }) => posix.basename(path) === one))[0];
  const configured = [
    ...settings.matchAll(/ssl_certificate\s+"?([^\s;"]+)"?;[^{}]{0,500}?ssl_certificate_key\s+"?([^\s;"]+)/gu),
  ]
    .filter(([, certificate = '']) => posix.basename(certificate) === base)
    .map(([, , key = '']) => posix.basename(key));
  return (
    called([...configured, base]) ??
    called([`${name}.key`]) ??
    [...siblings, ...keys].find(({ key }) => fits(found, key)) ??
    called(['privkey.pem', 'key.pem']) ??
    (siblings.length === 1 ? siblings[0] : undefined)
  );
}

function fromAcmeJson(file: TextFile): TextFile[] {
  const stored = attempt((): unknown => JSON.parse(file.text));
  const decode = (entry: unknown, field: string): string =>
    Buffer.from(textAt(entry, field) ?? '', 'base64').toString();
  return [stored, ...entriesAt(stored).map(([, resolver]) => resolver)]
    .flatMap((resolver) => listAt(resolver, 'Certificates'))
    .map((entry) => ({
      path: `${file.path}#${textAt(entry, 'domain', 'main') ?? textAt(entry, 'Domain', 'Main') ?? ''}`,
      text: ['certificate', 'Certificate', 'key', 'Key'].map((field) => decode(entry, field)).join('\n'),
      inData: file.inData,
    }));
}
