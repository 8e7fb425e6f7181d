/** A restore step of a failover takes its data from the standby. The refresh has verified it, so no backup is read. */
import { PHYSICAL_FORM, STAGE_FACTS, STANDBY_FORM, type StageRequest } from '../../../../../contract/stage-request.ts';
import { formatUtcDateTime } from '../../../../../contract/wording.ts';
import type { DataReceiver, ReceiverCommand, StageFacts } from '../../../../backups/core/data-receiver.ts';
import { withHeldIds } from '../../../../backups/target-restore/standby/held-ids.ts';
import { readPrinted } from '../../../../backups/target-restore/target-commands.ts';
import { scriptFile } from '../../../../base/shell/script-file.ts';
import { engineOf } from '../../../../databases/registry.ts';
import type { PreparedInput } from '../../../../restore/staging/prepared-input.ts';
import { findValue } from '../../../../runbooks/system-file/rebuild/rebuild-values.ts';
import type { StepState } from '../../state/state.ts';
import { fillOrder } from '../fill-order.ts';
import { writeMeasurement } from '../measured-restores.ts';
import { namesOfAttempt, type Staging } from '../open-step-backup.ts';
import { recordCaveats } from '../record-findings.ts';
import type { RunContext } from '../run-context.ts';
import { findHeldStep, standbyOfRun } from './standby-of-run.ts';

const LINK_ITEM = withHeldIds(scriptFile(new URL('./link-item.sh', import.meta.url)));
const COPY_FILE = scriptFile(new URL('./copy-file.sh', import.meta.url));
/** These belong to the rehearsal, or it has applied them. */
const OF_THIS_RUN: StageFacts = { archive_lag_s: '', transfer: '', restored: '', owners: 'production', writer: '' };

/** Returns null if the step must read its backup. */
export async function stageFromStandby(
  context: RunContext,
  step: StepState,
  written: StageRequest,
  { folder, print, receiverFor }: Staging,
): Promise<PreparedInput | null> {
  const standby = standbyOfRun(context, step);
  if (standby?.isRefresh !== false) return null;
  const request = fillOrder(context, step, written);
  const ofStep = { ...namesOfAttempt(context, step, request), staged: folder };
  const receiver = receiverFor(ofStep);
  const item = `${standby.held}/${request.prefix}`;
  const held = await findHeldStep(context, step);
  if (held === null) {
    const script = 'rm -f "$1.placed" "$1.used"';
    await receiver.run?.({ title: "Note that the standby's data is replaced", script, args: [item] });
    return null;
  }

  const { values } = context.templateVariables('');
  const args = [item, findValue(values, 'uid_map') ?? '', findValue(values, 'gid_map') ?? ''];
  const link = { title: "Take the standby's data", script: LINK_ITEM, args };
  const printed = await readPrinted((onOutput) => run(receiver, { ...link, onOutput }));
  if (printed('State') === undefined) return null;

  const recorded = Object.fromEntries(STAGE_FACTS.map((fact) => [fact, held.facts[fact] ?? '']));
  const facts: StageFacts = { ...recorded, ...OF_THIS_RUN, ...ofStep };
  const isLinked = printed('State') === 'linked';
  if (request.into === 'folder' && isLinked) {
    facts.restored = `${item}.work/ready/files`;
    await receiver.open(facts);
  } else {
    if (request.into !== 'folder' && isLinked) await run(receiver, copyFile(item, request.target, request.into));
    if (facts.form !== PHYSICAL_FORM) facts.form = STANDBY_FORM;
  }
  writeMeasurement(context, step.plan.path, Buffer.from(printed('Measured') ?? '', 'base64'));
  const { name, made_at: madeAt } = held.point;
  const input = { facts, notes: [] };
  await recordCaveats(context, step, input, []);
  print(`Backup ${name}, created ${formatUtcDateTime(madeAt)}: ${facts.amount}.\n`);
  print('The standby has restored and verified it in its last refresh.\n');
  return input;
}

async function run(receiver: DataReceiver, command: ReceiverCommand): Promise<void> {
  await receiver.run?.(command);
}

function copyFile(item: string, path: string, into: Exclude<StageRequest['into'], 'folder'>): ReceiverCommand {
  const { companions = [] } = engineOf(into).file ?? {};
  return { title: "Put the standby's database in place", script: COPY_FILE, args: [item, path, ...companions] };
}
