/** Gathers the texts in which certificates and secrets are looked for. */
import { posix } from 'node:path';
import type { SnapshotGap } from '../../../contract/snapshot.ts';
import type { TextFile } from './certificates.ts';
import type { ConfigFiles } from './config-files.ts';
import { unreadableGap } from './gaps.ts';
import type { HostFiles } from './host-files.ts';

const MAX_TEXT_LENGTH = 4 * 1024 ** 2;
const CERTIFICATE_FILE = /\.(?:crt|key|pem|json)$/u;
/** The directives of nginx, Apache, HAProxy and Caddy that name a certificate or key. */
const TLS_DIRECTIVE =
  /^[ \t]*(?:ssl_certificate(?:_key)?|ssl_dhparam|SSLCertificate(?:Key|Chain)?File|tls|bind[^\n]{1,200} crt|[Ii]nclude(?= +\/etc\/letsencrypt\/))[ \t]+([^\n;#]+)/gmu;

/** Returns the collected files as text. A link counts as a file with the content of its target. */
export function textsOf(config: ConfigFiles): TextFile[] {
  return config.all().flatMap(({ path, kind }) => {
    const content = kind === 'folder' ? undefined : config.get(path)?.content;
    const isText = content !== undefined && content.length <= MAX_TEXT_LENGTH && !content.includes(0);
    return isText ? [{ path, text: Buffer.from(content).toString(), inData: null }] : [];
  });
}

/** Collects the paths in `snapshot.include`, and the certificates and keys that a proxy's configuration there names. */
export async function addIncluded(config: ConfigFiles, include: readonly string[]): Promise<void> {
  const paths = include.map((path) => posix.resolve('/', path));
  await Promise.all(paths.map((path) => config.add(path, { followsLinks: true })));
  const named = textsOf(config)
    .filter(({ path }) => paths.some((one) => `${path}/`.startsWith(`${one}/`)) && !path.includes('snakeoil'))
    .flatMap(({ text }) => [...text.matchAll(TLS_DIRECTIVE)])
    .flatMap(([, words = '']) => words.replaceAll('"', '').split(/\s+/u))
    .filter((word) => /^\/[^$*{]+$/u.test(word));
  // A site that is not enabled may name files that do not exist.
  await Promise.all([...new Set(named)].map((path) => config.add(posix.resolve(path), { isOptional: true })));
}

/**
 * Reads the well-known files in a data folder. They are not stored, because they are restored from its backup.
 * @param hasCertificates False for a folder that may hold certificates of other people, such as uploads.
 */
export async function searchData(
  host: HostFiles,
  { id, path, hasCertificates }: { id: string; path: string; hasCertificates: boolean },
): Promise<{ texts: TextFile[]; gaps: SnapshotGap[] }> {
  const found = await host.search(path);
  if ('fault' in found)
    return {
      texts: [],
      gaps: hasCertificates && found.fault !== 'missing' ? [unreadableGap(path, found, 'tls', 'unknown')] : [],
    };
  const wanted = found.filter((file) => hasCertificates || !CERTIFICATE_FILE.test(file));
  const contents = await Promise.all(wanted.map((file) => host.read(file)));
  const texts: TextFile[] = [];
  const gaps: SnapshotGap[] = [];
  for (const [index, content] of contents.entries()) {
    const file = wanted[index] ?? '';
    if (!('fault' in content))
      texts.push({ path: file, text: content.toString('utf8', 0, MAX_TEXT_LENGTH), inData: id });
    else if (CERTIFICATE_FILE.test(file)) gaps.push(unreadableGap(file, content, 'tls', 'unknown'));
  }
  return { texts, gaps };
}
