/**
 * What stands in a file of checksums: sha256sum and its siblings (text, binary, --tag), OpenSSL 1 and 3, FreeBSD, GnuPG, certutil, PowerShell's
 * Get-FileHash (table, list, CSV), a digest alone, and any of them inside a signed message.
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
  /** Those that it may be: a digest alone does not say, and some have the same length. */
  algorithms: readonly ChecksumAlgorithm[];
  digest: string; // hex, lower case
  name: string | null; // as written; null where the line names no file, or only the beginning of its path
}

/** By what programs call them, without dashes; null for those that Blackstart cannot compute. */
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

/** In one piece, or in groups as GnuPG, `openssl dgst -c` and the certutil of Windows 7 write it. */
const DIGEST = '[0-9a-fA-F]{32,128}|[0-9a-fA-F]{2,8}(?:[ :]{1,2}[0-9a-fA-F]{2,8})+';
const LABEL = String.raw`[A-Za-z][A-Za-z\d/-]*`;

/** Each takes a whole line; the first that fits decides. */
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

/** Notes, and what PowerShell and certutil write around the checksums. */
const FRAME = /^(?:#|;|"?Algorithm"?[\s,]+"?Hash"?[\s,]+"?Path"?\s*$|[-\s]*$|CertUtil: )/u;

export interface ParsedChecksums {
  sums: WrittenChecksum[];
  fault: { line: number; why: string } | null;
}

/** @param file its name: a digest without a label in `B2SUMS` or `wiki.dump.b2` is BLAKE2b */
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

/** Of a message that GnuPG signed in the clear, what was signed. Line numbers stay as they are. */
function signedPart(text: string): string {
  const message = /^-----BEGIN PGP SIGNED MESSAGE-----\n(?:.+\n)*\n([^]*?)(?=^-----BEGIN PGP SIGNATURE-----$)/mu.exec(
    text,
  );
  if (message?.[1] === undefined) return text;
  const before = text.slice(0, message.index + message[0].length - message[1].length);
  return before.replace(/.+/gu, '') + message[1].replace(/^- /gmu, '');
}

/** Some programs spread a checksum over several lines. Line numbers stay as they are. */
function onOneLineEach(text: string): string {
  const joined = (line: string, from: string): string => line + '\n'.repeat(from.split('\n').length - 1);
  return (
    text
      // PowerShell's list: "Algorithm : SHA256", "Hash      : 10…", "Path      : D:\wiki.dump"; what is too long goes on below, indented
      .replace(
        /^Algorithm *: *(\S+)\s*\nHash *: *(\S+(?:\n {8,}\S+)*)\s*\nPath *: *(.*(?:\n {8,}.*)*)/gmu,
        (all, label: string, digest: string, path: string) =>
          joined(`"${label}","${digest.replace(/\s/gu, '')}","${path.replace(/\n +/gu, '').trimEnd()}"`, all),
      )
      // certutil, in any language: "SHA256 hash of file D:\wiki.dump:", and the digest below
      .replace(/^(MD5|SHA\d+)([ -].*):\n([\da-fA-F ]{32,})$/gmu, (all, label: string, about: string, digest: string) =>
        joined(`${label} (${certutilName(about)}) = ${digest.trim()}`, all),
      )
      // GnuPG: "wiki.dump: 100A051E 175FA662", and the rest below, indented
      .replace(/^.*[\dA-F]{2}(?:\n +[\dA-F]{2,8}(?: {1,2}[\dA-F]{2,8})*)+$/gmu, (all) =>
        joined(all.replace(/\n +/gu, ' '), all),
      )
  );
}

/** "hash of file wiki.dump": a path from where it begins, else what stands after the words of the language. */
function certutilName(about: string): string {
  return (
    /(?:[a-z]:\\|\\\\|\.\\).+$/iu.exec(about)?.[0] ??
    /^ hash of (?:file )?(.+)$/u.exec(about)?.[1] ??
    /\S+$/u.exec(about)?.[0] ??
    ''
  );
}

/** A text says why the line is no checksum that can be used. */
function readLine(line: string, file: string): WrittenChecksum | string {
  for (const form of FORMS) {
    const groups = form.exec(line)?.groups;
    if (groups === undefined) continue;
    const { label, digest: written = '', name = '', escaped = '' } = groups;
    const digest = written.replace(/[\s:]/gu, '').toLowerCase();
    const algorithms = algorithmsOf(label, digest.length, file);
    if (algorithms === 'foreign')
      return `its checksum was made with ${label ?? 'BLAKE3'}, which Blackstart cannot compute. Record its SHA-256 instead`;
    if (algorithms !== undefined) return { algorithms, digest, name: nameOf(escaped === '' ? name : unescape(name)) };
  }
  return 'it is not a checksum. Write it as: 64 hex digits, two spaces, file name';
}

/** Undefined when label and length do not fit together, so that the line means something else. */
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

/** Standard input has no name; a console that was too narrow leaves a path without its end. */
function nameOf(written: string): string | null {
  return /^(?:|-|stdin)$|(?:\.\.\.|…)$/u.test(written) ? null : written;
}

/** sha256sum marks a line with a leading backslash when the name holds a line end or a backslash. */
function unescape(name: string): string {
  return name.replace(/\\(n|r|\\)/gu, (_, mark: string) => (mark === 'n' ? '\n' : mark === 'r' ? '\r' : '\\'));
}
