import { describeMissingComparison, listComparisons, listDifferences } from '../../contract/comparison-view.ts';
import { EngineError } from '../../contract/errors.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import { isOpenDifference } from '../../contract/production-comparison.ts';
import { systemName } from '../../contract/wording.ts';
import { decideFindings, readComparedSystem } from '../../engine/features/status/decide-findings.ts';
import { CliCommand } from '../cli-command.ts';
import { printComparisons } from '../comparison-text.ts';
import { actorName } from '../keys-input.ts';
import { BY_OPTION, parseValue } from '../option-values.ts';
import { paintAnswer } from '../print-systems.ts';
import { requireSystem } from '../system-argument.ts';
import { FindingDecision } from '../../contract/findings.ts';
import { readServers } from '../../engine/features/servers/server-status.ts';
import { loadHome } from '../../engine/features/status/collect-home.ts';
import { ownRunbooksIn } from '../../engine/runbooks/format/examples.ts';

export function systemComparisonCommand(): CliCommand {
  return new CliCommand('comparison')
    .description('show how the latest backup and rebuild of a system compare with production')
    .argument('<system>', 'system name')
    .note('Production is not contacted. The exit status is 1 if there is a difference that nobody has accepted.')
    .example('blackstart system comparison shop')
    .handle(async (session, name: string) => {
      const { terminal } = session;
      const { id: system } = requireSystem(session.reader().library, name);
      const { row, comparisons } = await readComparedSystem(session.folderOptions, system);
      const listed = listComparisons(comparisons);
      const differences = listDifferences(listed);
      terminal.document({ system, verdict: row.verdict, differences, comparisons });
      terminal.line(`${systemName(system)}: ${paintAnswer(terminal, row)}. ${row.because}`);
      printComparisons(session, system, listed);
      const missing = describeMissingComparison(row, comparisons);
      if (missing !== null) terminal.line('', `Not compared: ${missing}`);
      return differences.some(isOpenDifference) ? EXIT.bad : EXIT.good;
    });
}

interface AcceptOptions {
  reason?: string;
  undo?: boolean;
  by?: string;
}

export function systemAcceptCommand(): CliCommand {
  return new CliCommand('accept')
    .description('accept a finding, such as a difference from production, until it changes')
    .argument('<system>', 'system or server name')
    .argument('<difference...>', 'finding IDs, as listed by "status"')
    .option('--reason <text>', 'why the system can be recovered despite the finding')
    .option('--undo', 'withdraw the acceptance')
    .option(...BY_OPTION)
    .example('blackstart system accept shop 3f9a1c07be42 --reason "Thumbnails are generated on demand"')
    .handle(async (session, name: string, ids: string[], options: AcceptOptions) => {
      const { terminal } = session;
      const reason = options.reason?.trim() ?? null;
      if ((reason === null) !== (options.undo === true))
        throw new EngineError('usage', 'Exactly one of --reason and --undo is required.', {
          hint: 'Say why the finding does no harm, for example: --reason "Thumbnails are generated on demand"',
        });
      const by = parseValue(FindingDecision.shape.by, '--by', actorName(options.by));
      const folder = session.writer();
      const { library } = folder;
      const isServer = readServers(folder, ownRunbooksIn(library.list())).some(({ server }) => server === name);
      const owner = isServer ? name : requireSystem(library, name).id;
      const decided = await decideFindings(folder, { owner, ids, reason, by });
      const { systems } = await loadHome(session.reader(), Date.now());
      const row = systems.find(({ system }) => system === owner);
      terminal.document({ system: owner, ids, reason, verdict: row?.verdict ?? null });
      for (const { text } of decided) terminal.line(`${reason === null ? 'No longer accepted' : 'Accepted'}: ${text}`);
      if (row !== undefined) terminal.line(`${systemName(owner)}: ${paintAnswer(terminal, row)}. ${row.because}`);
    });
}
