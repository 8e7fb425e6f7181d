/** The options of `system add`. Each answers one of its prompts. */
import { type AddSettings, type ProposedData, type SystemProposal, withCover } from '../../contract/add-system.ts';
import { EngineError } from '../../contract/errors.ts';
import { answerProblem, splitList } from '../../contract/system-answers.ts';
import type { CliCommand } from '../cli-command.ts';
import { type SourceOptions, withSourceOptions } from '../prove/open-backup.ts';
import { namesSnapshot, optionsOfServer, withLogin, withNamedSnapshot } from './outside-options.ts';
import { type CheckSettings, isSameCheck, NO_CHECK, pickCheck } from '../../contract/check-settings.ts';
import { SOURCE_FLAGS } from '../prove/repeated-tests.ts';
import { parseHostAddress } from '../../contract/host-address.ts';
import { Example } from '../../contract/demo.ts';
import { DEFAULT_TOKEN_HEADER } from '../../contract/health-check-auth.ts';

export interface CheckOptions {
  healthCheck?: string;
  expect?: string;
  checkHeader?: string;
  checkUser?: string;
  checkTokenEnv?: string;
  checkTokenFile?: string;
  checkQuery?: string;
  checkDatabase?: string;
  checkCommand?: string;
}

export interface AddOptions extends SourceOptions, CheckOptions {
  all?: boolean;
  withoutServer?: boolean;
  from?: string;
  time?: string;
  template?: string;
  param?: string[];
  project?: string;
  unit: string[];
  via?: string;
  identity?: string;
  sudo?: boolean;
  kubeconfig?: string;
  sandbox?: string;
  sandboxRegistry?: string;
  image?: string[];
  acceptHostKey: string[];
  backups?: string[];
  backupsFromJobs?: boolean;
  backupFor: string[];
  databaseLogin: string[];
  exclude: string[];
  paused?: string;
  masterKey?: string;
  notNeeded: string[];
  acceptUnverifiedText?: boolean;
  rto?: string;
  rpo?: string;
  dependsOn: string[];
  into?: string;
  by?: string;
  sign?: boolean;
  rehearse: boolean;
  yes?: boolean;
  ignore?: string[];
  nightly?: boolean;
  /** These global options are passed on to the nightly run. */
  runbooks?: string[];
  devicePassphraseFile?: string;
  vaultPassphraseFile?: string;
}

/** With --all, each of their values starts with the name of a system and a slash. */
const PAIR_OPTIONS = ['exclude', 'backupFor', 'databaseLogin', 'notNeeded'] as const;
const PAIR_EXAMPLES: Readonly<Record<string, string>> = {
  '--backup-for': 'uploads=/mnt/nas/uploads',
  '--location': 'database=/mnt/nas/shop',
  '--second-location': 'database=/media/usb/shop',
  '--contact': 'Kim=kim@example.com',
  '--param': 'workload=deployment/web',
  '--database-login': 'shop=dbadmin',
};
const OF_ONE_SYSTEM = [
  'template',
  'project',
  'unit',
  'image',
  'paused',
  'masterKey',
  'healthCheck',
  'expect',
  'checkHeader',
  'checkUser',
  'checkTokenEnv',
  'checkTokenFile',
  'checkQuery',
  'checkDatabase',
  'checkCommand',
  'dependsOn',
] as const;

export function withCheckOptions(command: CliCommand): CliCommand {
  return command
    .option('--health-check <url>', 'check a page, with the real host name (optional for a server)')
    .option('--check-token-env <variable>', 'send this token or password with that request, and store it')
    .option('--check-token-file <file>', 'read that token or password from a file')
    .option('--check-header <header>', `header that carries the token (default: "${DEFAULT_TOKEN_HEADER}")`)
    .option('--check-user <name>', 'use basic authentication as this user instead')
    .option('--check-query <sql>', 'check with a query, which must return a number above 0 or the expected text')
    .option('--check-database <name>', 'database that --check-query runs in, if there are several')
    .option('--check-command <command>', 'check with a shell command on the rebuilt server')
    .option('--expect <text>', 'text that the page or the output must contain');
}

export function withAddOptions(command: CliCommand): CliCommand {
  command
    .option('--all', 'add everything on the server or cluster that is not a system yet')
    .option('--without-server', 'with --all, leave the server system deselected')
    .option(
      '--from <source>',
      'ssh://[USER@]HOST[:PORT], kubernetes://CONTEXT[/NAMESPACE], or the path of a Compose file',
    )
    .option('--template <example>', `adopt the procedure of a built-in example: ${Example.options.join(', ')}`)
    .repeatableOption('--param <name=value>', 'a parameter of the template (default: from the scan)')
    .option('--project <name>', 'Compose project, if the host has several (default: the one named like the system)')
    .repeatableOption('--unit <name>', 'systemd service that belongs to the system')
    .option('--via <host>', 'SSH jump host')
    .option('--identity <file>', 'SSH private key (default: your SSH agent and configuration)')
    .option('--sudo', 'use passwordless sudo on the host')
    .option('--kubeconfig <file>', 'kubeconfig that defines the context (default: KUBECONFIG, or ~/.kube/config)')
    .repeatableOption('--accept-host-key <fingerprint>', 'trust the host key with this SHA256 fingerprint')
    .option('--backups <path...>', 'backup files, folders or repositories (default: those already tested here)')
    .option('--backups-from-jobs', "contact the repositories that the server's backup jobs name, without asking")
    .repeatableOption(
      '--backup-for <data=path>',
      'the backup of one database, volume or folder; snapshot:NAME for a managed database',
    )
    .repeatableOption(
      '--database-login <data=login>',
      'administrator or ssh://USER@HOST of a database outside the cluster',
    )
    .timeOption('--time <time>', 'for a lost server, use the last restore point before this time')
    .repeatableOption('--exclude <name=reason>', 'leave out a service, or data that needs no backup')
    .repeatableOption('--ignore <item=reason>', 'state why something on the server needs no protection')
    .option('--paused <names>', 'comma-separated services that stay stopped after a rebuild (default: the jobs)')
    .option('--master-key <secret>', 'name of the secret that the application encrypts its data with')
    .repeatableOption('--not-needed <what=reason>', 'state why the system needs no "tls" or no "master-key"');
  withCheckOptions(command)
    .option('--accept-unverified-text', 'continue if that text was not found on the live page or in the backups')
    .option('--rto <duration>', 'recovery time objective: the longest downtime that you accept (default: 4h)')
    .option(
      '--rpo <duration>',
      'recovery point objective: how much recent data you can afford to lose (default: from the age of the backups)',
    )
    .repeatableOption('--depends-on <systems>', 'comma-separated systems that must be running before it is recovered')
    .option('--sandbox <address>', 'ssh://USER@HOST or kubernetes://CONTEXT for rehearsals; never production')
    .option('--sandbox-registry <registry>', 'HOST[:PORT][/PREFIX] that the sandbox pulls from (default: this laptop)')
    .repeatableOption('--image <name>', 'another image for a namespace to store, such as its database for rehearsals')
    .option('--into <folder>', 'folder for the system file and runbooks (default: the current folder)')
    .option('--by <name>', 'your name, recorded in the audit log (default: your username)')
    .option('--sign', 'sign the files without showing them')
    .option('--no-rehearse', 'skip the rehearsal')
    .option('--nightly', 'schedule the nightly test on this laptop; --yes alone does not')
    .option('--no-nightly', 'do not propose the nightly test')
    .option('--yes', 'accept the proposal without prompting');
  return withSourceOptions(command);
}

/** @throws EngineError `usage` */
export function splitPair(flag: string, pair: string): [name: string, value: string] {
  const [, name, value] = /^([^=]+)=(.*\S.*)$/su.exec(pair) ?? [];
  if (name !== undefined && value !== undefined) return [name.trim(), value.trim()];
  throw new EngineError('usage', `The value of ${flag} must be a name, an equals sign and a value.`, {
    hint: `For example: ${flag} ${PAIR_EXAMPLES[flag] ?? "NAME='the reason'"}`,
  });
}

/**
 * Checks what can be checked before the slow scan.
 * @throws EngineError `usage`
 */
export function requireValidOptions(name: string | undefined, options: AddOptions): void {
  const isAll = options.all === true;
  if (isAll === (name !== undefined))
    throw new EngineError('usage', 'Exactly one of a system name and --all is required.', {
      hint: 'To add a whole server, run: blackstart system add --all --from ssh://USER@HOST',
    });
  if (name !== undefined && !/^\s*\P{L}*[a-z]/iu.test(name.normalize('NFKD')))
    throw new EngineError('usage', 'The system name must contain a letter from A to Z.', {
      hint: 'Use a name such as shop.',
    });
  if (options.time !== undefined && rootBackupOf(options) === undefined)
    throw new EngineError('usage', 'The option --time is for a lost server.', {
      hint: 'Use it with --all and --backups, and without --from.',
    });
  const single = OF_ONE_SYSTEM.find((field) => isAll && [options[field] ?? []].flat().length > 0);
  if (single !== undefined)
    throw new EngineError('usage', `The option ${flagOf(single)} is for one system, so it cannot be used with --all.`, {
      hint: 'Add the server first. Then use the option with: blackstart system add NAME',
    });
  for (const field of [...PAIR_OPTIONS, 'ignore', 'param'] as const)
    for (const pair of options[field] ?? []) splitPair(flagOf(field), pair);
  if (options.sandbox !== undefined && sandboxServerOf(options) === undefined) readSandbox(options.sandbox);
}

/** @throws EngineError `usage` */
export function requireValidObjectives(options: AddOptions): void {
  for (const field of ['rto', 'rpo'] as const) {
    const typed = options[field];
    const hint = typed === undefined ? null : answerProblem(field, typed);
    if (hint !== null) throw new EngineError('usage', `The value of --${field} is not a duration.`, { hint });
  }
}

/** @throws EngineError `usage` */
export function readTemplate({ template, param = [] }: AddOptions): Example | undefined {
  const example = Example.safeParse(template?.toLowerCase()).data;
  if (example !== undefined || (template === undefined && param.length === 0)) return example;
  const problem =
    template === undefined ? 'The option --param requires --template.' : `Template "${template}" was not found.`;
  throw new EngineError('usage', problem, { hint: `Use --template with one of: ${Example.options.join(', ')}.` });
}

/** Without a source, the first backup is that of a lost server's root. */
export const rootBackupOf = ({ all, from, backups }: Partial<AddOptions>): string | undefined =>
  all === true && from === undefined ? backups?.[0] : undefined;

export const sandboxServerOf = ({ sandbox = '' }: Pick<AddOptions, 'sandbox'>): string | undefined =>
  sandbox.startsWith('ssh://') && parseHostAddress(sandbox) !== null ? sandbox : undefined;

/** @throws EngineError `usage` for an option that would be ignored, because production is not read. */
export function refuseSourceOptions(given: readonly string[]): void {
  const own = [
    '--backups',
    '--rto',
    '--rpo',
    '--depends-on',
    '--into',
    '--by',
    '--sign',
    '--rehearse',
    '--nightly',
    '--yes',
  ];
  const flag = given.find((one) => ![...own, ...SOURCE_FLAGS].includes(one.replace('--no-', '--')));
  if (flag !== undefined)
    throw new EngineError('usage', `The option ${flag} requires --from.`, {
      hint: 'Add --from, or remove the option. Without --yes, the command prompts for the objectives and the health check.',
    });
}

/** @throws EngineError `usage` */
export function requireKnownSystems(options: AddOptions, systems: readonly string[]): void {
  const isKnown = (pair: string): boolean => systems.some((system) => pair.startsWith(`${system}/`));
  const field = PAIR_OPTIONS.find((one) => options.all === true && !options[one].every(isKnown));
  if (field !== undefined)
    throw new EngineError('usage', `With --all, the value of ${flagOf(field)} must start with a system and a slash.`, {
      hint: `Use one of: ${systems.map((system) => `${system}/`).join(', ')}.`,
    });
}

export function withResolvedSystems(options: AddOptions, resolve: (name: string) => string): AddOptions {
  if (options.all !== true) return options;
  const resolved = { ...options };
  for (const field of PAIR_OPTIONS)
    resolved[field] = options[field].map((pair) => pair.replace(/^[^/=]+(?=\/)/u, resolve));
  return resolved;
}

export function optionsOfSystem(options: AddOptions, system: string): AddOptions {
  if (options.all !== true) return options;
  const own = { ...options };
  const prefix = `${system}/`;
  for (const field of PAIR_OPTIONS)
    own[field] = options[field].filter((pair) => pair.startsWith(prefix)).map((pair) => pair.slice(prefix.length));
  return own;
}

function unknownName(name: string, what: string, known: readonly string[]): EngineError {
  return new EngineError('usage', `The system has no single ${what} named ${name}.`, {
    hint: `Use one of: ${known.join(', ') || 'none'}.`,
  });
}

type WithData = { data: readonly Pick<ProposedData, 'id' | 'name' | 'stored_in'>[] } & Pick<
  SystemProposal,
  'small_folders'
>;

/** Accepts an id such as volume:uploads, or the name alone if it is unique. */
export function findData(
  { data, small_folders: small = [] }: WithData,
  name: string,
  others: readonly string[] = [],
): string {
  const isNamed = (one: { id: string; name: string }): boolean => one.id === name || one.name === name;
  // The volume of a database server is not listed itself, and stands for its database.
  const [item, second] = data.filter(data.some(isNamed) ? isNamed : ({ stored_in = [] }) => stored_in.some(isNamed));
  if (item !== undefined && second === undefined) return item.id;
  const stored = small.find(isNamed);
  if (stored !== undefined) return stored.id;
  throw unknownName(name, others.length > 0 ? 'service or data' : 'database, volume or folder', [
    ...others,
    ...data.map(({ id }) => id),
  ]);
}

/** @throws EngineError `usage` */
export function readServices({ services }: SystemProposal, list: string): string[] {
  const known = services.map(({ name }) => name);
  const wrong = splitList(list).find((name) => !known.includes(name));
  if (wrong !== undefined) throw unknownName(wrong, 'service', known);
  return splitList(list);
}

/** @throws EngineError `usage` */
export function readSandbox(address: string): string {
  const context = /^kubernetes:\/\/(.*?[^/])\/?$/su.exec(address)?.[1];
  if (context !== undefined) return context;
  throw new EngineError('usage', 'The value of --sandbox is not the address of a server or a cluster.', {
    hint: 'Use ssh://USER@HOST for a server, or kubernetes://CONTEXT for a cluster.',
  });
}

/** @throws EngineError `usage` */
function readAuth(proposed: CheckSettings['auth'], options: CheckOptions): CheckSettings['auth'] {
  const { checkHeader: header, checkUser: user } = options;
  const hasToken = (options.checkTokenEnv ?? options.checkTokenFile) !== undefined;
  if ((header ?? user) === undefined) return hasToken ? (proposed ?? { header: DEFAULT_TOKEN_HEADER }) : null;
  if ((header !== undefined && user !== undefined) || (!hasToken && proposed === null))
    throw new EngineError('usage', 'A login for the health check needs a token, and either a header or a user.', {
      hint: 'Use --check-token-env or --check-token-file, with --check-header or --check-user.',
    });
  return user === undefined ? { header: header ?? '' } : { user };
}

/** @throws EngineError `usage` */
export function readCheck(
  proposal: WithData & Pick<SystemProposal, 'check_kinds'>,
  proposed: CheckSettings,
  options: CheckOptions,
): CheckSettings {
  const { healthCheck: url, expect: text, checkQuery: query, checkDatabase: database, checkCommand: command } = options;
  const auth = readAuth(proposed.auth, options);
  const isPage = Boolean(url) || auth !== null;
  const isQuery = (query ?? database) !== undefined;
  if ([isPage, isQuery, command !== undefined].filter(Boolean).length > 1)
    throw new EngineError('usage', 'The options describe several health checks.', {
      hint: 'Use one of --health-check, --check-query and --check-command. To add more, run: blackstart system set --help',
    });
  if (command !== undefined) return { ...NO_CHECK, check: 'command', command, text: text ?? '' };
  if (isQuery) {
    const item = database === undefined ? '' : findData(proposal, database);
    return { ...NO_CHECK, check: 'query', query: query ?? '', query_database: item, text: text ?? '' };
  }
  if (url === '' && proposal.check_kinds.includes('none')) return NO_CHECK;
  const check = isPage || (Boolean(text) && proposed.check === 'none') ? 'page' : proposed.check;
  const kept = check === proposed.check ? proposed.text : '';
  return { ...pickCheck(proposed), check, url: url || proposed.url, text: text ?? kept, auth: auth ?? proposed.auth };
}

function optionsOfCheck({ check, url, text, auth, query, query_database: database, command }: CheckSettings): string[] {
  const expected = text === '' ? [] : ['--expect', text];
  switch (check) {
    case 'none':
      return ['--health-check', ''];
    case 'page': {
      const login = Object.entries(auth ?? {}).flatMap(([field, value]) => [`--check-${field}`, value]);
      return ['--health-check', url, ...login, ...expected];
    }
    case 'query':
      return ['--check-query', query, ...(database === '' ? [] : ['--check-database', database]), ...expected];
    case 'command':
      return ['--check-command', command, ...expected];
  }
}

/** @throws EngineError `usage` */
export function withOptions(proposal: SystemProposal, proposed: AddSettings, options: AddOptions): AddSettings {
  const { rto = proposed.rto, rpo = proposed.rpo } = options;
  let settings: AddSettings = {
    ...proposed,
    ...readCheck(proposal, proposed, options),
    rto,
    rpo,
    sandbox:
      options.sandbox === undefined || sandboxServerOf(options) !== undefined
        ? proposed.sandbox
        : readSandbox(options.sandbox),
    sandbox_registry: options.sandboxRegistry ?? proposed.sandbox_registry,
    accepts_unverified_text: options.acceptUnverifiedText === true,
  };
  const { image: images = [] } = options;
  if (images.length > 0) settings.images = [...new Set([...images, ...(proposed.images ?? [])])];
  if (options.paused !== undefined) settings.paused = readServices(proposal, options.paused);
  if (options.dependsOn.length > 0) settings.depends_on = options.dependsOn.flatMap(splitList);
  for (const [name, value] of (options.param ?? []).map((pair) => splitPair('--param', pair)))
    settings.template_values = { ...settings.template_values, [name]: value };
  if (options.masterKey !== undefined) settings.master_key = { secret: options.masterKey };
  for (const [what, reason] of options.notNeeded.map((pair) => splitPair('--not-needed', pair))) {
    if (what === 'tls') settings.no_tls = reason;
    else if (what === 'master-key') settings.master_key = { none: reason };
    else throw new EngineError('usage', `--not-needed does not accept "${what}".`, { hint: 'Use tls or master-key.' });
  }
  const itemNamed = (name: string) => proposal.data.find(({ id }) => id === findData(proposal, name));
  for (const [name, backup] of options.backupFor.map((pair) => splitPair('--backup-for', pair)))
    if (namesSnapshot(backup)) settings = withNamedSnapshot(settings, itemNamed(name), backup);
  for (const [name, login] of options.databaseLogin.map((pair) => splitPair('--database-login', pair)))
    settings = withLogin(settings, itemNamed(name), login);
  const services = [
    ...proposal.services.map(({ name }) => name),
    ...(proposal.exclusions ?? []),
    ...Object.keys(proposal.settings.exclude),
  ];
  for (const [name, reason] of options.exclude.map((pair) => splitPair('--exclude', pair)))
    settings = withCover(settings, services.includes(name) ? name : findData(proposal, name, services), { reason });
  return settings;
}

/** Returns the given options that reach production and open the backups. None of them holds a secret. */
export function accessOptionsOf(options: AddOptions): string[] {
  const login = [
    'from',
    'template',
    'project',
    'unit',
    'via',
    'identity',
    'kubeconfig',
    'checkTokenEnv',
    'checkTokenFile',
  ] as const;
  const backups = [
    'passphraseFile',
    'passphraseEnv',
    'keyFile',
    'database',
    'stanza',
    'endpoint',
    'region',
    'credentials',
    'ca',
    'wal',
  ] as const;
  const given = [...login, ...backups].flatMap((field) =>
    [options[field] ?? []].flat().flatMap((value) => [flagOf(field), value]),
  );
  return options.sudo === true ? [...given, '--sudo'] : given;
}

const flagOf = (field: keyof AddOptions): string => `--${field.replace(/[A-Z]/gu, '-$&').toLowerCase()}`;

/** Returns the options that repeat every setting that differs from the proposal. */
export function optionsOf({ settings: proposed, data }: SystemProposal, settings: AddSettings): string[] {
  const { master_key: key } = settings;
  const ifChanged = (field: keyof AddSettings, ...words: string[]): string[] =>
    JSON.stringify(settings[field]) === JSON.stringify(proposed[field]) ? [] : words;
  return [
    ...data.flatMap(({ id, choices }) => {
      const chosen = choices.find((choice) => choice.id === settings.covers[id] && choice.id !== proposed.covers[id]);
      return chosen === undefined ? [] : ['--backup-for', `${id}=${chosen.backup}`];
    }),
    ...data.flatMap((item) => optionsOfServer(item, settings)),
    ...Object.entries(settings.exclude).flatMap(([name, why]) =>
      name in proposed.exclude ? [] : ['--exclude', `${name}=${why}`],
    ),
    ...ifChanged('paused', '--paused', settings.paused.join(',')),
    ...(key === null
      ? []
      : 'none' in key
        ? ifChanged('master_key', '--not-needed', `master-key=${key.none}`)
        : ifChanged('master_key', '--master-key', key.secret)),
    ...(settings.no_tls === '' ? [] : ifChanged('no_tls', '--not-needed', `tls=${settings.no_tls}`)),
    ...(isSameCheck(settings, proposed) ? [] : optionsOfCheck(settings)),
    ...ifChanged('rto', '--rto', settings.rto),
    ...ifChanged('rpo', '--rpo', settings.rpo),
    ...ifChanged('depends_on', '--depends-on', settings.depends_on.join(',')),
    ...(settings.sandbox === '' ? [] : ifChanged('sandbox', '--sandbox', `kubernetes://${settings.sandbox}`)),
    ...ifChanged('sandbox_registry', '--sandbox-registry', settings.sandbox_registry),
    ...(settings.images ?? []).flatMap((name) => (proposed.images?.includes(name) === true ? [] : ['--image', name])),
    ...Object.entries(settings.template_values ?? {}).flatMap(([name, value]) =>
      value === '' ? [] : ['--param', `${name}=${value}`],
    ),
    ...ifChanged('into', '--into', settings.into),
  ];
}
