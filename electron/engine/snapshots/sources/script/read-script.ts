/**
 * The POSIX shell script that answers every request to a production host. It is either sent at each login or installed
 * as a forced command. A request can only call a function named `do_VERB`, and none of them writes.
 *
 * The script greets with `blackstart-read PROTOCOL TIME SUBJECT CAPABILITIES`. A request is the line `MARK VERB COUNT`,
 * then COUNT arguments, one on each line. The answer is the verb's output, `\nMARK STATUS `, its error output and
 * `\nMARK `. With the mark `-`, the output is not framed and the script ends.
 *
 * An installed script is refused at login if it lacks one of today's capabilities, so no reader has to ask for them.
 */
import { hash } from 'node:crypto';
import { shellText } from '../../../../contract/quoting.ts';
import { SNAPSHOT_LIMITS } from '../../../../contract/snapshot.ts';
import { formatAssignments } from '../../../base/shell/assignments.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import { SERVER_ENGINES, type EngineWithServer, ENGINES } from '../../../databases/registry.ts';
import { ADDRESSING, SERVER_PRODUCTS, ServerProduct } from '../../../../contract/databases.ts';

export interface HostAnswer {
  status: number;
  stdout: Buffer;
  stderr: string;
  /** True if the request is outside the scope of the forced command. */
  isRefused: boolean;
}

/** What a script is about, such as one Compose project. */
export interface Subject {
  /** Shell code that defines the verbs, in addition to those for files. */
  verbs: string;
  /** The shell variables of that code. They identify the subject: a script with other values is refused. */
  variables: Readonly<Record<string, string>>;
  /** An argv prefix for the shell that runs the script over SSH. */
  launcher?: readonly string[];
  /** A snapshot is complete without these, so a read-only key need not have them. */
  optionalVerbs?: readonly string[];
}

/** What a forced command may read, apart from what the project's containers use. */
export interface ReadScope {
  paths: readonly string[];
  images: readonly string[];
  /** The units that belong to the system without being its subject, such as its database server. */
  units: readonly string[];
  /** The files, variables and pages of the proxies that can reach the system, and the names of its outside databases. */
  routing?: readonly string[];
}

export const GREETING = 'blackstart-read';
/** Changes only with the framing of requests and answers. */
export const PROTOCOL = '2';
/** The exit status of a request that the script does not allow. */
export const REFUSED = 77;
/** A listing is cut off after this many bytes of paths. */
export const LISTING_BYTES = 400_000;
/** The verbs for files whose first argument must be in the scope. */
export const PATH_VERBS = ['stat', 'list', 'link', 'read', 'size', 'search'];

/** What the script knows besides its verbs. */
const CAPABILITIES = SERVER_ENGINES.map(({ id }) => `database:${id}`);

const GUARDS = scriptFile(new URL('./guards.sh', import.meta.url));
const FILE_VERBS = scriptFile(new URL('./file-verbs.sh', import.meta.url));
const TREE_VERBS = scriptFile(new URL('../measure/files/verbs.sh', import.meta.url));
const SERVER_VERBS = scriptFile(new URL('./server-verbs.sh', import.meta.url));
const SERVE = scriptFile(new URL('./serve.sh', import.meta.url));

export function subjectDigest({ variables }: Subject): string {
  const canonical = JSON.stringify(variables, Object.keys(variables).sort());
  return hash('sha256', canonical).slice(0, 16);
}

const asLines = (values: readonly string[] = []): string => values.filter((value) => !value.includes('\n')).join('\n');

function caseOf({ id, server }: EngineWithServer): string {
  const products = ServerProduct.options.filter((product) => SERVER_PRODUCTS[product].engine === id);
  const account = shellText(ADDRESSING[id].account ?? '');
  return `${products.join(' | ')}) account=${account} needs_command=${server.needsCommand === true ? 'yes' : ''} script=${shellText(server.readScript)} ;;`;
}

const FILE_KINDS = ENGINES.flatMap(
  ({ id, file }) => file?.endings.map((ending) => `${id} ${ending} ${file.header}`) ?? [],
);

/**
 * Defines the shell function `reader`. Given an engine or a product, it sets `$script` to the engine's read script, and
 * `$account` to the OS account that may log in without a password. It also defines `$file_kinds`, which has the
 * engine, a name ending and the header of a database file on each line.
 */
const DATABASE_SCRIPTS = [
  `file_kinds=${shellText(FILE_KINDS.join('\n'))}`,
  'reader() { case $1 in',
  ...SERVER_ENGINES.map(caseOf),
  '*) refuse "$1" ;;',
  'esac; }',
].join('\n');

const codeOf = ({ verbs }: Subject): string =>
  [GUARDS, DATABASE_SCRIPTS, FILE_VERBS, TREE_VERBS, SERVER_VERBS, verbs, SERVE].join('\n\n');

const verbsOf = (subject: Subject): string[] => codeOf(subject).match(/(?<=^do_)\w+(?=\(\))/gmu) ?? [];

const offeredBy = (subject: Subject): string[] => [...verbsOf(subject), ...CAPABILITIES];

/** A read-only key that lacks one of these is too old. */
export const capabilitiesOf = (subject: Subject): string[] =>
  offeredBy(subject).filter((one) => subject.optionalVerbs?.includes(one) !== true);

/** @param scope Null for an ordinary login, which can read everything anyway. */
export function readScript(subject: Subject, scope: ReadScope | null): string {
  const variables = {
    ...subject.variables,
    restricted: scope === null ? '' : 'yes',
    paths: asLines(scope?.paths),
    images: asLines(scope?.images),
    related: asLines(scope?.units),
    routing: asLines(scope?.routing),
    verbs: asLines(verbsOf(subject)),
    greeting: GREETING,
    protocol: PROTOCOL,
    subject: subjectDigest(subject),
    capabilities: offeredBy(subject).join(' '),
    refused_status: REFUSED,
    listing_bytes: LISTING_BYTES,
    // The extra byte shows that a file is too large.
    file_bytes: SNAPSHOT_LIMITS.fileBytes + 1,
  };
  return [...formatAssignments(variables), codeOf(subject)].join('\n');
}

export function encodeRequest(mark: string, verb: string, args: readonly string[]): string {
  const escaped = args.map((arg) => arg.replaceAll('\\', '\\\\').replaceAll('\n', '\\n').replaceAll('\0', ''));
  return [`${mark} ${verb} ${args.length}`, ...escaped, ''].join('\n');
}
