/** What a shell would have expanded, split or found, and a command line without a shell does not. */
import { isReadByShell, isShell, kubectlVerb, inlineShellScript, isLocalWrapper } from '../commands.ts';
import type { RunbookDraft } from '../draft.ts';
import { withoutSecretLoader } from '../system/places/command-words.ts';
import { TEXT_TOOLS } from './secret-rules.ts';
import { type ProgramUse, type Judge, isInnermost, positionalArguments, optionValues } from './subject.ts';

/** Programs that understand patterns themselves, or whose arguments are another language. */
const OWN_PATTERNS: ReadonlySet<string> = new Set([
  'find',
  'fd',
  'locate',
  'grep',
  'egrep',
  'rg',
  'sed',
  'awk',
  'gawk',
  'jq',
  'yq',
  'expr',
  'perl',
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

/** `--exclude *.o`, `--exclude=*.o`: the program matches with it. */
const PATTERN_OPTION = /^--?(?:exclude|include|ignore|pattern|match|filter|glob|iglob|name|iname|skip|only|raw)\b/u;

/** A word in which a shell would look for file names, and a program does not. */
function isFilePattern(word: string): boolean {
  const text = word.replace(/^--?[\w-]+=/u, '');
  if (/[\s'"(){}|<>=]|:\/\//u.test(text)) return false;
  return text.includes('*') ? /[/.]/u.test(text) || text === '*' : text.includes('/') && /\?|\[[^\]]+\]/u.test(text);
}

export const globInArgv: Judge = ({ command }) => {
  if (OWN_PATTERNS.has(command.program) || isReadByShell(command) || command.args.includes('--wildcards')) return null;
  const found = command.args.find(
    (arg, at) => isFilePattern(arg) && !PATTERN_OPTION.test(arg) && !PATTERN_OPTION.test(command.args[at - 1] ?? ''),
  );
  return found === undefined
    ? null
    : {
        message: `"${found}" is not expanded, because no shell runs this command.`,
        fix: 'Name the file, or use a parameter of type file with a glob.',
      };
};

/** JMESPath writes its literals between backticks, these dialects of SQL their names. */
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

export const substitutionInArgv: Judge = (found) => {
  const { command } = found;
  if (isReadByShell(command) || !isInnermost(found)) return null;
  const commands = OWN_BACKTICKS.has(command.program) ? /\$\(/u : /\$\(|`[^`]*`/u;
  // Kubernetes itself puts $(NAME) into what a new container is told to run.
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
      message: `"${arg}" is not expanded, because no shell runs this command.`,
      fix: 'Make it a parameter or a capture of an earlier step, and write {{name}}.',
    };
  const home = found.used.argv.find((word) => /^~(?:\/|$)/u.test(word));
  return home === undefined
    ? null
    : {
        message: `"${home}" is not expanded, because no shell runs this command.`,
        fix: 'Write the full path, or make it a parameter.',
      };
};

/** `find … -exec PROGRAM … ;` has a semicolon of its own. */
function endsExec(argv: readonly string[], index: number): boolean {
  return argv[index] === ';' && argv.slice(0, index).some((arg) => /^-(?:exec|execdir|ok|okdir)$/u.test(arg));
}

export const shellSyntaxInArgv: Judge = (found) => {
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
        message: `"${word}" has no effect here, because no shell runs this command.`,
        fix: 'Use pipe, stdin, or several steps.',
      };
};

/** Behind `ssh`, the words that load a secret are still there. */
const loadsSecret = ({ program, args }: ProgramUse['command']): boolean =>
  withoutSecretLoader([program, ...args]).length <= args.length;

export const shell: Judge = ({ command }) =>
  (isShell(command.program) &&
    !loadsSecret(command) &&
    (inlineShellScript(command.program, command.args) !== null ||
      (positionalArguments(command.args).length === 0 &&
        !command.args.some((arg) => /^--(?:version|help)$/u.test(arg))))) ||
  (command.program === 'su' && inlineShellScript('su', command.args) !== null)
    ? {
        message: `${command.program} runs its commands as text: values can be misread, and the record does not show the commands.`,
        fix: 'Write each program in run, and connect them with pipe or stdin.',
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

/** Programs of a package that happen to be scripts: nobody here wrote them. */
const PACKAGED =
  /^\/usr\/(?!local\/(?!bin\/docker-entrypoint))|^\/opt\/(?:bitnami|[\w.-]+\/bin)\/|^(?:kafka-[\w-]+|connect-\w+|zk\w+|zookeeper-[\w-]+|catalina|kc|acme|standalone|jboss-cli|docker-entrypoint)\.sh$/u;

/** Whether readiness compares the file with a digest: then it is the program that was approved. */
function isPinned(draft: RunbookDraft, file: string): boolean {
  return draft.runbook.checks.some(({ block }) => {
    if (block.kind !== 'file' && block.kind !== 'dir' && block.kind !== 'manifests') return false;
    const compared =
      block.kind === 'manifests' ? block.how === 'sums' : block.sha256 !== undefined || block.sums !== undefined;
    return compared && (block.kind === 'file' ? file === block.path : file.startsWith(`${block.path}/`));
  });
}

export const opaqueScript: Judge = ({ subject, command, used }) => {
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
  return file === undefined || PACKAGED.test(file) || command.inside.some(isShell) || isPinned(subject.draft, file)
    ? null
    : {
        message: `The commands in ${file} cannot be seen in the runbook, in approvals or in the record.`,
        fix: 'Write the commands as steps. If you need the script, check its SHA-256 first.',
      };
};

export const shellWord: Judge = ({ used, command }) => {
  if (command.inside.length > 0 && isReadByShell(command)) return null;
  const word =
    used.commands[0] === command && command.index > 0
      ? (used.argv[0] ?? '')
      : command.program === 'cd' || command.program === 'export' || command.program === 'set'
        ? command.program
        : null;
  return word === null
    ? null
    : { message: `${word} is a shell command, not a program.`, fix: 'Use cwd or env in the step.' };
};

/** The program itself, or the script that an interpreter is given, when it is looked up from a folder. */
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

/** What they are given lies in an archive, or in a folder that they are told; only the archive itself is looked up. */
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

/** Files that are read from the folder in which the program starts: arguments, and the program itself. */
export const relativePath: Judge = (found) => {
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
  // `logs -f` follows.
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
        message: `${path} is searched in the working folder of the step ({{run_dir}}, or cwd).`,
        fix: 'Write {{runbook_dir}}/… or an absolute path.',
      };
};

const PLACEHOLDER = /X{3,}|(?<![A-Za-z])x{3,}(?![A-Za-z])|YYYY-?MM-?DD|HHMMSS|_{4,}|<[A-Za-z][\w.-]*>|\bCHANGE_?ME\b/u;

/** Formats of dates and patterns in SQL are what they look like. */
const DATE_FORMAT = /\b(?:to_char|to_date|to_timestamp|date_format|strftime|parsedatetime)\s*\(|\blike\s+'/iu;

export function findPlaceholder(text: string): string | null {
  if (DATE_FORMAT.test(text)) return null;
  return PLACEHOLDER.exec(text)?.[0] ?? null;
}

export const placeholder: Judge = (found) => {
  if (!isInnermost(found) || TEXT_TOOLS.has(found.command.program)) return null;
  const word = found.used.argv.find(
    (arg) => findPlaceholder(arg) !== null && !/^<\w+>$/u.test(arg) && !arg.includes('mktemp'),
  );
  return word === undefined || ['mktemp'].includes(found.command.program)
    ? null
    : { message: `"${word}" contains a placeholder: ${findPlaceholder(word) ?? ''}.`, fix: 'Make it a parameter.' };
};
