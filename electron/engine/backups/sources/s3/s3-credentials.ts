/**
 * Resolves object store credentials. If a check sets `credentials`, only that source is used: a runbook secret (which
 * has its own sources), `keychain:SERVICE/ACCOUNT`, an AWS credentials file or an AWS profile.
 *
 * Otherwise, the order is the environment, the stored `blackstart-s3/BUCKET`, the imported kit, the stored
 * `blackstart-s3/default`, and then the profile, which can specify a login, a helper program or a role. The values are
 * only passed to the S3 client. The kit also stands in for a named source that this laptop does not have.
 */
import { join } from 'node:path';
import { SIZE_LIMITS } from '../../../../contract/limits.ts';
import { shellText, quoteValue } from '../../../../contract/quoting.ts';
import { decodeText } from '../../../base/files/decode-text.ts';
import { isFile } from '../../../base/files/file-access.ts';
import { readNamedFile } from '../../../base/files/read-text-file.ts';
import { awsKeyOrigin, awsLoginAdvice, parseIniSection } from '../../core/aws-profile.ts';
import type { BackupContext } from '../../core/context.ts';
import { findKeyPair, type KeyPair } from './key-pair.ts';
import type { S3Login } from './s3-login.ts';
import { parseKeychainEntry, prefersKit } from './stored-credentials.ts';
import { InconclusiveError } from '../../core/outcome.ts';
import { KIT_ENTRY, readFromKit } from '../../core/credential-lookup.ts';

export interface S3Access {
  /** If null, requests are unsigned unless `login` provides the keys. */
  credentials: KeyPair | null;
  login?: S3Login;
  /** The credential source for the audit log, such as "profile backup". */
  source: string;
  region: string | null;
  endpoint: string | null;
  /** Set if the profile specifies path-style or virtual-hosted-style addressing. */
  addressing?: 'path' | 'virtual';
}

/** A single quote inside single quotes, for a shell. */
const QUOTE = quoteValue("'", 'sh');

type Env = Readonly<Record<string, string | undefined>>;
type AsksStore = Pick<BackupContext, 'env' | 'credentialsEnv' | 'stored' | 'secrets' | 'resolve'>;

/**
 * @param named The check's `credentials`: `env` (default), `none`, a secret name, `keychain:SERVICE/ACCOUNT`, a file
 * path or a profile.
 * @throws InconclusiveError `credentials-missing` if none are found, or `unsupported` for an unknown scheme.
 */
export function findS3Access(named: string | undefined, context: AsksStore): S3Access {
  try {
    return findOwnAccess(named, context);
  } catch (thrown) {
    const hasKitEntry = context.stored?.some(({ entry }) => entry === KIT_ENTRY) === true;
    if (!hasKitEntry || !(thrown instanceof InconclusiveError)) throw thrown;
    return fromStored(context, context.credentialsEnv ?? context.env);
  }
}

function findOwnAccess(named: string | undefined, context: AsksStore): S3Access {
  const env: Env = context.credentialsEnv ?? context.env;
  if (named === undefined || named === 'env') return fromEnvironment(env, context);
  if (named === 'none') return withKeys(null, 'none', env);
  if (parseKeychainEntry(named) !== null) return fromStored(context, env);
  if (/^(?:vault|age):/u.test(named)) {
    throw new InconclusiveError(
      'unsupported',
      `Credentials of the form "${named.split(':')[0] ?? ''}:…" are not supported. Use keychain:SERVICE/ACCOUNT to read from this laptop's credential store, or specify a runbook secret.`,
    );
  }
  const name = named.replace(/^secret:/u, '');
  const secret = context.secrets.get(name);
  if (secret !== null)
    return withKeys(pairIn(textOfSecret(secret.bytes()), `The secret ${name}`), `secret ${name}`, env);
  if (name !== named)
    throw noCredentials(`The secret ${name} is not available, so the object store cannot be accessed.`);
  if (/[/\\]/u.test(named) || isFile(context.resolve(named))) return fromFile(context.resolve(named), env);
  return fromProfile(named, env);
}

/** Throws InconclusiveError `credentials-missing` with the reason from the keyring or the credential file. */
function fromStored(context: AsksStore, env: Env): S3Access {
  const { stored = [], secrets } = context;
  const carried = readFromKit(context);
  if (carried !== null) {
    const access = parseKitAccess(carried);
    return { ...access, endpoint: access.endpoint ?? ofEnvironment(env).endpoint };
  }
  for (const answer of stored) {
    const secret = 'handle' in answer ? secrets.get(answer.handle) : null;
    if (secret !== null)
      return withKeys(pairIn(textOfSecret(secret.bytes()), `The entry ${answer.entry}`), secret.source, env);
  }
  const kitFirst = stored.toSorted((a, b) => Number(b.entry === KIT_ENTRY) - Number(a.entry === KIT_ENTRY));
  const [why] = kitFirst.flatMap((answer) => ('why' in answer ? `${answer.entry}: ${answer.why}` : []));
  throw noCredentials(`The object store credentials are not available. ${why ?? 'No credential store is accessible'}.`);
}

/** Returns the shell assignments that a kit carries. */
export function formatKitAccess(keys: KeyPair, { region, endpoint, addressing }: S3Access): string {
  const variables = {
    AWS_ACCESS_KEY_ID: keys.accessKeyId,
    AWS_SECRET_ACCESS_KEY: keys.secretAccessKey,
    AWS_REGION: region,
    AWS_ENDPOINT_URL: endpoint,
    S3_ADDRESSING_STYLE: addressing,
  };
  return Object.entries(variables)
    .flatMap(([name, value]) => (value == null ? [] : `${name}=${shellText(value)}\n`))
    .join('');
}

export function parseKitAccess(text: string): S3Access {
  const values = new Map(
    [...text.matchAll(/^(\w+)='(.*)'$/gmu)].map(([, name = '', value = '']) => [
      name.toLowerCase(),
      value.replaceAll(QUOTE, "'"),
    ]),
  );
  const credentials = pairOf((name) => values.get(name));
  if (credentials === null) throw noCredentials('The recovery kit does not contain a complete key pair.');
  const addressing = values.get('s3_addressing_style');
  return {
    credentials,
    source: KIT_ENTRY,
    region: values.get('aws_region') ?? null,
    endpoint: values.get('aws_endpoint_url') ?? null,
    ...(addressing === 'path' || addressing === 'virtual' ? { addressing } : {}),
  };
}

function fromEnvironment(env: Env, context: AsksStore): S3Access {
  const pair = pairOf((name) => env[name.toUpperCase()]);
  if (pair !== null) return withKeys(pair, 'environment', env);
  const { stored = [] } = context;
  if (stored.some((answer) => 'handle' in answer && (answer.entry !== KIT_ENTRY || prefersKit(env))))
    return fromStored(context, env);
  const profile = env['AWS_PROFILE'] ?? 'default';
  const tokenFile = env['AWS_WEB_IDENTITY_TOKEN_FILE'];
  const roleArn = env['AWS_ROLE_ARN'];
  if (env['AWS_PROFILE'] === undefined && isSet(tokenFile) && isSet(roleArn)) {
    const login: S3Login = {
      by: 'token',
      webIdentityTokenFile: tokenFile,
      roleArn,
      roleSessionName: env['AWS_ROLE_SESSION_NAME'],
      whose: 'AWS_WEB_IDENTITY_TOKEN_FILE',
      advice: `Renew the token in ${tokenFile}`,
    };
    return { ...withKeys(null, 'web identity', env), login };
  }
  if (profileValues(profile, env) !== null) return fromProfile(profile, env);
  if (isSet(env['AWS_CONTAINER_CREDENTIALS_FULL_URI']) || isSet(env['AWS_CONTAINER_CREDENTIALS_RELATIVE_URI'])) {
    const advice = 'Restart the program that set AWS_CONTAINER_CREDENTIALS_FULL_URI';
    return { ...withKeys(null, 'container', env), login: { by: 'container', env, whose: 'The container', advice } };
  }
  const [closed] = stored.flatMap((answer) => ('why' in answer && !answer.absent ? answer.why : []));
  throw noCredentials(
    `No credentials were found for the object store${closed === undefined ? '' : ` (${closed})`}. To store them on this laptop, run: blackstart credentials set blackstart-s3/default. Alternatively, set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or set \`credentials\` in the check to a secret, file or profile.`,
  );
}

/** Reads `[default]`, the profile in AWS_PROFILE, or a key pair outside any section. */
function fromFile(path: string, env: Env): S3Access {
  const text = readText(path);
  if (text === null)
    throw noCredentials(`The credentials file ${path} cannot be read, so the object store cannot be accessed.`);
  const section = parseIniSection(text, env['AWS_PROFILE'] ?? 'default') ?? parseIniSection(text, 'default');
  const profile =
    parseIniSection(text, env['AWS_PROFILE'] ?? 'default') === null ? 'default' : (env['AWS_PROFILE'] ?? 'default');
  const keys =
    section === null
      ? { credentials: pairIn(text, path) }
      : keysOf(section, path, { profile, filepath: path, configFilepath: path });
  return { ...ofEnvironment(env), ...keys, source: `file ${path}`, ...ofSection(section, env) };
}

function fromProfile(profile: string, env: Env): S3Access {
  const values = profileValues(profile, env);
  if (values === null)
    throw noCredentials(
      `No secret or AWS profile named "${profile}" was found, so the object store cannot be accessed.`,
    );
  const [configFilepath, filepath] = profileFiles(env);
  return {
    ...keysOf(values, `The profile ${profile}`, { profile, filepath, configFilepath }),
    source: `profile ${profile}`,
    ...ofSection(values, env),
  };
}

/**
 * Merges the AWS credentials file (keys) and config file (region and endpoint). Returns null if neither defines the
 * profile.
 */
function profileValues(profile: string, env: Env): Map<string, string> | null {
  const found = profileFiles(env).flatMap((file) => parseIniSection(readText(file) ?? '', profile) ?? []);
  if (found.length === 0) return null;
  const values = new Map(found.flatMap((section) => [...section]));
  const services = values.get('services');
  const own =
    services === undefined
      ? undefined
      : profileFiles(env)
          .map((file) => parseIniSection(readText(file) ?? '', `services ${services}`)?.get('s3.endpoint_url'))
          .find(isSet);
  return own === undefined ? values : values.set('s3.endpoint_url', own);
}

export function profileFiles(env: Env): [config: string, credentials: string] {
  const home = env['HOME'] ?? env['USERPROFILE'] ?? '/';
  return [
    env['AWS_CONFIG_FILE'] ?? join(home, '.aws', 'config'),
    env['AWS_SHARED_CREDENTIALS_FILE'] ?? join(home, '.aws', 'credentials'),
  ];
}

/** Returns the profile's static key pair, or the login that provides one. */
function keysOf(
  values: ReadonlyMap<string, string>,
  whose: string,
  place: { profile: string; filepath: string; configFilepath: string },
): Pick<S3Access, 'credentials' | 'login'> {
  const origin = awsKeyOrigin(values);
  const advice = awsLoginAdvice(origin, place.profile, values);
  if (origin !== 'pair' && origin !== 'none')
    return { credentials: null, login: { by: 'profile', ...place, whose, advice } };
  const credentials = pairOf((name) => values.get(name));
  if (credentials !== null) return { credentials };
  throw noCredentials(`${whose} does not contain a complete key pair (aws_access_key_id, aws_secret_access_key).`);
}

function pairOf(valueOf: (name: string) => string | undefined): KeyPair | null {
  const [id, secret, token] = ['aws_access_key_id', 'aws_secret_access_key', 'aws_session_token'].map(valueOf);
  if (!isSet(id) || !isSet(secret)) return null;
  return { accessKeyId: id, secretAccessKey: secret, ...(isSet(token) ? { sessionToken: token } : {}) };
}

function withKeys(credentials: KeyPair | null, source: string, env: Env): S3Access {
  return { credentials, source, ...ofEnvironment(env) };
}

/** A binary secret cannot contain a key pair. */
function textOfSecret(bytes: Uint8Array): string {
  const decoded = decodeText(bytes);
  return decoded.ok ? decoded.text : '';
}

function pairIn(text: string, whose: string): KeyPair {
  const pair = findKeyPair(text);
  if (pair === null)
    throw noCredentials(
      `${whose} does not contain a key pair. Provide aws_access_key_id and aws_secret_access_key, or ID:SECRET.`,
    );
  return pair;
}

function ofEnvironment(env: Env): Pick<S3Access, 'region' | 'endpoint'> {
  return {
    region: env['AWS_REGION'] ?? env['AWS_DEFAULT_REGION'] ?? null,
    endpoint: env['AWS_ENDPOINT_URL_S3'] ?? env['AWS_ENDPOINT_URL'] ?? null,
  };
}

function ofSection(
  section: ReadonlyMap<string, string> | null,
  env: Env,
): Pick<S3Access, 'region' | 'endpoint' | 'addressing'> {
  const { region, endpoint } = ofEnvironment(env);
  const addressing = section?.get('s3.addressing_style');
  return {
    region: region ?? section?.get('region') ?? null,
    endpoint: endpoint ?? section?.get('s3.endpoint_url') ?? section?.get('endpoint_url') ?? null,
    ...(addressing === 'path' || addressing === 'virtual' ? { addressing } : {}),
  };
}

/** Keys are ASCII, so a comment in a legacy encoding is harmless. */
function readText(path: string): string | null {
  try {
    const bytes = readNamedFile(path, SIZE_LIMITS.text);
    const decoded = decodeText(bytes);
    return decoded.ok ? decoded.text : bytes.toString('latin1');
  } catch {
    return null;
  }
}

function isSet(value: string | undefined): value is string {
  return value !== undefined && value !== '';
}

const noCredentials = (message: string): InconclusiveError => new InconclusiveError('credentials-missing', message);
