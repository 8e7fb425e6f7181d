/** Offers the correction of DNS records during a recovery, at a failed step and at the cutover. */
import { CORRECTION_TEXTS, listRunsToCorrect } from '../../contract/dns-correction.ts';
import { listDnsCommands } from '../../contract/handover-lists.ts';
import type { RunView } from '../../contract/run.ts';
import { describeLists } from '../../engine/rebuild/describe-handover.ts';
import { correctDns } from '../../engine/recovery/run/manager/correct-dns.ts';
import { askYesOrNo, type TerminalPrompt } from './terminal-prompt.ts';

type Context = Pick<TerminalPrompt, 'folder'>;

const listRuns = ({ folder }: Context, view: RunView | undefined): RunView[] =>
  view?.incident === undefined || view.rebuild === undefined ? [] : folder.incidents.runs(view.incident.id);

export const canCorrectDns = (at: Context, view: RunView | undefined): boolean =>
  listRunsToCorrect(listRuns(at, view)).length > 0;

export async function offerDnsCorrection(at: TerminalPrompt, view: RunView | undefined): Promise<void> {
  const owners = listRunsToCorrect(listRuns(at, view));
  if (owners.length === 0) return;
  const commands = owners.flatMap(({ rebuild }) => listDnsCommands(rebuild?.handover ?? {}));
  at.questions.print([...describeLists(commands), CORRECTION_TEXTS.effect].join('\n'));
  if (await askYesOrNo(at, `${CORRECTION_TEXTS.offer}?`, 'yes')) await correctDns(at.folder.runs, listRuns(at, view));
}
