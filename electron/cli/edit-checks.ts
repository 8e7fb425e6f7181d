/** The options of `system set` that edit the list of health checks. */
import { resolve } from 'node:path';
import { CheckEdit, type NewCheck } from '../contract/check-edits.ts';
import { NO_CHECK } from '../contract/check-settings.ts';
import { EngineError } from '../contract/errors.ts';
import { EXIT, type ExitStatus } from '../contract/exit-codes.ts';
import { Protocol } from '../contract/health-checks.ts';
import { describeHealth, hasOpenChecks, summariseHealth } from '../contract/health-results.ts';
import { describeSaved } from '../contract/system-settings.ts';
import type { DataFolder } from '../engine/data-folder/open/open-data-folder.ts';
import { invalid } from '../engine/features/editing/edit-system.ts';
import { requireStored } from '../engine/features/system-settings/change-system.ts';
import { editChecks } from '../engine/features/system-settings/edit-checks.ts';
import { viewSettings } from '../engine/features/system-settings/view-settings.ts';
import { type CheckOptions, readCheck } from './add-system/options.ts';
import type { CliCommand } from './cli-command.ts';
import { typedDuration } from './option-values.ts';
import { actorName } from './keys-input.ts';
import { printHealthRows } from './health-text.ts';
import { readVariable } from './secret-input.ts';
import type { Session } from './session.ts';

export interface CheckListOptions extends CheckOptions {
  checkScript?: string;
  scriptFile: string[];
  scriptEnv: string[];
  checkPage?: string;
  expectStatus?: string;
  checkProtocol?: string;
  checkDns?: string;
  expectRefusal?: boolean;
  checkName?: string;
  checkWithin?: string;
  safe?: boolean;
  markSafe: string[];
  markUnsafe: string[];
  removeCheck: string[];
  proposeChecks?: boolean;
  by?: string;
}

const ADDING = ['--check-script', '--check-page', '--check-protocol', '--check-dns'];
const DIRECT = ['--health-check', '--check-query', '--check-command'];
/** Each of the others only applies together with one of these. */
const DETAILS: Readonly<Record<string, readonly string[]>> = {
  '--script-file': ['--check-script'],
  '--script-env': ['--check-script'],
  '--expect': ['--check-page', ...DIRECT],
  '--expect-status': ['--check-page'],
  '--expect-refusal': ['--check-page', '--check-protocol'],
  '--check-database': ['--check-query'],
  '--check-name': [...ADDING, ...DIRECT],
  '--check-within': ADDING,
  '--safe': ADDING,
};
const CHANGING = ['--mark-safe', '--mark-unsafe', '--remove-check', '--propose-checks'];
const OF_LIST = [...ADDING, ...CHANGING, ...Object.keys(DETAILS)].filter(
  (flag) => flag !== '--expect' && flag !== '--check-database',
);

export function withCheckListOptions(command: CliCommand): CliCommand {
  return command
    .option(
      '--check-name <name>',
      'name the new check; --health-check, --check-query or --check-command is then added to the list',
    )
    .option('--check-script <file>', 'add a script as a check from a client; each ok or not ok line is a result')
    .repeatableOption('--script-file <file>', 'store this file with the script, which finds it in its working folder')
    .repeatableOption('--script-env <variable>', 'store this environment variable with the script')
    .option('--check-page <url>', 'add a check that requests this page as a client')
    .option('--expect-status <status>', 'HTTP status that --check-page must get (default: 200)')
    .option(
      '--check-protocol <name[:port]>',
      `add a check that connects as a client of this protocol: ${Protocol.options.join(', ')}`,
    )
    .option('--expect-refusal', 'the page or the port must turn the client away')
    .option('--check-dns <zone>', "add a check of the zone's names that lead to your servers")
    .option(
      '--check-within <duration>',
      'repeat the new check on a new site for this long (default: 30s)',
      typedDuration,
    )
    .option('--safe', 'the new check changes nothing, so it may also run on production')
    .repeatableOption('--mark-safe <check>', 'let a check run on production')
    .repeatableOption('--mark-unsafe <check>', 'keep a check away from production')
    .repeatableOption('--remove-check <check>', 'remove a check by its name')
    .option('--propose-checks', 'add the checks that need no secret, and pass on production');
}

export const editsCheckList = (flags: readonly string[]): boolean => flags.some((flag) => OF_LIST.includes(flag));

function requireValidFlags(flags: readonly string[]): void {
  const known = [...OF_LIST, ...DIRECT, ...Object.keys(DETAILS), '--all', '--by'];
  const other = flags.find((flag) => !known.includes(flag));
  if (other !== undefined)
    throw invalid(`The list of health checks cannot be changed together with ${other}.`, 'Run one command for each.');
  const kinds = flags.filter((flag) => ADDING.includes(flag) || DIRECT.includes(flag));
  if (kinds.length > 1) throw invalid('The options describe several health checks.', 'Run one command for each.');
  if (kinds.some((flag) => DIRECT.includes(flag)) && !flags.includes('--check-name'))
    throw invalid(`The option ${kinds.join()} needs a name here.`, 'Add --check-name NAME.');
  for (const [flag, needed] of Object.entries(DETAILS))
    if (flags.includes(flag) && !needed.some((one) => flags.includes(one)))
      throw invalid(`The option ${flag} does not apply here.`, `Use it with ${needed.join(' or ')}.`);
}

export function readScriptOptions({ io }: Session, script: string, options: CheckListOptions) {
  const encoder = new TextEncoder();
  const files = options.scriptFile.map((file) => resolve(io.cwd, file));
  const variables = options.scriptEnv.map((name) => ({ name, value: encoder.encode(readVariable(io, name)) }));
  return { path: resolve(io.cwd, script), files, variables };
}

/** The schema of the edit validates the values. */
function readNewCheck(session: Session, folder: DataFolder, system: string, options: CheckListOptions): unknown {
  const { checkScript: script, checkPage: page, checkProtocol: exchange, checkDns: dns } = options;
  const common = { name: options.checkName, safe: options.safe, within: options.checkWithin };
  const refused = options.expectRefusal;
  if (script !== undefined) return { script: { ...common, ...readScriptOptions(session, script, options) } };
  if (page !== undefined) {
    const status = options.expectStatus === undefined ? undefined : Number(options.expectStatus);
    return { client: { page, status, contains: options.expect, refused, ...common } };
  }
  if (exchange !== undefined) {
    const [protocol, port] = exchange.toLowerCase().split(':');
    if (!Protocol.safeParse(protocol).success)
      throw invalid(
        `The protocol ${exchange} is not known.`,
        `Use one of ${Protocol.options.join(', ')}, or a script.`,
      );
    return { client: { protocol, port: port === undefined ? undefined : Number(port), refused, ...common } };
  }
  if (dns !== undefined) return { client: { dns, ...common } };
  if (options.checkName === undefined) return undefined;
  const { sql_databases: data, check_kinds } = viewSettings(requireStored(folder, system));
  return { direct: readCheck({ data, check_kinds }, NO_CHECK, options), name: options.checkName } satisfies NewCheck;
}

/** Returns status 1 if a new check fails on production, or is not verified there. */
export async function editCheckList(
  session: Session,
  folder: DataFolder,
  request: { systems: string[]; options: CheckListOptions; flags: readonly string[]; signal: AbortSignal },
): Promise<ExitStatus> {
  const { systems, options, flags, signal } = request;
  const { terminal } = session;
  requireValidFlags(flags);
  const mark = (titles: string[], isSafe: boolean) => titles.map((title) => [title, isSafe] as const);
  const marks = [...mark(options.markSafe, true), ...mark(options.markUnsafe, false)];
  const { data: edit, error } = CheckEdit.safeParse({
    systems,
    add: readNewCheck(session, folder, systems[0] ?? '', options),
    remove: options.removeCheck,
    safe: Object.fromEntries(marks),
    propose: options.proposeChecks,
  });
  if (edit === undefined)
    throw new EngineError('usage', 'A value of the health check is invalid.', {
      hint: 'Check its name, URL, status, port, zone or duration. To list the options, run: blackstart system set --help',
      cause: error,
    });
  const saved = await editChecks(folder, edit, { by: actorName(options.by), signal });
  terminal.document({ systems, ...saved });
  terminal.line(describeSaved(saved.signed));
  const summary = summariseHealth(saved.production);
  if (saved.production.length > 0) terminal.line(`On production: ${describeHealth(summary)}`);
  printHealthRows(terminal, saved.production);
  terminal.line(...saved.warnings);
  return hasOpenChecks(summary) ? EXIT.bad : EXIT.good;
}
