/** Finds the certificates that a server presents. It also has placeholders, and those of other servers. */
import type { DataItem } from '../../../../contract/snapshot.ts';
import { findCertificates, type TextFile } from '../../../snapshots/sources/certificates.ts';
import { type HostFiles, isInside } from '../../../snapshots/sources/host-files.ts';
import { pathsIn } from '../../systemd/read/references.ts';

type Found = ReturnType<typeof findCertificates>;
type Ports = readonly { port: number }[];

/** Each of these starts with a handshake. */
const IMPLICIT_TLS_PORTS = [443, 465, 636, 993, 995, 5671, 8443, 8883];
const PEM_FILE = /\.(?:cer|crt|key|pem)$/u;
/** Services keep their own certificates here without a setting, as Samba does in /var/lib/samba/private/tls. */
const SERVICE_FOLDER = /^\/(?:opt|usr\/local|var\/lib)\/(?:.+\/)?(?:certs?|certificates|pki|ssl|tls)\//u;
const OF_LIBRARY = /\/(?:[a-z]+-packages|examples?|node_modules|tests?|vendor)\//u;
const MAX_PEM_BYTES = 64 * 1024;

export const isServicePemFile = ({ path, size }: { path: string; size: number }): boolean =>
  size <= MAX_PEM_BYTES && PEM_FILE.test(path) && SERVICE_FOLDER.test(path) && !OF_LIBRARY.test(path);

const speaksTls = (ports: Ports): boolean => ports.some(({ port }) => IMPLICIT_TLS_PORTS.includes(port));

function findWithKeys(texts: readonly TextFile[]): Found {
  const { certificates, gaps } = findCertificates(texts);
  return { certificates: certificates.filter(({ key_path: key }) => key !== null), gaps };
}

/**
 * A package may link to Debian's placeholder. That only counts if the server speaks TLS and has nothing better.
 * @param readElsewhere Returns the files outside the settings. They also have the certificates of clients and of CAs.
 */
export async function findOwnCertificates(
  texts: readonly TextFile[],
  ports: Ports,
  readElsewhere: () => Promise<TextFile[]>,
): Promise<Found> {
  const placeholders = texts.filter(({ path }) => path.includes('snakeoil'));
  const own = findWithKeys(texts.filter(({ text }) => !placeholders.some((one) => one.text === text)));
  if (own.certificates.length > 0 || !speaksTls(ports)) return own;
  const elsewhere = findCertificates(await readElsewhere()).certificates.filter(({ key_matches }) => key_matches);
  if (elsewhere.length > 0) return { ...own, certificates: elsewhere };
  return findWithKeys(texts.filter((one) => !placeholders.includes(one)));
}

/** Reads the certificates and keys that a setting names, or that a service keeps among its state. */
export async function readPemFiles(
  files: HostFiles,
  settings: readonly TextFile[],
  { pemFiles, data }: { pemFiles: readonly string[]; data: readonly DataItem[] },
): Promise<TextFile[]> {
  const named = settings
    .flatMap(({ text }) => pathsIn(text.replace(/^[ \t]*#.*$/gmu, '')))
    .filter((path) => PEM_FILE.test(path) && !/^\/(?:etc|usr\/share)\//u.test(path));
  const read = async (path: string): Promise<TextFile[]> => {
    const content = await files.read(path);
    const holder = data.find((item) => item.path !== null && isInside(path, item.path));
    return 'fault' in content ? [] : [{ path, text: content.toString(), inData: holder?.id ?? null }];
  };
  const found = await Promise.all([...new Set([...named, ...pemFiles])].map(read));
  return found.flat();
}
