/** Names the secrets of a system, so that a change can be reported and a master key proposed. */
import { posix } from 'node:path';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import { SNAPSHOT_LIMITS } from '../../../contract/snapshot.ts';
import { parseDotenv } from '../../base/files/env-file.ts';
import { parseSettings } from '../../base/files/read-settings.ts';
import { decodePercent } from '../../base/platform/attempt.ts';
import type { PrivateValues } from '../store/source.ts';
import type { TextFile } from './certificates.ts';
import { isSecretVariable } from '../../../contract/secret-names.ts';

export interface SecretSources {
  /** The variables of each workload. */
  environments: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** Variables that are defined for the whole system, such as those in a project's `.env`. */
  envFiles: readonly { path: string; variables: Iterable<readonly [string, string]> }[];
  /** Files that each hold one secret. */
  secretFiles: readonly (Pick<TextFile, 'path' | 'text'> & { name: string })[];
  /** Any other files. Only those with a known format are searched. */
  files: readonly Pick<TextFile, 'path' | 'text'>[];
}

const SETTINGS_FILE = /\.(?:ini|toml|properties|env)$|^(?:homeserver|config|secrets|settings)\.ya?ml$|^\.env\./u;
const PHP_FILE = /^(?:wp-config|config|LocalSettings|settings)\.php$/u;
/** The official WordPress image writes its generated keys as the defaults of `getenv_docker`. */
const PHP_SETTING =
  /(?:define\(\s*['"](\w+)['"]\s*,(?:\s*getenv_docker\('\w+(?:KEY|SALT)',)?|['"](\w+)['"]\s*=>|\$(\w+)\s*=)\s*(?:'((?:[^'\\]|\\.)*)'|"([^"$\\]*)")\s*[),;]/gu;
const MAX_FILE_LENGTH = 1024 ** 2;
const MAX_LINE_LENGTH = 1000;

/** A variable keeps its name unless workloads disagree on it. A setting in a file is named FILE/KEY. */
export function findSecrets({ environments, envFiles, secretFiles, files }: SecretSources): PrivateValues['secrets'] {
  const secrets = new Map<string, { value: string; found_in: string }>();
  const add = (name: string, value: string, where: string): void => {
    if (!secrets.has(name)) secrets.set(name, { value, found_in: where });
  };
  const defined = envFiles.flatMap(({ path, variables }) =>
    secretsAmong(variables).map((secret) => ({ ...secret, path })),
  );
  const used = Object.entries(environments).flatMap(([workload, variables]) =>
    secretsAmong(Object.entries(variables)).map((secret) => ({ ...secret, workload })),
  );
  const byName = Map.groupBy(used, ({ name }) => name);
  for (const [name, all] of byName)
    for (const { value, workload } of all) {
      const file = defined.find((one) => one.name === name && one.value === value);
      const isShared = all.every((other) => other.value === value);
      add(isShared ? name : `${workload}/${name}`, value, file?.path ?? `environment of ${workload}`);
    }
  for (const { name, value, path } of defined.toReversed()) if (!byName.has(name)) add(name, value, path);
  for (const { name, path, text } of secretFiles)
    add(secrets.has(name) ? `secrets/${name}` : name, text.replace(/\r?\n$/u, ''), path);
  const known = new Set([...envFiles, ...secretFiles].map(({ path }) => path));
  for (const { path, text } of files.filter((file) => !known.has(file.path) && file.text.length < MAX_FILE_LENGTH))
    for (const { name, value } of secretsAmong(settingsIn(posix.basename(path), text))) {
      const short = `${posix.basename(path)}/${name}`;
      add(secrets.has(short) ? `${path}/${name}` : short, value, path);
    }
  return Object.fromEntries([...secrets].slice(0, SNAPSHOT_LIMITS.secrets).sort(([a], [b]) => compareCodeUnits(a, b)));
}

/** Of a URL, only the password is the secret. */
export function secretsAmong(variables: Iterable<readonly [string, string]>): { name: string; value: string }[] {
  return [...variables].flatMap(([name, value]) => {
    if (/^(?:|true|false|yes|no|on|off|null)$/iu.test(value) || name.length > 200) return [];
    if (!isSecretVariable(name, value.slice(0, MAX_LINE_LENGTH))) return [];
    const password = /^[\w+:-]{1,40}:\/\/[^\s/:]*:(\S+)@/u.exec(value)?.[1];
    return [{ name, value: password === undefined ? value : decodePercent(password) }];
  });
}

function settingsIn(name: string, text: string): Iterable<readonly [string, string]> {
  const lines = text.split('\n').filter((line) => line.length < MAX_LINE_LENGTH && !/^\s*(?:\/\/|\*)/u.test(line));
  if (PHP_FILE.test(name))
    return [...lines.join('\n').matchAll(PHP_SETTING)].map(([, constant, key, variable, single, double]) => [
      constant ?? key ?? variable ?? '',
      single?.replace(/\\(['\\])/gu, '$1') ?? double ?? '',
    ]);
  if (/^(?:master|secret|encryption)[._-]key$/u.test(name)) return [['KEY', text.trim()]];
  if (name.endsWith('.env')) return parseDotenv(text);
  return SETTINGS_FILE.test(name) ? parseSettings(lines.join('\n')) : [];
}
