/** Checks an AWS profile: its keys, or the state of the login that provides them. */
import { createHash } from 'node:crypto';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { SIZE_LIMITS } from '../../../../contract/limits.ts';
import type { Evidence, ProbeResult } from '../../../../contract/readiness.ts';
import { decodeText } from '../../../base/files/decode-text.ts';
import { readNamedFile } from '../../../base/files/read-text-file.ts';
import { parseJson, attempt } from '../../../base/platform/attempt.ts';
import {
  awsKeyOrigin,
  awsLoginAdvice,
  credentialProcessName,
  parseIniSection,
} from '../../../backup/core/aws-profile.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import { judgeExpiry, tokenExpiry, type CredentialCheck } from './judge-expiry.ts';
import { fail, warn, unknown, pass } from '../../../backup/core/outcome.ts';

/** The token cache of `aws sso login`. A renewable session has a refresh token. */
const Login = z.looseObject({
  expiresAt: z.string(),
  refreshToken: z.string().optional(),
  registrationExpiresAt: z.string().optional(),
});
/** Field names that various tools use for the session expiry. */
const EXPIRIES = ['x_security_token_expires', 'aws_session_expiration', 'aws_expiration', 'expiration'];
const MOST_SOURCES = 10;

/** AWS tools split a profile across two files in the same folder. */
export function judgeAws(text: string, check: CredentialCheck): ProbeResult {
  const { probe, path } = check;
  const files = [
    ...['config', 'credentials']
      .map((name) => join(dirname(path), name))
      .filter((file) => file !== path)
      .map((file) => readText(file) ?? ''),
    text,
  ];
  const profile = probe.profile ?? 'default';
  const evidence: Evidence = { path, profile };
  if (parseIniSection(text, profile) === null) return fail(`${path} has no profile "${profile}".`, evidence);
  const sectionOf = (name: string) => new Map(files.flatMap((file) => [...(parseIniSection(file, name) ?? [])]));
  return judgeProfile({ ...check, evidence, sectionOf }, profile, 0);
}

interface AwsCheck extends CredentialCheck {
  sectionOf(profile: string): Map<string, string>;
}

function judgeProfile(check: AwsCheck, profile: string, depth: number): ProbeResult {
  const { evidence, context, sectionOf } = check;
  const values = sectionOf(profile);
  const origin = awsKeyOrigin(values);
  const advice = awsLoginAdvice(origin, profile, values);
  switch (origin) {
    case 'none':
      return fail(`The profile ${profile} has no complete pair of keys. ${advice}.`, evidence);
    case 'pair':
      return judgePair(profile, values, check);
    case 'sso':
      return judgeSso(profile, values, advice, check);
    case 'console':
      return unknown(
        'online-only',
        `The keys of the profile ${profile} come from a login in the browser, which is renewed online. Whether it works cannot be checked offline. ${advice}.`,
        evidence,
      );
    case 'process': {
      const program = credentialProcessName(values);
      const missing = findProgramPath(program, context.env) === null;
      return missing
        ? unknown(
            'tool-missing',
            `The keys of the profile ${profile} come from the program ${program}, which is not on this laptop. Install it, or put it into the kit's toolbox.`,
            evidence,
          )
        : unknown(
            'online-only',
            `The keys of the profile ${profile} are fetched by ${program}, which may need its service and a login. Whether it works cannot be checked offline.`,
            evidence,
          );
    }
    case 'web-identity': {
      const file = values.get('web_identity_token_file') ?? '';
      const token = readText(context.resolve(file));
      return token === null
        ? unknown(
            'login',
            `The profile ${profile} has no valid keys now, because ${file} does not exist. ${advice}.`,
            evidence,
          )
        : judgeExpiry({ what: `The token of the profile ${profile}`, expiresMs: tokenExpiry(token), advice }, check);
    }
    case 'role': {
      const source = values.get('source_profile');
      if (source === undefined || depth === MOST_SOURCES)
        return unknown('online-only', `The profile ${profile} has no keys on this laptop. ${advice}.`, evidence);
      const found = source === profile ? judgePair(profile, values, check) : judgeProfile(check, source, depth + 1);
      return {
        ...found,
        summary: `${found.summary} With it, the profile ${profile} uses the role ${values.get('role_arn') ?? ''}, for which AWS must be reachable.`,
      };
    }
  }
}

function judgePair(profile: string, values: ReadonlyMap<string, string>, check: AwsCheck): ProbeResult {
  const { evidence } = check;
  const written = EXPIRIES.map((name) => values.get(name)).find((value) => value !== undefined);
  const expires = written === undefined ? null : Date.parse(written);
  if (expires !== null && Number.isNaN(expires))
    return unknown(
      'unreadable',
      `The profile ${profile} has an expiry date that cannot be read. Check it yourself.`,
      evidence,
    );
  if (expires === null && values.has('aws_session_token'))
    return warn(`The profile ${profile} is a session that expires, but it does not say when.`, evidence);
  if (expires === null) return pass(`The profile ${profile} has long-lived keys, which do not expire.`, evidence);
  return judgeExpiry(
    { what: `The profile ${profile}`, expiresMs: expires, advice: 'Log in again with the tool that wrote these keys' },
    check,
  );
}

/** `aws sso login` caches a session under the SHA-1 of its name, or of its start URL if it has no name. */
function judgeSso(profile: string, values: ReadonlyMap<string, string>, advice: string, check: AwsCheck): ProbeResult {
  const { evidence, context } = check;
  const name = createHash('sha1')
    .update(values.get('sso_session') ?? values.get('sso_start_url') ?? '')
    .digest('hex');
  const env = context.credentialsEnv ?? context.env;
  const home = env['HOME'] ?? env['USERPROFILE'] ?? '/';
  const login = Login.safeParse(parseJson(readText(join(home, '.aws', 'sso', 'cache', `${name}.json`)) ?? ''));
  if (!login.success)
    return unknown(
      'login',
      `The keys of the profile ${profile} come from a login (SSO), and nobody is logged in on this laptop. ${advice}.`,
      evidence,
    );
  const { expiresAt, refreshToken, registrationExpiresAt } = login.data;
  const now = context.clock.now();
  const isRenewable =
    refreshToken !== undefined && (registrationExpiresAt === undefined || Date.parse(registrationExpiresAt) > now);
  if (isRenewable && Date.parse(expiresAt) <= now)
    return unknown(
      'online-only',
      `The login of the profile ${profile} is renewed online. Whether that works cannot be checked offline. If it fails: ${advice}.`,
      evidence,
    );
  return judgeExpiry({ what: `The login of the profile ${profile}`, expiresMs: Date.parse(expiresAt), advice }, check);
}

function readText(path: string): string | null {
  const decoded = attempt(() => decodeText(readNamedFile(path, SIZE_LIMITS.text)));
  return decoded?.ok === true ? decoded.text : null;
}
