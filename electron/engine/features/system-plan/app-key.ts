/** Reads an application key from a key file or from a variable in a `.env` file. */
import { existsSync } from 'node:fs';
import { EngineError } from '../../../contract/errors.ts';
import { SIZE_LIMITS } from '../../../contract/limits.ts';
import { parseSecretsFile } from '../../base/files/env-file.ts';
import { readNamedFile } from '../../base/files/read-text-file.ts';
import { normalizeSecret } from '../../base/files/typed-secret.ts';

export interface AppKeySource {
  file: string;
  variable?: string | undefined;
}

export interface AppKey {
  source: AppKeySource;
  key: Uint8Array;
}

/** Each attempt spawns several processes. */
const MAX_VARIABLES = 12;
const SHORTEST_KEY = 8;
const LIKELY_NAMES = [/CRYPT|FERNET|(?:APP|MASTER|SECRET)_?KEY/iu, /KEY|SECRET/iu, /./u];

/**
 * Returns candidate keys, most likely first. The caller must wipe them.
 * @param written `FILE` or `FILE#VARIABLE`.
 * @throws EngineError `not-found`
 */
export function readAppKeys(written: string): AppKey[] {
  const [, before, variable] = (existsSync(written) ? null : /^(.+)#([A-Za-z_]\w*)$/su.exec(written)) ?? [];
  const file = before ?? written;
  const bytes = readNamedFile(file, SIZE_LIMITS.secret);
  // A key such as base64:… on its own is not an assignment, and a secret's source can only name an identifier.
  const isBareKey = variable === undefined && /^\w+:\S+\s*$/u.test(bytes.toString('latin1'));
  const assigned = isBareKey ? [] : [...parseSecretsFile(bytes)].filter(([name]) => /^[A-Za-z_]\w*$/u.test(name));
  const variables = assigned.map(([name, value]) => ({
    source: { file, variable: name },
    key: Buffer.from(value),
  }));
  if (variable === undefined) {
    const rank = ({ source }: AppKey): number => LIKELY_NAMES.findIndex((name) => name.test(source.variable ?? ''));
    const likely = variables.filter(({ key }) => key.length >= SHORTEST_KEY).sort((a, b) => rank(a) - rank(b));
    return [...likely.slice(0, MAX_VARIABLES), { source: { file }, key: normalizeSecret(bytes) }];
  }
  bytes.fill(0);
  const named = variables.filter(({ source, key }) => source.variable === variable && key.length > 0);
  if (named.length > 0) return named;
  throw new EngineError('not-found', `Variable ${variable} is not set in ${file}.`, {
    hint: 'Check the variable name after the #. Lines that start with # are comments.',
  });
}
