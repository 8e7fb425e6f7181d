/** Parses an object store key pair from a settings file, JSON, an AWS console CSV export or `ID:SECRET`. */
import { parseSettings } from '../../../base/files/read-settings.ts';

export interface KeyPair {
  accessKeyId: string;
  secretAccessKey: string;
  sessionToken?: string;
}

const ID = /access_?key(?:_?id)?$/u;
const SECRET = /secret(?:_?access)?_?key$/u;
const TOKEN = /(?:session|security)_?token$/u;

/** Returns null if the text has no complete pair. Comments are ignored, because they may contain a rotated key. */
export function findKeyPair(text: string): KeyPair | null {
  const values = namedValues(text);
  const valueOf = (name: RegExp, not?: RegExp): string | undefined =>
    values.findLast(([key, value]) => value !== '' && name.test(key) && not?.test(key) !== true)?.[1];
  const accessKeyId = valueOf(ID, SECRET);
  const secretAccessKey = valueOf(SECRET);
  const sessionToken = valueOf(TOKEN);
  if (accessKeyId !== undefined && secretAccessKey !== undefined)
    return { accessKeyId, secretAccessKey, ...(sessionToken === undefined ? {} : { sessionToken }) };
  const bare = text.split('\n').filter((line) => line.trim() !== '' && !/^\s*[#;]/u.test(line));
  const [, id, secret] = bare.length === 1 ? (/^\s*([^\s:=]+):(\S+)\s*$/u.exec(bare[0] ?? '') ?? []) : [];
  return id === undefined || secret === undefined ? null : { accessKeyId: id, secretAccessKey: secret };
}

/** Normalises names to lower case, with "_" between words. */
function namedValues(text: string): [name: string, value: string][] {
  const found = /^\s*[{[]/u.test(text) ? jsonValues(text) : (tableValues(text) ?? [...parseSettings(text)]);
  return found.map(([name, value]) => [
    name
      .trim()
      .replace(/[\s.-]+/gu, '_')
      .toLowerCase(),
    value,
  ]);
}

/** Collects strings at any depth, because the AWS and MinIO tools nest the pair in their own objects. */
function jsonValues(text: string): [string, string][] {
  const found: [string, string][] = [];
  try {
    JSON.parse(text, (name, value: unknown) => {
      if (typeof value === 'string') found.push([name, value]);
      return value;
    });
  } catch {
    // Truncated JSON can still contain usable pairs.
    for (const [, name = '', value = ''] of text.matchAll(/"([^"]+)"\s*:\s*"([^"]*)"/gu)) found.push([name, value]);
  }
  return found;
}

/** Parses a CSV with the columns `Access key ID` and `Secret access key`. A spreadsheet may have added rows around them. */
function tableValues(text: string): [string, string][] | null {
  const rows = text.split('\n').map(splitCells);
  const filled = rows.filter((cells) => cells.some((cell) => cell !== ''));
  const head = filled.findIndex((cells) => cells.length > 1 && cells.some((name) => /^access\skey\sid$/iu.test(name)));
  return filled[head]?.map((name, index) => [name, filled[head + 1]?.[index] ?? '']) ?? null;
}

/** No key contains a separator, but the quoted name or password beside it can. */
const splitCells = (line: string): string[] =>
  line
    .replace(/"([^"]*)"/gu, (_, quoted: string) => quoted.replace(/[,;\t]/gu, ' '))
    .split(/[,;\t]/u)
    .map((cell) => cell.trim());
