import type { PackVerification } from '../../contract/audit-pack.ts';
import { EngineError } from '../../contract/errors.ts';
import { EXIT, type ExitStatus } from '../../contract/exit-codes.ts';
import { formatBytes, formatUtcDateTime, pluralize } from '../../contract/wording.ts';
import type { PeriodRequest } from '../../contract/annual-summary.ts';
import { exportAuditPack } from '../../engine/features/audit-pack/export-audit-pack.ts';
import { resolvePeriod } from '../../engine/features/annual-summary/report-period.ts';
import { CliCommand } from '../cli-command.ts';
import { newReportFile } from '../new-report-file.ts';
import type { Terminal } from '../terminal.ts';
import { withPeriod } from './report-year.ts';

export function reportPackCommand(): CliCommand {
  return withPeriod(new CliCommand('pack'))
    .description('export the recovery plan and all evidence of a period as one signed zip for an auditor')
    .note('Send the verifier page and the device key fingerprint by another channel than the zip.')
    .example('blackstart report pack 2026 -o audit-2026.zip')
    .handle(async (session, year: string | undefined, { from, to }: PeriodRequest, command: CliCommand) => {
      const { terminal, folderOptions } = session;
      const { output, format } = command.optsWithGlobals<{ output?: string; format: string }>();
      if (format !== 'html' || (output !== undefined && !/\.zip$/iu.test(output)))
        throw new EngineError('usage', 'The audit pack is only available as a zip.', { hint: 'Use -o FILE.zip.' });
      const period = resolvePeriod({ year, from, to }, folderOptions.clock.now());
      const path =
        output === undefined
          ? newReportFile(session.path(`audit-pack-${period.from}-to-${period.to}`), 'zip')
          : session.path(output);
      session.shareFolder();
      const pack = await exportAuditPack(await session.signing(), period, path);
      terminal.document(pack);
      terminal.line(
        `Audit pack, ${pack.from} to ${pack.to}: ${pluralize(pack.files, 'file', 'files')}, ${formatBytes(pack.size)}`,
      );
      for (const text of pack.absent) terminal.line(`  ${terminal.paint('amber', '!')} ${text}`);
      terminal.line(`Wrote ${pack.path}`);
      terminal.line('');
      terminal.line(
        'Give the auditor these two by another channel than the zip, because a forged pack can bring its own:',
      );
      terminal.line(`  Verifier page:   ${pack.verifier}`);
      terminal.line(`  Device key fingerprint: ${pack.fingerprint}`);
    });
}

const TONES = { verified: 'green', unconfirmed: 'amber', failed: 'red' } as const;

export function printPackVerification(terminal: Terminal, verification: PackVerification): ExitStatus {
  terminal.document(verification);
  const { ok, verdict, headline, signed, problems, ignored } = verification;
  terminal.line(terminal.paint(TONES[verdict], headline));
  if (ok && signed !== null)
    terminal.line(
      `  ${signed.title}: ${pluralize(signed.files, 'file', 'files')}, signed ${formatUtcDateTime(signed.at)}`,
    );
  for (const { message } of problems) terminal.line(`  ${terminal.paint('red', '×')} ${message}`);
  for (const path of ignored) terminal.line(`  Ignored, because Windows or macOS added it: ${path}`);
  if (verdict === 'unconfirmed')
    terminal.line('Ask the sender for the device key fingerprint, and add --trust "TWELVE WORDS".');
  return ok ? EXIT.good : EXIT.bad;
}
