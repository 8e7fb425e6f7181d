/**
 * Parses checksum files from sha256sum and related tools (text, binary, --tag), OpenSSL 1 and 3, FreeBSD, GnuPG,
 * certutil and PowerShell's Get-FileHash (table, list, CSV). Also accepts a bare digest, and any of these inside a
 * clearsigned message.
 */

export type ChecksumAlgorithm =
  | 'md5'
  | 'sha1'
  | 'sha224'
  | 'sha256'
  | 'sha384'
  | 'sha512'
  | 'sha512-256'
  | 'sha3-256'
  | 'sha3-512'
  | 'blake2b512'
  | 'blake2s256';

export interface WrittenChecksum {
  /** Candidate algorithms. A bare digest is ambiguous, because some algorithms have the same length. */
  algorithms: readonly ChecksumAlgorithm[];
  digest: string; // Lowercase hex.
  name: string | null; // As written, or null if the name is missing or truncated.
}

/** Keyed by the label that tools print, without dashes. Null for algorithms that Blackstart cannot compute. */
const ALGORITHMS: Readonly<Record<string, { name: ChecksumAlgorithm; bits: number } | null>> = {
  MD5: { name: 'md5', bits: 128 },
  SHA: { name: 'sha1', bits: 160 },
  SHA1: { name: 'sha1', bits: 160 },
  SHA224: { name: 'sha224', bits: 224 },
  SHA256: { name: 'sha256', bits: 256 },
  SHA384: { name: 'sha384', bits: 384 },
  SHA512: { name: 'sha512', bits: 512 },
  SHA2224: { name: 'sha224', bits: 224 },
  SHA2256: { name: 'sha256', bits: 256 },
  SHA2384: { name: 'sha384', bits: 384 },
  SHA2512: { name: 'sha512', bits: 512 },
  'SHA512/256': { name: 'sha512-256', bits: 256 },
  'SHA2512/256': { name: 'sha512-256', bits: 256 },
  SHA512256: { name: 'sha512-256', bits: 256 },
  SHA3256: { name: 'sha3-256', bits: 256 },
  SHA3512: { name: 'sha3-512', bits: 512 },
  BLAKE2B: { name: 'blake2b512', bits: 512 },
  BLAKE2B512: { name: 'blake2b512', bits: 512 },
  BLAKE2S: { name: 'blake2s256', bits: 256 },
  BLAKE2S256: { name: 'blake2s256', bits: 256 },
  BLAKE3: null,
  SM3: null,
  RIPEMD160: null,
  RMD160: null,
  WHIRLPOOL: null,
  MACTRIPLEDES: null,
  MD2: null,
  MD4: null,
  SHA3224: null,
  SHA3384: null,
};
const BY_LENGTH: Readonly<Record<number, readonly ChecksumAlgorithm[]>> = {
  32: ['md5'],
  40: ['sha1'],
  56: ['sha224'],
  64: ['sha256'],
  96: ['sha384'],
  128: ['sha512', 'blake2b512'],
};

/** Matches a contiguous digest, or a grouped one as written by GnuPG, `openssl dgst -c` and certutil on Windows 7. */
const DIGEST = '[0-9a-fA-F]{32,128}|[0-9a-fA-F]{2,8}(?:[ :]{1,2}[0-9a-fA-F]{2,8})+';
const LABEL = String.raw`[A-Za-z][A-Za-z\d/-]*`;

/** Each pattern matches a whole line. The first match wins. */
const FORMS: readonly RegExp[] = [
  // SHA256 (wiki.dump) = 10…   SHA2-256(wiki.dump)= 10:0a:…   (stdin)= 10…
  String.raw`(?<escaped>\\?)(?<label>${LABEL})? ?\((?<name>.*)\) ?= ?(?<digest>${DIGEST})`,
  // "SHA256","10…","D:\wiki.dump"
  String.raw`"(?<label>${LABEL})","(?<digest>${DIGEST})","(?<name>.*)"`,
  // SHA256          10…          D:\wiki.dump
  String.raw`(?<label>${LABEL})[ :=]+(?<digest>[\da-fA-F]{32,128})(?:\s+(?<name>.+?))?\s*`,
  // 10…  wiki.dump   10… *wiki.dump   sha256:10…  wiki.dump
  String.raw`(?<escaped>\\?)(?:(?<label>${LABEL}):)?(?<digest>[\da-fA-F]{32,128})(?: [ *]|[ \t]+)(?<name>.*\S.*)`,
  // 10…   10 0a …
  String.raw`\s*(?<digest>${DIGEST})\s*`,
  // wiki.dump: 100A051E 175FA662 …   wiki.dump 10…
  String.raw`(?<name>.+?)(?::\s*|\s+=?\s*)(?<digest>${DIGEST})\s*`,
].map((form) => new RegExp(`^${form}$`, 'u'));

/** Comments, and the header and footer lines from PowerShell and certutil. */
const FRAME = /^(?:#|;|"?Algorithm"?[\s,]+"?Hash"?[\s,]+"?Path"?\s*$|[-\s]*$|CertUtil: )/u;

export interface ParsedChecksums {
  sums: WrittenChecksum[];
  fault: { line: number; why: string } | null;
}

/** @param file name of the checksum file; an unlabelled digest in `B2SUMS` or `wiki.dump.b2` is BLAKE2b */
export function parseChecksums(text: string, file: string): ParsedChecksums {
  const sums: WrittenChecksum[] = [];
  for (const [index, line] of onOneLineEach(signedPart(text)).split('\n').entries()) {
    if (FRAME.test(line)) continue;
    const found = readLine(line, file);
    if (typeof found === 'string') return { sums, fault: { line: index + 1, why: found } };
    sums.push(found);
  }
  return { sums, fault: null };
}

/** Extracts the signed text from a GnuPG clearsigned message, preserving line numbers. */
function signedPart(text: string): string {
  const message = /^-----BEGIN PGP SIGNED MESSAGE-----\n(?:.+\n)*\n([^]*?)(?=^-----BEGIN PGP SIGNATURE-----$)/mu.exec(
    text,
  );
  if (message?.[1] === undefined) return text;
  const before = text.slice(0, message.index + message[0].length - message[1].length);
  return before.replace(/.+/gu, '') + message[1].replace(/^- /gmu, '');
}

/** Joins checksums that span several lines, preserving line numbers. */
function onOneLineEach(text: string): string {
  const joined = (line: string, from: string): string => line + '\n'.repeat(from.split('\n').length - 1);
  return text
    // PowerShell list format: "Algorithm : SHA256", "Hash      : 10…", "Path      : D:\wiki.dump". Long values wrap
    // onto indented lines.
    .replace(
      /^Algorithm *: *(\S+)\s*\nHash *: *(\S+(?:\n {8,}\S+)*)\s*\nPath *: *(.*(?:\n {8,}.*)*)/gmu,
      (all, label: string, digest: string, path: string) =>
        joined(`"${label}","${digest.replace(/\s/gu, '')}","${path.replace(/\n +/gu, '').trimEnd()}"`, all),
    )
    // certutil, in any language: "SHA256 hash of file D:\wiki.dump:", with the digest on the next line.
    .replace(/^(MD5|SHA\d+)([ -].*):\n([\da-fA-F ]{32,})$/gmu, (all, label: string, about: string, digest: string) =>
      joined(`${label} (${certutilName(about)}) = ${digest.trim()}`, all),
    )
    // GnuPG: "wiki.dump: 100A051E 175FA662", continued on indented lines.
    .replace(/^.*[\dA-F]{2}(?:\n +[\dA-F]{2,8}(?: {1,2}[\dA-F]{2,8})*)+$/gmu, (all) =>
      joined(all.replace(/\n +/gu, ' '), all),
    );
}

/**
 * Extracts the file name from "hash of file wiki.dump": a Windows path if there is one, or else the text after the
 * localised prefix.
 */
function certutilName(about: string): string {
  return (
    /(?:[a-z]:\\|\\\\|\.\\).+$/iu.exec(about)?.[0] ??
    /^ hash of (?:file )?(.+)$/u.exec(about)?.[1] ??
    /\S+$/u.exec(about)?.[0] ??
    ''
  );
}

/** Returns the checksum, or an error message if the line is invalid. */
function readLine(line: string, file: string): WrittenChecksum | string {
  for (const form of FORMS) {
    const groups = form.exec(line)?.groups;
    if (groups === undefined) continue;
    const { label, digest: written = '', name = '', escaped = '' } = groups;
    const digest = written.replace(/[\s:]/gu, '').toLowerCase();
    const algorithms = algorithmsOf(label, digest.length, file);
    if (algorithms === 'foreign')
      return `the checksum uses ${label ?? 'BLAKE3'}, which is not supported. Use SHA-256 instead`;
    if (algorithms !== undefined) return { algorithms, digest, name: nameOf(escaped === '' ? name : unescape(name)) };
  }
  return 'expected a checksum in the format: 64 hex digits, two spaces, file name';
}

/** Returns undefined if the label and digest length do not match, in which case the line has a different format. */
function algorithmsOf(
  label: string | undefined,
  digits: number,
  file: string,
): readonly ChecksumAlgorithm[] | 'foreign' | undefined {
  if (label === undefined) {
    if (/(?:^b3sum|\.b(?:lake)?3$)/iu.test(file) && digits > 0) return 'foreign';
    return digits === 128 && /(?:^b2sum|\.b(?:lake)?2$)/iu.test(file) ? ['blake2b512'] : BY_LENGTH[digits];
  }
  const known = ALGORITHMS[label.toUpperCase().replaceAll('-', '')];
  if (known === null) return 'foreign';
  return known === undefined || known.bits !== digits * 4 ? undefined : [known.name];
}

/** Returns null for stdin, and for a path that was truncated by a narrow console. */
function nameOf(written: string): string | null {
  return /^(?:|-|stdin)$|(?:\.\.\.|…)$/u.test(written) ? null : written;
}

/** sha256sum prefixes a line with a backslash if the name contains a newline or backslash. */
function unescape(name: string): string {
  return name.replace(/\\(n|r|\\)/gu, (_, mark: string) => (mark === 'n' ? '\n' : mark === 'r' ? '\r' : '\\'));
}
