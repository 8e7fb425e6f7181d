/** Knows the commands that change nothing. Any other command, including a known one behind a wrapper, may do anything. */
import { readShell } from '../../../base/shell/read-shell.ts';
import { ASSIGNMENT, kubectlOperands } from '../commands.ts';

export interface SimpleCommand {
  words: readonly string[];
  /** The files that its output is redirected to. */
  outputs: readonly string[];
}

/** No option makes one of these write a file, start a program or connect to a server. */
const LOCAL_PROGRAMS: ReadonlySet<string> = new Set(
  `: [ basename bzcat cat cd cmp cut df diff dirname du echo exit export false free grep head id jq ls lsblk md5sum
  printenv printf ps pwd readlink realpath say seq set sha1sum sha256sum sha512sum sleep stat tail test tr true uname
  uptime wc which whoami xzcat zcat`.split(/\s+/u),
);

/** Each pattern matches the arguments, joined with spaces. */
const LOCAL_USES: ReadonlyMap<string, RegExp> = new Map([
  ['date', /^(?:-[uI]\w* ?)*(?:\+(?!.* -).*)?$/u],
  ['gunzip', /^(?:-[ct](?: |$)|$)/u],
  ['gzip', /^(?:-d?[ct]d?(?: |$)|$)/u],
  ['hostname', /^(?:-[fsI])?$/u],
  ['sort', /^(?:-[hnruV]+ ?)*$/u],
]);

const CONTAINER_QUERY = /^(?:ps|images|inspect|logs|info|version|compose (?:ps|logs)|(?:volume|network) ls)(?: |$)/u;
const QUERIES: ReadonlyMap<string, RegExp> = new Map([
  ['aws', /^(?:--(?:profile|region|output)[ =]\S+ )*(?:\w[\w-]* (?:describe-|list-|wait )|s3 ls\b|sts get-caller-)/u],
  ['dig', /^/u],
  ['docker', CONTAINER_QUERY],
  ['helm', /^(?:list|ls|status|history|get|version)(?: |$)/u],
  ['host', /^/u],
  ['kubectl', /^(?:get|describe|logs|top|wait|version|rollout (?:status|history)|config current-context)(?: |$)/u],
  ['nc', /^-v?zv? /u],
  ['nslookup', /^/u],
  ['psql', /^--version$/u],
  ['pg_isready', /^/u],
  ['ping', /^/u],
  ['podman', CONTAINER_QUERY],
  ['restic', /^(?:-r \S+ )?(?:snapshots|ls|stats)(?: |$)/u],
  ['systemctl', /^(?:status|show|cat|is-\w+|list-[\w-]+)(?: |$)/u],
  ['vault', /^status(?: |$)/u],
  ['velero', /^(?:backup|restore|schedule) (?:get|describe|logs)(?: |$)/u],
]);

const NO_FILE = /^\/dev\/(?:null|stdout|stderr)$/u;

/** Returns the commands of a `bash -c` script, or else the command itself. */
export function simpleCommandsOf(argv: readonly string[]): SimpleCommand[] {
  const [program = '', option, script] = argv;
  const whole = [{ words: argv, outputs: [] }];
  if (!['bash', 'sh'].includes(program) || option !== '-c' || script === undefined) return whole;
  const commands = [...readShell(script)];
  if (commands.some(({ found }) => found === 'guessed')) return whole;
  return commands.map(({ words, files = [] }) => ({
    words,
    outputs: files.filter(({ path, isWritten }) => isWritten && !NO_FILE.test(path)).map(({ path }) => path),
  }));
}

export const withoutSudo = (words: readonly string[]): readonly string[] =>
  words[0] === 'sudo' && words.length > 1 ? words.slice(1) : words;

/** Returns true if the program changes nothing, and reaches no other system. */
export function onlyReadsLocally(words: readonly string[]): boolean {
  const [program = '', ...args] = withoutSudo(words);
  if (LOCAL_PROGRAMS.has(program) || words.every((word) => ASSIGNMENT.test(word))) return true;
  return LOCAL_USES.get(program)?.test(args.join(' ')) === true;
}

function isQuery(words: readonly string[]): boolean {
  const [program = '', ...args] = withoutSudo(words);
  const request = program === 'kubectl' ? kubectlOperands(args) : args;
  return QUERIES.get(program)?.test(request.join(' ')) === true;
}

export function isReadOnly(argv: readonly string[]): boolean {
  return simpleCommandsOf(argv).every(
    ({ words, outputs }) => outputs.length === 0 && (onlyReadsLocally(words) || isQuery(words)),
  );
}
