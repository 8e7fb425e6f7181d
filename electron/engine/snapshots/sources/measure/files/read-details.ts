/** Reads what is too slow to read for every file: digests, birth times and extended attributes. */
import { END_BYTES, WHOLE_BYTES } from '../../../../backups/core/content-digest.ts';
import { keyDigest } from '../../../../comparison/files/digests.ts';
import { FILE_LIMITS, type TreeEntry } from '../../../../comparison/files/measured.ts';
import { isLossy } from '../../../../comparison/files/paths.ts';
import type { ProductionHost } from '../../production-host.ts';

/** The script's time for a request grows with the square of its arguments, and a command line has a limit. */
const BATCH = 250;
const ESCAPES: Readonly<Record<string, string>> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' };

export interface WantedDetails {
  digests: readonly TreeEntry[];
  births: readonly TreeEntry[];
  attributes: readonly TreeEntry[];
}

const argumentOf = ({ path }: TreeEntry): string => (path === '' ? '.' : `./${path}`);

/** Adds the details to the entries. Those that the host cannot read stay unset. */
export async function readDetails(
  host: ProductionHost,
  folder: string,
  wanted: WantedDetails,
  key: Buffer,
): Promise<void> {
  const ask = async (verb: string, options: string[], entries: readonly TreeEntry[]): Promise<string> => {
    const names = [...new Set(entries.map(argumentOf))].filter((name) => !isLossy(name));
    const answers = [];
    while (names.length > 0) answers.push(host.ask(verb, [folder, ...options, ...names.splice(0, BATCH)]));
    return (await Promise.all(answers)).map(({ stdout }) => stdout.toString()).join('');
  };
  const [small, large, stamps, listing] = await Promise.all([
    ask(
      'file_digests',
      ['0'],
      wanted.digests.filter(({ size }) => size <= WHOLE_BYTES),
    ),
    ask(
      'file_digests',
      [String(END_BYTES)],
      wanted.digests.filter(({ size }) => size > WHOLE_BYTES),
    ),
    // The times are read after the digests, so they show which files were written to meanwhile.
    ask('file_times', [], [...wanted.digests, ...wanted.births]),
    ask('file_attributes', [], wanted.attributes),
  ]);
  const digests = new Map(
    Array.from((small + large).matchAll(/([\da-f]{64}) {2}([^\0]*)\0/gu), ([, digest, name]) => [name, digest]),
  );
  const times = parseTimes(stamps);
  const attributes = parseAttributes(listing);
  for (const entry of wanted.digests) {
    const digest = digests.get(argumentOf(entry));
    if (digest !== undefined && times.get(argumentOf(entry))?.ctime === entry.ctime)
      entry.digest = keyDigest(key, digest);
  }
  for (const entry of wanted.births) {
    const born = times.get(argumentOf(entry))?.born ?? 0;
    if (born > 0) entry.born = born;
  }
  for (const entry of wanted.attributes) entry.attributes = attributes.get(argumentOf(entry));
}

function parseTimes(output: string): Map<string, { born: number; ctime: number }> {
  const milliseconds = (seconds = ''): number => Math.round(Number(seconds) * 1000);
  return new Map(
    Array.from(output.matchAll(/([\d.?-]{1,20}) ([\d.]{1,20}) ([^\0]*)\0/gu), ([, born, ctime, name = '']) => [
      name,
      { born: milliseconds(born), ctime: milliseconds(ctime) },
    ]),
  );
}

export function parseAttributes(listing: string): Map<string, string[]> {
  const byFile = new Map<string, string[]>();
  let current: string[] = [];
  for (const line of listing.split('\n')) {
    const quoted = /^\S[^"]*"(.*?)\/?"$/u.exec(line)?.[1];
    if (quoted !== undefined) {
      current = [];
      byFile.set(unquote(quoted), current);
    }
    const name = /^ {2}x: \d+ (.{1,255})$/u.exec(line)?.[1];
    if (name !== undefined && current.length < FILE_LIMITS.list) current.push(name);
  }
  for (const names of byFile.values()) names.sort();
  return byFile;
}

function unquote(quoted: string): string {
  const bytes = quoted.replace(/\\([0-7]{3}|.)/gu, (_, code: string) =>
    code.length === 3 ? String.fromCharCode(Number.parseInt(code, 8)) : (ESCAPES[code] ?? code),
  );
  return Buffer.from(bytes, 'latin1').toString();
}
