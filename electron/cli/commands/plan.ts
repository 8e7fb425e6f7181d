import { extname } from 'node:path';
import { EngineError } from '../../contract/errors.ts';
import { EXIT, type ExitStatus } from '../../contract/exit-codes.ts';
import { iso, pluralize } from '../../contract/wording.ts';
import { findWindowContext } from '../../engine/data-folder/installation/find-window.ts';
import { requirePdfPrinter } from '../../engine/data-folder/installation/print-pdf.ts';
import { readOrganisation } from '../../engine/features/recovery-plan/organisation.ts';
import { readPlanStatus } from '../../engine/features/recovery-plan/plan-status.ts';
import { requireOwnSystem, savePlanForPrinting } from '../../engine/features/recovery-plan/build-plan.ts';
import { askLine } from '../ask-line.ts';
import { CliCommand, givenFlags } from '../cli-command.ts';
import { interruptible } from '../interruptible.ts';
import { newReportFile } from '../new-report-file.ts';
import type { Session } from '../session.ts';
import { isInteractiveSession } from '../terminal.ts';

interface PlanOptions {
  output?: string;
  organisation?: string;
  check?: boolean;
}

export function planCommand(): CliCommand {
  return new CliCommand('plan')
    .description('save the signed disaster recovery plan for printing (HTML or PDF)')
    .option('-o, --output <file>', 'a .html or .pdf file (default: recovery-plan-DATE.html)')
    .option('--organisation <name>', 'organisation name for the title; it is remembered')
    .option('--check', 'only check the printed plan; exit status 1 if it is missing or out of date')
    .example('blackstart plan -o plan.pdf')
    .handle(async (session, options: PlanOptions, command: CliCommand) => {
      if (options.check !== true) return savePlan(session, options);
      if (givenFlags(command).length > 1)
        throw new EngineError('usage', 'The option --check does not save a plan.', {
          hint: 'Remove --check, or the other options.',
        });
      return checkPlan(session);
    });
}

async function checkPlan(session: Session): Promise<ExitStatus> {
  const { terminal } = session;
  const status = await readPlanStatus(session.reader(), session.folderOptions.clock.now());
  terminal.document(status);
  if (status.state === 'current') {
    terminal.line(status.summary);
    return EXIT.good;
  }
  terminal.line(
    terminal.paint('amber', status.summary),
    'To save it for printing, run:',
    `  ${session.command(['plan'])}`,
  );
  return EXIT.bad;
}

async function askOrganisation(session: Session): Promise<string | undefined> {
  if (!isInteractiveSession(session) || readOrganisation(session.reader()) !== null) return undefined;
  return (await askLine(session, 'Organisation name, for the title (Enter to skip): ')) || undefined;
}

async function savePlan(session: Session, { output, organisation: given }: PlanOptions): Promise<void> {
  const { terminal, io, folderOptions } = session;
  const today = iso(folderOptions.clock.now()).slice(0, 10);
  const path =
    output === undefined ? newReportFile(session.path(`recovery-plan-${today}`), 'html') : session.path(output);
  const extension = extname(path).toLowerCase();
  if (!['.html', '.htm', '.pdf'].includes(extension))
    throw new EngineError('usage', 'The recovery plan is only available as HTML or PDF.', {
      hint: 'Use -o FILE.html or -o FILE.pdf.',
    });
  requireOwnSystem(session.reader());
  const printPdf = extension === '.pdf' ? requirePdfPrinter(findWindowContext(io.env)) : null;
  const organisation = given ?? (await askOrganisation(session));
  const { id, systems, gaps } = await savePlanForPrinting(await session.signing(), {
    path,
    organisation,
    convert: async (html) =>
      printPdf === null ? html : interruptible(['SIGINT', 'SIGTERM'], (signal) => printPdf(html, signal)),
  });
  terminal.document({ path, id, systems, gaps });
  if (gaps.length > 0) terminal.line(`The plan states ${pluralize(gaps.length, 'known gap', 'known gaps')}:`);
  for (const { text, fix } of gaps) terminal.line(`  ${terminal.paint('amber', `! ${text}`)}`, `    ${fix}`);
  terminal.line(
    `Wrote ${path} (${pluralize(systems.length, 'system', 'systems')}, plan ID ${id}).`,
    'Print it, and store it away from this laptop. Destroy older copies.',
  );
}
