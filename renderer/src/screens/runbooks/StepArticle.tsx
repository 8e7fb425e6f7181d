/** Renders one runbook step. */
import { Pairs } from '../../components/SideSection.tsx';
import type { Probe } from '../../../../electron/contract/check.ts';
import { describeAssertion } from '../../../../electron/contract/describe-assertion.ts';
import type { Runbook, Step } from '../../../../electron/contract/runbook.ts';
import { actionsOf, describeFallback, type StepAction, type StepOf } from '../../../../electron/contract/step.ts';
import { CommandText } from '../../components/CommandText.tsx';
import { Glyph } from '../../components/Glyph.tsx';
import { Prose } from '../../components/Prose.tsx';
import { Table } from '../../components/Table.tsx';
import { approvalText, durationText, RUNBOOK, STEP } from './texts.ts';
import { shellCommand, withoutQuotingMarks } from '../../../../electron/contract/quoting.ts';

type Block = Step['block'];

export function commandsOf(block: Block): string[][] {
  switch (block.kind) {
    case 'run':
      return block.pipe ?? (block.run === undefined ? [] : [block.run]);
    case 'secret':
      return block.run === undefined ? [] : [block.run];
    case 'wait':
      return block.wait_until === undefined ? [] : [block.wait_until.run];
    case 'check':
      return typeof block.check !== 'string' && block.check.kind === 'command' ? [block.check.run] : [];
    case 'manual':
    case 'decide':
    case 'approve':
    case 'notify':
    case 'call':
      return [];
  }
}

function inlineCheck(probe: Probe): string {
  if (probe.kind === 'http')
    return [STEP.answers(probe.url, String(probe.status)), ...(probe.verify ?? []).map(describeAssertion)].join('; ');
  return probe.kind === 'known-answer' ? STEP.opens(probe.secret) : probe.kind;
}

/** Describes the task of a step that does not run a command. */
function taskOf(block: Block, runbook: Runbook): string | null {
  switch (block.kind) {
    case 'manual':
      return [
        block.confirm,
        ...(block.checklist ?? []),
        ...(block.evidence === undefined ? [] : [STEP.evidence(block.evidence)]),
      ]
        .map((item) => item.replace(/\.$/u, ''))
        .join('; ');
    case 'decide':
      return `${block.question} ${Object.values(block.options)
        .map((option) => option.label)
        .join(' / ')}`;
    case 'approve':
      return STEP.approvalBy(block);
    case 'secret':
      return STEP.obtain(block.secret);
    case 'notify':
      return STEP.notify(runbook.audiences.find((audience) => audience.id === block.audience)?.title ?? block.audience);
    case 'call':
      return STEP.calls(block.runbook);
    case 'wait':
      return STEP.waits(block.for);
    case 'check':
      return STEP.checks(
        typeof block.check === 'string'
          ? (runbook.checks.find((check) => check.id === block.check)?.block.title ?? block.check)
          : inlineCheck(block.check),
      );
    case 'run':
      return null;
  }
}

function rehearsalOf(block: Block): string | null {
  const rule = block.modes?.rehearsal;
  return rule === undefined ? null : STEP.rehearsal[typeof rule === 'object' ? 'replaced' : rule];
}

function rowsOf(step: Step, runbook: Runbook): [string, string][] {
  const { block } = step;
  const suspects = (block.suspects ?? []).map(
    (id) => runbook.symptoms.find((symptom) => symptom.id === id)?.cause ?? id,
  );
  const rows: [string, string | null | undefined][] = [
    [STEP.task, taskOf(block, runbook)],
    [STEP.where, block.at?.title],
    [STEP.who, block.role],
    [STEP.approval, block.approve === undefined ? null : approvalText(block.approve)],
    [STEP.doneWhen, block.verify === undefined ? null : block.verify.map(describeAssertion).join('; ')],
    [STEP.onlyWhen, block.when],
    [STEP.alarm, block.quiet_alarm === undefined ? null : STEP.silence(block.quiet_alarm)],
    [STEP.timeLimit, block.timeout === undefined ? null : durationText(block.timeout)],
    [STEP.needsUp, block.needs_alive?.join(', ')],
    [STEP.whileDown, alternateOf(block, runbook)],
    [STEP.ifItFails, suspects.length === 0 ? null : suspects.join('; ')],
    [STEP.wayBack, block.undo && shellCommand(block.undo.run)],
    [STEP.inRehearsal, rehearsalOf(block)],
    [STEP.verifiedBy, block.proven_by],
  ];
  return rows.flatMap(([label, value]): [string, string][] =>
    value === null || value === undefined || value === '' ? [] : [[label, withoutQuotingMarks(value)]],
  );
}

/** Describes the step's fallback for when a dependency is down. */
function alternateOf({ alternate }: Block, runbook: Runbook): string | null {
  if (alternate === undefined) return null;
  return `${alternate.when_dead.join(', ')}: ${describeFallback(alternate, (wanted) => runbook.steps.find(({ id }) => id === wanted)?.title)}`;
}

function ForEach({ rows }: { rows: NonNullable<StepOf<'run'>['for_each']> }) {
  const names = Object.keys(rows[0] ?? {});
  return (
    <Table className="for-each" caption={STEP.forEach(rows.length)} columns={names.map((name) => `{{row.${name}}}`)}>
      {rows.map((row, index) => (
        <tr key={index}>
          {names.map((name) => (
            <td key={name} className="mono s12 anywhere">
              {row[name] ?? ''}
            </td>
          ))}
        </tr>
      ))}
    </Table>
  );
}

function Action({ action }: { action: StepAction }) {
  const { title, run, pipe, stdin, wait_until: wait, verify = [], by_hand: byHand } = action;
  const held = [...(wait === undefined ? [] : [wait]), ...verify].map(describeAssertion).join('; ');
  const rows: [string, string][] = [
    ...(stdin !== undefined && 'file' in stdin ? [[STEP.input, stdin.file] satisfies [string, string]] : []),
    ...(byHand === undefined ? [] : [[STEP.byHand, byHand] satisfies [string, string]]),
    ...(held === '' ? [] : [[STEP.doneWhen, held] satisfies [string, string]]),
  ];
  return (
    <section className="step-action">
      <h4>{title}</h4>
      {action.work === undefined && <CommandText commands={pipe ?? (run === undefined ? [] : [run])} />}
      {rows.length > 0 && <Pairs rows={rows.map(([label, text]) => [label, withoutQuotingMarks(text)])} />}
    </section>
  );
}

export function StepArticle({ step, number, runbook }: { step: Step; number: number; runbook: Runbook }) {
  const rows = rowsOf(step, runbook);
  const commands = commandsOf(step.block);
  const actions = actionsOf(step.block);
  return (
    <article id={`step-${step.id}`}>
      <h3>
        {number}&ensp;{step.title}
        {step.block.budget !== undefined && <span className="end">{RUNBOOK.budget(step.block.budget)}</span>}
      </h3>
      <Prose text={step.prose} />
      {step.block.point_of_no_return === true && (
        <p className="ponr">
          <Glyph shape="ponr" tone="amber" />
          {STEP.noReturn}
        </p>
      )}
      {(rows.length > 0 || commands.length > 0) && (
        <div className="step-block">
          <CommandText commands={commands} />
          {actions.map((action, index) => (
            <Action key={index} action={action} />
          ))}
          {step.block.kind === 'run' && step.block.for_each !== undefined && <ForEach rows={step.block.for_each} />}
          <Pairs rows={rows} />
        </div>
      )}
    </article>
  );
}
