/** Checks the credential of one kubeconfig context, using kubectl's order of precedence. */
import { dirname, isAbsolute, join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import { SIZE_LIMITS } from '../../../../contract/limits.ts';
import type { Evidence, ProbeResult } from '../../../../contract/readiness.ts';
import { readNamedFile } from '../../../base/files/read-text-file.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import { judgeExpiry, tokenExpiry, type CredentialCheck, judgeCertificate } from './judge-expiry.ts';
import { fail, warn, unknown } from '../../../backups/core/outcome.ts';

/** Follows client-go and ignores unused fields. kubectl writes `null` for an empty list. */
const User = z.looseObject({
  'client-certificate-data': z.string().nullish(),
  'client-certificate': z.string().nullish(),
  token: z.string().nullish(),
  tokenFile: z.string().nullish(),
  username: z.string().nullish(),
  exec: z.looseObject({ command: z.string(), installHint: z.string().nullish() }).nullish(),
  'auth-provider': z.looseObject({ name: z.string(), config: z.record(z.string(), z.unknown()).nullish() }).nullish(),
});
type User = z.infer<typeof User>;
const Kubeconfig = z.looseObject({
  'current-context': z.string().nullish(),
  contexts: z
    .array(z.looseObject({ name: z.string(), context: z.looseObject({ cluster: z.string(), user: z.string() }) }))
    .nullish(),
  users: z
    .array(z.looseObject({ name: z.string(), user: User.nullish().transform((user): User => user ?? {}) }))
    .nullish(),
});

export async function judgeKubeconfig(text: string, check: CredentialCheck): Promise<ProbeResult> {
  const { probe, path } = check;
  // Disable aliases, because the file is untrusted.
  const config = attempt(() => Kubeconfig.parse(parse(text, { maxAliasCount: 0 })));
  if (config === null) return fail(`${path} is not a valid kubeconfig.`, { path });
  const wanted = probe.profile ?? config['current-context'] ?? '';
  const chosen = config.contexts?.find((one) => one.name === wanted)?.context;
  if (chosen === undefined) return fail(`Context "${wanted}" was not found in ${path}.`, { path });
  const user = config.users?.find((one) => one.name === chosen.user)?.user;
  const evidence: Evidence = { path, context: wanted, user: chosen.user, cluster: chosen.cluster };
  if (user === undefined) return fail(`User "${chosen.user}" of context ${wanted} was not found in ${path}.`, evidence);
  const certificate = clientCertificate(user, path);
  const ofUser = { ...check, evidence };
  return certificate === null ? judgeToken(user, ofUser) : judgeCertificate(certificate, ofUser);
}

/** Returns null if the user has no certificate. An unreadable file yields an empty buffer, which fails the check. */
function clientCertificate(user: User, path: string): Buffer | null {
  if (isSet(user['client-certificate-data'])) return Buffer.from(user['client-certificate-data'], 'base64');
  return isSet(user['client-certificate']) ? (readBeside(user['client-certificate'], path) ?? Buffer.alloc(0)) : null;
}

function judgeToken(user: User, check: CredentialCheck): ProbeResult {
  const { path, evidence } = check;
  const { exec, token, tokenFile, username, 'auth-provider': provider } = user;
  if (exec !== undefined && exec !== null) return judgeHelper(exec, check);
  if (isSet(tokenFile)) {
    const written = readBeside(tokenFile, path)?.toString('utf8');
    if (written === undefined)
      return unknown(
        'login',
        `Token file ${tokenFile} was not found on this laptop. Create it, or log in with the tool that writes it.`,
        evidence,
      );
    return judgeExpiry(
      { what: 'The token', expiresMs: tokenExpiry(written), advice: `Renew the token in ${tokenFile}` },
      check,
    );
  }
  if (isSet(token)) return judgeExpiry({ what: 'The token', expiresMs: tokenExpiry(token) }, check);
  if (provider !== undefined && provider !== null) return judgeProvider(provider, check);
  if (isSet(username))
    return warn('The credential is a user name and password, so its expiry time is unknown.', evidence);
  return fail('The user for this context has no certificate, token or password.', evidence);
}

/** A command that includes a folder is resolved relative to the kubeconfig. */
function judgeHelper(
  { command, installHint }: NonNullable<User['exec']>,
  { path, evidence, context }: CredentialCheck,
): ProbeResult {
  const program = /[/\\]/u.test(command) && !isAbsolute(command) ? join(dirname(path), command) : command;
  const found = { ...evidence, exec: command };
  if (findProgramPath(program, context.env) === null) {
    return unknown(
      'tool-missing',
      `The credential comes from ${command}, which was not found on this laptop. ${isSet(installHint) ? installHint.trim().slice(0, 300) : "Install it, or add it to the kit's toolbox."}`,
      found,
    );
  }
  return unknown(
    'online-only',
    `The credential comes from ${command}, which requires an online service and possibly a login, so it cannot be checked offline. Keep a client certificate in case that service is down.`,
    found,
  );
}

/** Handles the auth providers that were built into older kubectl versions. */
function judgeProvider({ name, config }: NonNullable<User['auth-provider']>, check: CredentialCheck): ProbeResult {
  const token = config?.['id-token'] ?? config?.['access-token'];
  const renewable = config?.['refresh-token'];
  if (typeof token !== 'string' || (typeof renewable === 'string' && renewable !== ''))
    return unknown(
      'online-only',
      `The credential comes from auth provider ${name} and is renewed online, so it cannot be checked offline.`,
      check.evidence,
    );
  return judgeExpiry({ what: `The ${name} login`, expiresMs: tokenExpiry(token), advice: 'Log in again' }, check);
}

function readBeside(file: string, path: string): Buffer | null {
  return attempt(() => readNamedFile(isAbsolute(file) ? file : join(dirname(path), file), SIZE_LIMITS.text));
}

function isSet(value: string | null | undefined): value is string {
  return value !== undefined && value !== null && value !== '';
}
