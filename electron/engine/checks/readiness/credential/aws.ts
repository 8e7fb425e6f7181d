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
} from '../../../backups/core/aws-profile.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import { judgeExpiry, tokenExpiry, type CredentialCheck } from './judge-expiry.ts';
import { fail, warn, unknown, pass } from '../../../backups/core/outcome.ts';

/** The token cache of `aws sso login`. A renewable session has a refresh token. */
const Login = z.looseObject({
  expiresAt: z.string(),
  refreshToken: z.string().optional(),
  registrationExpiresAt: z.string().optional(),
});
/** Field names that various tools use for the session expiry. */
const EXPIRIES = ['x_security_token_expires', 'aws_session_expiration', 'aws_expiration', 'expiration'];
const MAX_SOURCES = 10;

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
  if (parseIniSection(text, profile) === null) return fail(`Profile "${profile}" was not found in ${path}.`, evidence);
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
      return fail(`Profile ${profile} does not have a complete access key pair. ${advice}.`, evidence);
    case 'pair':
      return judgePair(profile, values, check);
    case 'sso':
      return judgeSso(profile, values, advice, check);
    case 'console':
      return unknown(
        'online-only',
        `Profile ${profile} gets its keys from a browser login that is renewed online, so it cannot be checked offline. ${advice}.`,
        evidence,
      );
    case 'process': {
      const program = credentialProcessName(values);
      const missing = findProgramPath(program, context.env) === null;
      return missing
        ? unknown(
            'tool-missing',
            `Profile ${profile} gets its keys from ${program}, which was not found on this laptop. Install it, or add it to the kit's toolbox.`,
            evidence,
          )
        : unknown(
            'online-only',
            `Profile ${profile} gets its keys from ${program}, which may require an online service and a login, so it cannot be checked offline.`,
            evidence,
          );
    }
    case 'web-identity': {
      const file = values.get('web_identity_token_file') ?? '';
      const token = readText(context.resolve(file));
      return token === null
        ? unknown(
            'login',
            `Profile ${profile} currently has no valid keys because ${file} does not exist. ${advice}.`,
            evidence,
          )
        : judgeExpiry({ what: `The token for profile ${profile}`, expiresMs: tokenExpiry(token), advice }, check);
    }
    case 'role': {
      const source = values.get('source_profile');
      if (source === undefined || depth === MAX_SOURCES)
        return unknown('online-only', `Profile ${profile} has no keys on this laptop. ${advice}.`, evidence);
      const found = source === profile ? judgePair(profile, values, check) : judgeProfile(check, source, depth + 1);
      return {
        ...found,
        summary: `${found.summary} Profile ${profile} uses it to assume role ${values.get('role_arn') ?? ''}, which requires access to AWS.`,
      };
    }
  }
}

function judgePair(profile: string, values: ReadonlyMap<string, string>, check: AwsCheck): ProbeResult {
  const { evidence } = check;
  const written = EXPIRIES.map((name) => values.get(name)).find((value) => value !== undefined);
  const expires = written === undefined ? null : Date.parse(written);
  if (expires !== null && Number.isNaN(expires))
    return unknown('unreadable', `Profile ${profile} has an invalid expiry date. Check it manually.`, evidence);
  if (expires === null && values.has('aws_session_token'))
    return warn(`Profile ${profile} uses a temporary session with an unknown expiry time.`, evidence);
  if (expires === null) return pass(`Profile ${profile} has long-lived keys that do not expire.`, evidence);
  return judgeExpiry(
    { what: `Profile ${profile}`, expiresMs: expires, advice: 'Log in again with the tool that created these keys' },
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
      `Profile ${profile} uses SSO, and there is no SSO login on this laptop. ${advice}.`,
      evidence,
    );
  const { expiresAt, refreshToken, registrationExpiresAt } = login.data;
  const now = context.clock.now();
  const isRenewable =
    refreshToken !== undefined && (registrationExpiresAt === undefined || Date.parse(registrationExpiresAt) > now);
  if (isRenewable && Date.parse(expiresAt) <= now)
    return unknown(
      'online-only',
      `The login for profile ${profile} is renewed online, so it cannot be checked offline. If it fails: ${advice}.`,
      evidence,
    );
  return judgeExpiry({ what: `The login for profile ${profile}`, expiresMs: Date.parse(expiresAt), advice }, check);
}

function readText(path: string): string | null {
  const decoded = attempt(() => decodeText(readNamedFile(path, SIZE_LIMITS.text)));
  return decoded?.ok === true ? decoded.text : null;
}
