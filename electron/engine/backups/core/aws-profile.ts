/** Where an AWS profile gets its credentials. They are not necessarily stored in the profile. */
import { shellWord } from '../../../contract/quoting.ts';

export type AwsKeyOrigin = 'pair' | 'sso' | 'console' | 'process' | 'web-identity' | 'role' | 'none';

type Values = ReadonlyMap<string, string>;

/** Follows the precedence of the AWS CLI. */
export function awsKeyOrigin(values: Values): AwsKeyOrigin {
  const has = (...names: readonly string[]): boolean => names.every((name) => (values.get(name) ?? '') !== '');
  if (has('role_arn', 'source_profile') || has('credential_source')) return 'role';
  if (has('aws_access_key_id', 'aws_secret_access_key')) return 'pair';
  if (has('web_identity_token_file')) return 'web-identity';
  if (has('credential_process')) return 'process';
  if (has('sso_session') || has('sso_start_url')) return 'sso';
  return has('login_session') ? 'console' : 'none';
}

/** Returns a sentence on what to do if the profile provides no credentials. */
export function awsLoginAdvice(origin: AwsKeyOrigin, profile: string, values: Values): string {
  switch (origin) {
    case 'sso':
      return `Log in again with: aws sso login --profile ${shellWord(profile)}`;
    case 'console':
      return `Log in again with: aws login --profile ${shellWord(profile)}`;
    case 'process':
      return `The profile gets its credentials from ${credentialProcessName(values)}: run that program manually to see what it needs, such as a login`;
    case 'web-identity':
      return `The profile uses the web identity token in ${values.get('web_identity_token_file') ?? ''}: renew that file`;
    case 'role':
      return values.has('source_profile')
        ? `The profile assumes a role using the source profile ${values.get('source_profile') ?? ''}: log in with that profile first`
        : `The profile assumes a role using credentials from ${values.get('credential_source') ?? ''}, which are only available on cloud instances`;
    case 'pair':
    case 'none':
      return 'Add aws_access_key_id and aws_secret_access_key to the profile';
  }
}

/** Returns the `credential_process` program without its arguments, which may contain a secret. */
export function credentialProcessName(values: Values): string {
  const [, quoted, plain] = /^\s*(?:"([^"]+)"|(\S+))/u.exec(values.get('credential_process') ?? '') ?? [];
  return quoted ?? plain ?? '';
}

/**
 * Returns the section's values by lowercase key, or null if the section does not exist. `[profile x]` and `[x]` are
 * equivalent, to support both AWS config files. Entries indented under `s3 =` get the key `s3.NAME`.
 */
export function parseIniSection(text: string, name: string): Map<string, string> | null {
  let current: Map<string, string> | null = null;
  let above = '';
  const sections = new Map<string, Map<string, string>>();
  for (const line of text.split(/\r?\n/u)) {
    const section = /^\s*\[\s*(?:profile\s+)?([^\]]+?)\s*\]/u.exec(line)?.[1];
    if (section !== undefined) sections.set(section, (current = new Map<string, string>()));
    const [, indent, name, value] = /^(\s*)([A-Za-z0-9_]+)\s*=\s*(.*?)\s*$/u.exec(line) ?? [];
    if (section !== undefined || indent === '') above = '';
    if (name === undefined || value === undefined) continue;
    current?.set(`${above}${name.toLowerCase()}`, value);
    if (indent === '' && value === '') above = `${name.toLowerCase()}.`;
  }
  return sections.get(name) ?? null;
}
