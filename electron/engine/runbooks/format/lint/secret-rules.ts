/** Lint rules for commands that expose, print or extract secrets. */
import { isSecretName } from '../../../../contract/secret-names.ts';
import { kubectlVerb, kubectlOperands } from '../commands.ts';
import { type CommandRule, isInnermost, optionValue } from './subject.ts';
import { findSecrets } from '../../../base/secrets/find-secrets.ts';

/** Excludes Vault's own metadata and public data. */
const VAULT_PRINTS =
  /^(?:-\S+ )*(?:read (?!(?:-\S+ )*(?:sys\/|identity\/|auth\/\S+\/role-id|\S+\/(?:cert|ca|crl|ca_chain)(?:\/| |$)))|kv get\b|unwrap\b|token create\b)/u;

/** A listing shows only the number of values in a secret, and certificates are public, so both are allowed. */
function kubectlPrintsSecret(args: readonly string[]): boolean {
  if (
    kubectlVerb(args) !== 'get' ||
    !kubectlOperands(args)
      .slice(1)
      .some((word) => /^secrets?(?:\/|$)/u.test(word))
  )
    return false;
  const output = optionValue(args, '-o', '--output') ?? '';
  if (/^(?:|name|wide)$/u.test(output)) return false;
  return /^(?:yaml|json)$/u.test(output) || !/\.metadata\b|\.type\b|\.(?:ca|tls)\\?\.crt/u.test(output);
}

const PRINTERS: readonly [program: string, pattern: RegExp][] = [
  [
    'aws',
    /\bsecretsmanager (?:batch-)?get-secret-value\b|\bssm get-parameters?(?:-by-path)? .*--with-decryption|\bkms decrypt\b|\brds generate-db-auth-token\b/u,
  ],
  ['vault', VAULT_PRINTS],
  ['bao', VAULT_PRINTS],
  ['gcloud', /\bsecrets versions access\b/u],
  ['az', /\bkeyvault secret (?:show|download)\b/u],
  ['op', /^(?:read|item get)\b/u],
  ['pass', /^(?:show )?\S+\/\S+/u],
];

export const printsSecret: CommandRule = ({ subject, command, used }) => {
  if (subject.step?.block.kind === 'secret' && used.use === 'run') return null;
  const line = command.args.join(' ');
  const kube = (command.program === 'kubectl' || command.program === 'oc') && kubectlPrintsSecret(command.args);
  const prints = kube || PRINTERS.some(([program, pattern]) => program === command.program && pattern.test(line));
  return prints
    ? {
        message: `${command.program} prints the secret, and step output is stored in the audit log.`,
        fix: 'Use a step of kind secret, whose output is only kept in memory.',
      }
    : null;
};

const SETTING = /^(?:--env=|--from-literal=)?[\w-]+=/u;

export const TEXT_TOOLS: ReadonlySet<string> = new Set([
  'grep',
  'egrep',
  'rg',
  'sed',
  'awk',
  'gawk',
  'jq',
  'perl',
  'expr',
]);

export const plainSecret: CommandRule = (found) => {
  const { program } = found.command;
  if (!isInnermost(found) || TEXT_TOOLS.has(program)) return null;
  const arg = found.used.argv.find((word) => {
    const name = SETTING.exec(word)?.[0];
    if (name === undefined || word.includes('{{')) return false;
    // What a command substitution prints becomes a part of the argument.
    if (word.startsWith('$(', name.length)) return isSecretName(name.slice(0, -1));
    return findSecrets(`${program} ${word}`).some(({ start }) => start === `${program} ${name}`.length);
  });
  return arg === undefined
    ? null
    : {
        message: `${arg.slice(0, arg.indexOf('=', arg.startsWith('--env=') ? 6 : 0))} puts a secret on the command line, where it is visible to other processes and in the audit log.`,
        fix: 'Use env: {NAME: {secret: …}}, stdin: {secret: …}, or {{secret_file:NAME}}.',
      };
};

export const passwordByPattern: CommandRule = ({ command }) => {
  const { program, args } = command;
  const cuts =
    (program === 'grep' && args.some((arg) => /^-[A-Za-z]*o/u.test(arg) || arg === '--only-matching')) ||
    ['awk', 'gawk', 'cut'].includes(program);
  const names = (arg: string): boolean => !arg.startsWith('/') && /pass(?:word|wd)|PGPASS/iu.test(arg);
  const isCut = cuts
    ? args.some(names)
    : program === 'sed' && args.some((arg) => names(arg) && /\.\*|\[\^/u.test(arg) && /\\1|(.)\1[a-z]*$/u.test(arg)); // The substitution discards the surrounding text.
  return isCut
    ? {
        message:
          'A password extracted from a connection string may be empty or still encoded if the format of the string changes.',
        fix: 'Pass the full connection string to the tool (psql and pg_restore accept it), or store the password as a separate secret.',
      }
    : null;
};
