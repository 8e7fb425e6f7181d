/** Lint rules for shell syntax, which has no effect because commands run without a shell. */
import { isReadByShell, isShell, kubectlVerb, inlineShellScript, isLocalWrapper } from '../commands.ts';
import type { RunbookDraft } from '../draft.ts';
import { withoutSecretLoader } from '../../../base/shell/placed-command.ts';
import { TEXT_TOOLS } from './secret-rules.ts';
import { type ProgramUse, type CommandRule, isInnermost, positionalArguments, optionValues } from './subject.ts';
import { ENTER_ROOTLESS } from '../../../base/shell/enter-rootless.ts';
import { readsSecretBlank } from '../secret-blanks.ts';

/** Programs that expand globs themselves, or whose arguments are in another language. */
const OWN_PATTERNS: ReadonlySet<string> = new Set([
  ...TEXT_TOOLS,
  'find',
  'fd',
  'locate',
  'yq',
  'git',
  'rsync',
  'unzip',
  '7z',
  'cpio',
  'apt',
  'apt-get',
  'apt-cache',
  'dpkg',
  'dnf',
  'yum',
  'rpm',
  'systemctl',
  'journalctl',
  'crontab',
  'pg_dump',
  'pg_dumpall',
  'pg_amcheck',
  'mongodump',
  'mongorestore',
  'redis-cli',
  'valkey-cli',
  'ldapsearch',
  'restic',
  'borg',
  'kopia',
  'velero',
  'aws',
  'az',
  'gcloud',
  'gsutil',
  's3cmd',
  'mc',
  'rclone',
  'vault',
  'bao',
  'ansible',
  'ansible-playbook',
  'certbot',
  'lego',
  'step',
]);

/** Options whose value is a pattern for the program itself, such as `--exclude *.o` or `--exclude=*.o`. */
const PATTERN_OPTION = /^--?(?:exclude|include|ignore|pattern|match|filter|glob|iglob|name|iname|skip|only|raw)\b/u;

/** Returns true if the argument looks like a glob that relies on shell expansion. */
function isFilePattern(word: string): boolean {
  const text = word.replace(/^--?[\w-]+=/u, '');
  if (/[\s'"(){}|<>=]|:\/\//u.test(text)) return false;
  return text.includes('*') ? /[/.]/u.test(text) || text === '*' : text.includes('/') && /\?|\[[^\]]+\]/u.test(text);
}

export const globInArgv: CommandRule = ({ command }) => {
  if (OWN_PATTERNS.has(command.program) || isReadByShell(command) || command.args.includes('--wildcards')) return null;
  const found = command.args.find(
    (arg, at) => isFilePattern(arg) && !PATTERN_OPTION.test(arg) && !PATTERN_OPTION.test(command.args[at - 1] ?? ''),
  );
  return found === undefined
    ? null
    : {
        message: `"${found}" is not expanded, because this command does not run in a shell.`,
        fix: 'Specify the file name, or use a parameter of type file with a glob.',
      };
};

/** JMESPath uses backticks for literals, and these SQL dialects use them for identifiers. */
const OWN_BACKTICKS: ReadonlySet<string> = new Set([
  'aws',
  'mysql',
  'mariadb',
  'clickhouse-client',
  'clickhouse',
  'sqlite3',
  'bq',
  'spark-sql',
]);

export const substitutionInArgv: CommandRule = (found) => {
  const { command } = found;
  if (isReadByShell(command) || !isInnermost(found)) return null;
  const commands = OWN_BACKTICKS.has(command.program) ? /\$\(/u : /\$\(|`[^`]*`/u;
  // Kubernetes itself expands $(NAME) in a container's command.
  const isPodVariable = (word: string): boolean =>
    found.used.commands.some(
      ({ program, args }) => program === 'kubectl' && ['run', 'create'].includes(kubectlVerb(args)),
    ) && !/\$\((?![A-Z_][A-Z0-9_]*\))|`/u.test(word);
  const arg = found.used.argv.find(
    (word) =>
      (commands.test(word) && !isPodVariable(word)) ||
      (/\$\{?[A-Z_][A-Z0-9_]+\}?/u.test(word) &&
        !['awk', 'gawk', 'sed', 'grep', 'jq', 'perl', 'envsubst'].includes(command.program)),
  );
  if (arg !== undefined)
    return {
      message: `"${arg}" is not expanded, because this command does not run in a shell.`,
      fix: 'Use a parameter or a capture from an earlier step, and refer to it as {{name}}.',
    };
  const home = found.used.argv.find((word) => /^~(?:\/|$)/u.test(word));
  return home === undefined
    ? null
    : {
        message: `"${home}" is not expanded, because this command does not run in a shell.`,
        fix: 'Use an absolute path or a parameter.',
      };
};

/** In `find … -exec PROGRAM … ;`, the semicolon is an argument to find. */
function endsExec(argv: readonly string[], index: number): boolean {
  return argv[index] === ';' && argv.slice(0, index).some((arg) => /^-(?:exec|execdir|ok|okdir)$/u.test(arg));
}

export const shellSyntaxInArgv: CommandRule = (found) => {
  const word =
    isInnermost(found) && !isReadByShell(found.command) && found.command.program !== 'expr'
      ? found.used.argv.find(
          (arg, index, argv) =>
            !endsExec(argv, index) && /^(?:\||\|\||&&|;|&|[12]?>{1,2}|<|2>&1|[12]?>\/\S+)$/u.test(arg),
        )
      : undefined;
  return word === undefined
    ? null
    : {
        message: `"${word}" has no effect, because this command does not run in a shell.`,
        fix: 'Use pipe, stdin or separate steps.',
      };
};

/** A command that runs over `ssh` still includes the secret loader prefix. */
const loadsSecret = ({ program, args }: ProgramUse['command']): boolean =>
  withoutSecretLoader([program, ...args]).length <= args.length;

const entersRootless = ({ args }: ProgramUse['command']): boolean =>
  ENTER_ROOTLESS.slice(1).every((word, index) => args[index] === word);

export const shell: CommandRule = ({ command }) =>
  (isShell(command.program) &&
    !loadsSecret(command) &&
    !command.args.some(readsSecretBlank) &&
    !entersRootless(command) &&
    (inlineShellScript(command.program, command.args) !== null ||
      (positionalArguments(command.args).length === 0 &&
        !command.args.some((arg) => /^--(?:version|help)$/u.test(arg))))) ||
  (command.program === 'su' && inlineShellScript('su', command.args) !== null)
    ? {
        message: `${command.program} runs an inline script. Values can be misinterpreted, and the audit log does not show the individual commands.`,
        fix: 'Specify each program with run, and connect them with pipe or stdin.',
      }
    : null;

const INTERPRETERS: ReadonlySet<string> = new Set([
  'sh',
  'bash',
  'dash',
  'zsh',
  'ksh',
  'ash',
  'python',
  'python3',
  'perl',
  'ruby',
  'node',
  'pwsh',
  'powershell',
  'php',
  'source',
  '.',
]);

const SCRIPT_FILE = /\.(?:sh|bash|zsh|ksh|py|pl|rb|ps1|bat|cmd|js|mjs|cjs|ts)$/iu;

/** Packaged third-party programs that happen to be scripts. */
const PACKAGED =
  /^\/usr\/(?!local\/(?!bin\/docker-entrypoint))|^\/opt\/(?:bitnami|[\w.-]+\/bin)\/|^(?:kafka-[\w-]+|connect-\w+|zk\w+|zookeeper-[\w-]+|catalina|kc|acme|standalone|jboss-cli|docker-entrypoint)\.sh$/u;

/** Returns true if a readiness check verifies the file's digest, which pins it to the approved version. */
function isPinned(draft: RunbookDraft, file: string): boolean {
  return draft.runbook.checks.some(({ block }) => {
    if (block.kind !== 'file' && block.kind !== 'dir' && block.kind !== 'manifests') return false;
    const compared =
      block.kind === 'manifests' ? block.how === 'sums' : block.sha256 !== undefined || block.sums !== undefined;
    return compared && (block.kind === 'file' ? file === block.path : file.startsWith(`${block.path}/`));
  });
}

/** The runbook's signature covers a script in its own folder. */
const isSigned = (file: string): boolean => /^\{\{runbook_dir\}\}(?:\/\w[\w.-]*)+$/u.test(file);

export const opaqueScript: CommandRule = ({ subject, command, used }) => {
  const word = used.argv[command.index] ?? command.program;
  const operand = positionalArguments(command.args)[0];
  const interprets =
    INTERPRETERS.has(command.program) &&
    operand !== undefined &&
    inlineShellScript(command.program, command.args) === null &&
    !command.args.some((arg) => /^-(?:c|m|e)$/u.test(arg));
  const file = interprets
    ? operand
    : SCRIPT_FILE.test(command.program) ||
        SCRIPT_FILE.test(word) ||
        /^(?:\.{1,2}\/|\{\{runbook_dir\}\}|(?!\{\{)[\w.-]+\/)/u.test(word)
      ? word
      : undefined;
  return file === undefined ||
    PACKAGED.test(file) ||
    isSigned(file) ||
    command.inside.some(isShell) ||
    isPinned(subject.draft, file)
    ? null
    : {
        message: `The commands in ${file} are not visible in the runbook, in approvals or in the audit log.`,
        fix: 'Convert the commands to steps. If you need the script, move it to the runbook folder or verify its SHA-256 hash first.',
      };
};

export const shellWord: CommandRule = ({ used, command }) => {
  if (command.inside.length > 0 && isReadByShell(command)) return null;
  const word =
    used.commands[0] === command && command.index > 0
      ? (used.argv[0] ?? '')
      : command.program === 'cd' || command.program === 'export' || command.program === 'set'
        ? command.program
        : null;
  return word === null
    ? null
    : { message: `${word} is a shell builtin, not a program.`, fix: 'Use cwd or env in the step.' };
};

/** Returns the program, or the script passed to an interpreter, if its path is relative. */
function relativeProgram({ used, command }: ProgramUse): string | undefined {
  const word = used.argv[command.index] ?? '';
  const script =
    INTERPRETERS.has(command.program) &&
    inlineShellScript(command.program, command.args) === null &&
    !command.args.some((arg) => /^-(?:c|m|e)$/u.test(arg))
      ? positionalArguments(command.args)[0]
      : undefined;
  return [word, script].find(
    (path) => path !== undefined && path.includes('/') && !/^(?:\/|~|\{\{|[a-z]+:\/\/)/u.test(path),
  );
}

/**
 * These programs resolve operands inside an archive or a given directory. Only the archive path depends on the working
 * directory.
 */
const OWN_FOLDER: ReadonlySet<string> = new Set([
  'tar',
  'bsdtar',
  'cpio',
  'unzip',
  '7z',
  'borg',
  'restic',
  'kopia',
  'git',
  'make',
]);

/** Flags arguments and program paths that are relative to the working directory. */
export const relativePath: CommandRule = (found) => {
  if (!isInnermost(found) || !found.command.inside.every(isLocalWrapper)) return null;
  const { args, program } = found.command;
  const step = found.subject.step?.block;
  if (
    step !== undefined &&
    (step.kind === 'run' || step.kind === 'secret') &&
    step.cwd !== undefined &&
    !args.some((arg) => /^\.\.\//u.test(arg) || /^fileb?:\/\/\.\.\//u.test(arg))
  )
    return null;
  // In `logs -f`, -f means follow.
  const files =
    ['kubectl', 'psql', 'helm'].includes(program) && !(program === 'kubectl' && kubectlVerb(args) === 'logs')
      ? [...optionValues(args, '-f', '--filename', '--file', '-k', '--values')]
      : [];
  const path =
    args.find(
      (arg, at) =>
        /^\.{1,2}\//u.test(arg) &&
        (!OWN_FOLDER.has(program) || /^-{0,2}[a-zA-Z]*f$|^--file$/u.test(args[at - 1] ?? '')),
    ) ??
    args.find((arg) => /^fileb?:\/\/(?!\/|\{\{)/u.test(arg)) ??
    files.find((file) => file !== '-' && !/^(?:\/|\{\{|https?:)/u.test(file) && /[/.]/u.test(file)) ??
    relativeProgram(found);
  return path === undefined
    ? null
    : {
        message: `${path} is resolved relative to the step's working directory ({{run_dir}} or cwd).`,
        fix: 'Use {{runbook_dir}}/… or an absolute path.',
      };
};

const PLACEHOLDER = /X{3,}|(?<![A-Za-z])x{3,}(?![A-Za-z])|YYYY-?MM-?DD|HHMMSS|_{4,}|<[A-Za-z][\w.-]*>|\bCHANGE_?ME\b/u;

/** Date formats and LIKE patterns in SQL are not placeholders. */
const DATE_FORMAT = /\b(?:to_char|to_date|to_timestamp|date_format|strftime|parsedatetime)\s*\(|\blike\s+'/iu;

export function findPlaceholder(text: string): string | null {
  if (DATE_FORMAT.test(text)) return null;
  return PLACEHOLDER.exec(text)?.[0] ?? null;
}

export const placeholder: CommandRule = (found) => {
  if (!isInnermost(found) || TEXT_TOOLS.has(found.command.program)) return null;
  const word = found.used.argv.find(
    (arg) => findPlaceholder(arg) !== null && !/^<\w+>$/u.test(arg) && !arg.includes('mktemp'),
  );
  return word === undefined || ['mktemp'].includes(found.command.program)
    ? null
    : {
        message: `"${word}" contains a placeholder: ${findPlaceholder(word) ?? ''}.`,
        fix: 'Replace it with a parameter.',
      };
};
