/** Commands that show the key register and export documents from it. */
import { EngineError } from '../../contract/errors.ts';
import type { RecoveryKeyView, KeysView } from '../../contract/key-register.ts';
import { pluralize } from '../../contract/wording.ts';
import { listCalendarDates } from '../../engine/data-folder/exercises/calendar.ts';
import { renderCalendarFile } from '../../engine/data-folder/exercises/calendar-file.ts';
import { listDueCeremonies } from '../../engine/data-folder/exercises/due-ceremonies.ts';
import { readCalendar } from '../../engine/data-folder/exercises/read-calendar.ts';
import { inspectNetwork } from '../../engine/keys/register/network.ts';
import { renderKeyDocument } from '../../engine/keys/register/key-documents.ts';
import { quorumSentences } from '../../engine/keys/register/quorum-view.ts';
import { signVerification } from '../../engine/keys/register/record-verification.ts';
import { requireVerification } from '../../engine/keys/register/register.ts';
import { writeReport } from '../../engine/reports/run-report/write-report.ts';
import { viewPaperAlone } from '../../engine/features/recovery-plan/paper-alone.ts';
import { printPaperAlone } from './keys-secret-location.ts';
import { passphraseFromVariable } from '../keys-input.ts';
import { readPassphrase } from '../passphrase.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import type { Session } from '../session.ts';
import type { Colour, Terminal } from '../terminal.ts';
import { CliCommand } from '../cli-command.ts';
import { wholeNumber } from '../option-values.ts';
import { formatRegisterForDisplay } from '../../engine/keys/register/view-register.ts';
import { systemClock } from '../../engine/base/platform/clock.ts';

export function keysStatusCommand(): CliCommand {
  return new CliCommand('status')
    .description('show keys, backup coverage, custodians and due verifications; exits with 1 if a key is not reliable')
    .option('--key <id>', 'show only this key')
    .example('blackstart keys status --json')
    .handle((session, { key }: { key?: string }) => {
      const { terminal, reader } = session;
      const { view } = reader().escrow();
      const all = viewPaperAlone(reader(), systemClock().now());
      const paper =
        key === undefined
          ? all
          : {
              systems: [],
              secrets: [],
              warnings: all.warnings.filter(({ keys }) => keys.includes(key)),
              escrowed: all.escrowed.filter((one) => one.key === key),
            };
      const shown = key === undefined ? view : onlyKey(view, key);
      if (terminal.json) terminal.document({ ...shown, paper_alone: paper });
      else printStatus(terminal, shown);
      printPaperAlone(session, paper);
      return shown.state === 'bad' ? EXIT.bad : EXIT.good;
    });
}

type Shown = Omit<KeysView, 'ceremony'>;

function onlyKey(view: Shown, key: string): Shown {
  const keys = view.keys.filter((one) => one.key === key);
  const [found] = keys;
  if (found === undefined)
    throw new EngineError('not-found', `Recovery key "${key}" was not found on this laptop.`, {
      hint:
        view.keys.length === 0
          ? 'To enroll a key, run: blackstart keys enroll'
          : `Recovery keys: ${view.keys.map((one) => one.key).join(', ')}.`,
    });
  return {
    ...view,
    state: found.state,
    headline: found.title,
    detail: found.why,
    keys,
    due: found.due,
    history: view.history.filter((row) => row.key === key),
  };
}

const COLOUR: Readonly<Record<RecoveryKeyView['state'] | 'none', Colour>> = {
  good: 'green',
  warning: 'amber',
  bad: 'red',
  none: 'dim',
};

function printStatus(terminal: Terminal, shown: Shown): void {
  const { headline, detail, state, keys, due, away, combines } = formatRegisterForDisplay(shown);
  terminal.line(terminal.paint(COLOUR[state], headline));
  terminal.line(`  ${detail}`);
  if (keys.length === 0) terminal.line('  To split a key and print share sheets, run: blackstart keys create');
  for (const key of keys) printKey(terminal, key);
  for (const { custodian, until } of away)
    terminal.line(`Away: ${custodian}${until === null ? '' : ` until ${until}`}`);
  for (const { at, key, out, outcome, by, detail } of combines)
    terminal.line(
      terminal.paint(
        outcome === 'refused' ? 'dim' : 'amber',
        `Emergency reconstruction on ${at.slice(0, 10)} by ${by}: ${key ?? 'unenrolled key'}, output file ${out}, ${outcome === 'unknown' ? 'outcome unknown' : outcome}${detail ? ` (${detail})` : ''}`,
      ),
    );
  if (due.length > 0) terminal.line('Due');
  for (const { key, what, at, overdue, days } of due)
    terminal.line(
      `  ${at.slice(0, 10)}  ${overdue ? terminal.paint('red', days === 0 ? 'due now' : `${pluralize(-days, 'day', 'days')} overdue`) : `in ${pluralize(days, 'day', 'days')}`}  ${key}: ${what}`,
    );
}

function printKey(terminal: Terminal, key: RecoveryKeyView): void {
  terminal.line(`${terminal.paint('bold', key.title)} (${key.key}): ${terminal.paint(COLOUR[key.state], key.state)}`);
  for (const version of key.versions) {
    terminal.line(
      `  version ${version.version}, ${version.state}, ${version.scheme}${version.words === null ? '' : `, fingerprint: ${version.words}`}`,
    );
    if (version.state === 'retired') {
      const destroyed = version.shares.filter(({ state }) => state === 'destroyed').length;
      terminal.line(`    Recorded as destroyed: ${destroyed} of ${pluralize(version.total, 'share', 'shares')}.`);
      continue;
    }
    terminal.line(`    ${quorumSentences(version.quorum)}.`);
    for (const share of version.shares)
      terminal.line(
        `    ${share.slot.padEnd(10)} ${share.state.padEnd(12)} ${share.custody?.custodian ?? 'no custodian'}${share.custody?.place == null ? '' : `, ${share.custody.place}`}`,
      );
    for (const cell of key.matrix.filter((one) => one.version === version.version))
      terminal.line(
        `    on ${cell.set}: ${terminal.paint(COLOUR[cell.state], cell.words)}${cell.strength === null ? '' : `, ${cell.strength}`}${cell.at === null ? '' : `, ${cell.at.slice(0, 10)}`}`,
      );
  }
  if (key.source !== undefined) {
    const { run, matched_at: matchedAt } = key.source;
    terminal.line(`  Compared nightly with: ${run.join(' ')} (last match: ${matchedAt?.slice(0, 10) ?? 'never'})`);
  }
  for (const { severity, words } of key.alarms)
    terminal.line(`  ${terminal.paint(severity === 'bad' ? 'red' : 'amber', severity === 'bad' ? '✕' : '!')} ${words}`);
  for (const { version, generations } of key.versions)
    for (const { generation, enrolled_at } of generations.filter(({ outstanding }) => outstanding.length > 0))
      terminal.line(
        `  To record destroyed shares of ${enrolled_at.slice(0, 10)}, run: blackstart keys mark-destroyed --key ${key.key} --key-version ${version} --generation ${generation} --share NUMBER --how METHOD`,
      );
  const remedy = key.alarms.find((alarm) => alarm.remedy !== undefined)?.remedy;
  if (remedy !== undefined)
    terminal.line(`  To print new sheets, run: blackstart keys create --key ${key.key} --${remedy}`);
  if (key.alarms.some(({ kind }) => kind === 'unfinished'))
    terminal.line(`  To resume, run: blackstart keys read-back --key ${key.key}`);
}

type KeyDocumentKind = Parameters<typeof renderKeyDocument>[1];
interface ExportOptions {
  key?: string;
  keyVersion?: number;
  share?: number;
  id?: string;
  output?: string;
  by?: string;
  format?: 'html' | 'md' | 'csv';
}

async function writeDocument(
  session: Session,
  what: KeyDocumentKind,
  { key, keyVersion, share, id, output, format }: ExportOptions,
): Promise<void> {
  const { escrow, exportPaper } = await session.signing();
  const text = renderKeyDocument(escrow.host, what, { key, version: keyVersion, x: share, id, format }, exportPaper);
  writeOutput(session, text, output);
}

function writeOutput(session: Session, text: string, output: string | undefined): void {
  if (output === undefined || output === '-') {
    session.io.stdout.write(text);
    return;
  }
  writeReport(session.path(output), text);
  session.terminal.document({ path: session.path(output) });
  session.terminal.line(`Wrote ${session.path(output)}.`);
}

export function keysExportCommand(): CliCommand {
  return new CliCommand('export')
    .description(
      'export the fingerprints of the shares to a signed file that custodians can use to verify their shares',
    )
    .requiredOption('--key <id>', 'ID of the key, from "keys status"')
    .option('--key-version <n>', 'key version; default: the current version', wholeNumber())
    .requiredOption('-o, --output <file>', 'output file; - writes to standard output')
    .example('blackstart keys export --key ampora-master -o ampora-master.commitments')
    .handle((session, options: ExportOptions) => writeDocument(session, 'commitments', options));
}

export function keysCardCommand(): CliCommand {
  return new CliCommand('card')
    .description(
      'export printable custodian cards with share details, verification steps and due dates; no secrets included',
    )
    .requiredOption('--key <id>', 'ID of the key, from "keys status"')
    .option('--key-version <n>', 'version of the key, from "keys status"; each replacement adds one', wholeNumber())
    .option('--share <x>', 'export only this share; default: all shares', wholeNumber())
    .requiredOption('-o, --output <file>', 'HTML output file; - writes to standard output')
    .example('blackstart keys card --key ampora-master --share 2 -o card.html')
    .handle((session, options: ExportOptions) => writeDocument(session, 'card', options));
}

export function keysIcsCommand(): CliCommand {
  return new CliCommand('ics')
    .description('export the calendar of key ceremonies and exercises, like "exercises schedule --ics"')
    .option('--key <id>', 'export only the ceremonies of this key')
    .requiredOption('-o, --output <file>', '.ics output file; - writes to standard output')
    .example('blackstart keys ics -o ceremonies.ics')
    .handle((session, { key, output }: ExportOptions) => {
      const folder = session.reader();
      const now = Date.now();
      const entries =
        key === undefined
          ? listCalendarDates(readCalendar(folder, now), now)
          : listDueCeremonies(onlyKey(folder.escrow().view, key));
      writeOutput(session, renderCalendarFile(entries, now), output);
    });
}

const RECORD_FORMATS = ['json', 'html', 'md', 'csv'] as const;
type RecordFormat = (typeof RECORD_FORMATS)[number];

function formatByName(file: string): RecordFormat {
  const name = file.toLowerCase().replace(/\.htm$/u, '.html');
  return RECORD_FORMATS.find((format) => name.endsWith(`.${format}`)) ?? 'json';
}

export function keysRecordCommand(): CliCommand {
  return new CliCommand('record')
    .description('show or export a verification record')
    .argument('<id>', 'verification ID, or "last"')
    .choiceOption(
      '--format <format>',
      'output format; default: inferred from the file name, otherwise json',
      RECORD_FORMATS,
    )
    .option('-o, --output <file>', 'output file; default: standard output')
    .example('blackstart keys record last -o verification.html')
    .handle((session, id: string, { format: named, output }: { format?: RecordFormat; output?: string }) => {
      const format = named ?? formatByName(output ?? '');
      if (format === 'json' && output === undefined) {
        session.io.stdout.write(
          `${JSON.stringify(session.reader().escrow().record(id), null, session.terminal.json ? 0 : 2)}\n`,
        );
        return EXIT.good;
      }
      return writeDocument(session, format === 'json' ? 'record' : 'report', {
        id,
        ...(output === undefined ? {} : { output }),
        ...(format === 'json' ? {} : { format }),
      });
    });
}

export function keysSignCommand(): CliCommand {
  return new CliCommand('sign')
    .description('sign a verification record as operator or witness')
    .argument('<id>', 'verification ID, or "last"')
    .requiredOption('--as <person>', 'ID of the signer')
    .option('--passphrase-env <variable>', "environment variable with the signer's passphrase")
    .option('--role <role>', 'operator or witness', 'witness')
    .example('blackstart keys sign last --as ruth-adeyemi')
    .handle(
      async (
        session,
        wanted: string,
        { as, passphraseEnv, role }: { as: string; passphraseEnv?: string; role: string },
      ) => {
        if (role !== 'operator' && role !== 'witness')
          throw new EngineError('usage', '--role must be operator or witness.', {
            hint: 'Add --role operator or --role witness.',
          });
        const given = passphraseFromVariable(session, passphraseEnv);
        if (given === undefined && !session.terminal.interactive)
          throw new EngineError('usage', '--passphrase-env is required without a terminal.', {
            hint: 'Store the passphrase in an environment variable and pass its name to --passphrase-env.',
          });
        const { host } = session.writer().escrow;
        const { id } = requireVerification(host.registerState(), wanted);
        const passphrase =
          given === undefined ? await readPassphrase(session, undefined) : Buffer.from(given).toString('utf8');
        await signVerification(host, id, { person: as, passphrase, role });
        session.terminal.document({ signed: id, by: as, role });
        session.terminal.line(`${as} signed ${id}.`);
      },
    );
}

export function keysNetworkCommand(): CliCommand {
  return new CliCommand('network')
    .description('check that this laptop is offline, without sending traffic; exits with 1 if it is online')
    .example('blackstart keys network')
    .handle(({ terminal }) => {
      const look = inspectNetwork(Date.now());
      terminal.document(look);
      terminal.line(look.words);
      terminal.line(`  Checked: ${look.how}.`);
      return look.off ? EXIT.good : EXIT.bad;
    });
}
