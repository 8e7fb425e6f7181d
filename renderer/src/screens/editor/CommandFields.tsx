/** The fields of a command: its host, its live and rehearsal forms, and their blanks. */
import { type MouseEvent, type ReactNode, useId, useState } from 'react';
import { listBlanks } from '../../../../electron/contract/editor/blanks.ts';
import type { StepItem } from '../../../../electron/contract/editor/draft.ts';
import { isSecretLabel } from '../../../../electron/contract/secret-names.ts';
import { Button } from '../../components/Buttons.tsx';
import { CheckField, FieldFrame, TextField } from '../../components/Fields.tsx';
import { useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { type Commands, type CommandSelection, makeBlank, proposeBlankName } from './blanks.ts';
import type { Fill } from './KindFields.tsx';
import { COMMAND } from './texts.ts';

const LONGEST_HOST = 300;

interface Props {
  step: StepItem;
  hosts: readonly string[];
  isReadOnly: boolean | undefined;
  fill: Fill;
}

interface ShellFieldProps extends Pick<Props, 'step' | 'fill'> {
  field: keyof Commands;
  label: string;
  hint: ReactNode;
  /** The selection in either field. It only counts while that field's text is unchanged. */
  marked: Marked | null;
  onMark(marked: Marked | null): void;
}

type Marked = CommandSelection & { text: string; name: string };

function ShellField({ step, fill, field, label, hint, marked, onMark }: ShellFieldProps) {
  const id = useId();
  const own = marked?.field === field && marked.text === step[field] ? marked : null;
  const mark = ({ value: text, selectionStart, selectionEnd }: HTMLTextAreaElement): void => {
    const chosen = text.slice(selectionStart, selectionEnd);
    const start = selectionEnd - chosen.trimStart().length;
    const selection = { field, start, end: start + chosen.trim().length };
    const isValue = chosen.trim() !== '' && !chosen.trim().includes('\n');
    onMark(isValue ? { ...selection, text, name: proposeBlankName(step, selection) } : null);
  };
  const blank = (): void => {
    if (own !== null) fill(makeBlank(step, own, own.name));
    onMark(null);
    document.getElementById(id)?.focus();
  };
  useShortcuts([
    (marked?.field ?? 'command') === field && { key: 'b', ctrl: true, label: COMMAND.makeBlank, run: blank },
  ]);
  const offer = own !== null && (
    <span className="row">
      <input
        className="input"
        aria-label={COMMAND.blankName}
        data-keys="text"
        value={own.name}
        onFocus={({ target }) => target.select()}
        onChange={({ target }) => onMark({ ...own, name: target.value })}
        onKeyDown={(event) => {
          if (event.key !== 'Enter') return;
          // The key would otherwise add a line to the command, which gets the focus.
          event.preventDefault();
          blank();
        }}
      />
      <Button letter="Ctrl B" onPress={blank}>
        {COMMAND.makeBlank}
      </Button>
    </span>
  );
  return (
    <FieldFrame id={id} label={label} hint={offer || hint}>
      <textarea
        id={id}
        className="input area mono"
        aria-describedby={`${id}-hint`}
        spellCheck={false}
        value={step[field]}
        onChange={({ target }) => fill({ [field]: target.value }, field)}
        onSelect={({ currentTarget }) => mark(currentTarget)}
      />
    </FieldFrame>
  );
}

function RehearsalHint({ step: { command, rehearsal, isRehearsedAsLive }, fill }: Pick<Props, 'step' | 'fill'>) {
  if (rehearsal.trim() !== '')
    return rehearsal === command ? <span className="tx c-amber">{COMMAND.sameAsLive}</span> : COMMAND.runsHere;
  const { hint, offer } = isRehearsedAsLive ? COMMAND.runsLive : COMMAND.talkedThrough;
  const accept = ({ currentTarget }: MouseEvent): void => {
    currentTarget.closest('.field')?.querySelector('textarea')?.focus();
    fill(isRehearsedAsLive ? { isRehearsedAsLive: false } : { rehearsal: command });
  };
  return (
    <>
      {hint}{' '}
      <button type="button" className="plain link" onClick={accept}>
        {offer}
      </button>
    </>
  );
}

function describeRisk(isReadOnly: boolean | undefined): string {
  if (isReadOnly === undefined) return COMMAND.checking;
  return isReadOnly ? COMMAND.readOnly : COMMAND.notReadOnly;
}

export function CommandFields({ step, hosts, isReadOnly, fill }: Props) {
  const [marked, onMark] = useState<Marked | null>(null);
  const shared = { step, fill, marked, onMark };
  const isManualCheck = step.kind === 'health-check' && step.command === '';
  return (
    <>
      <ShellField
        {...shared}
        field="command"
        label={COMMAND.live}
        hint={isManualCheck ? COMMAND.checkHint : COMMAND.liveHint}
      />
      {!isManualCheck && (
        <>
          <TextField
            label={COMMAND.host}
            placeholder={COMMAND.laptop}
            suggestions={hosts}
            value={step.host}
            onChange={(host) => fill({ host: host.slice(0, LONGEST_HOST) }, 'host')}
          />
          <ShellField
            {...shared}
            field="rehearsal"
            label={COMMAND.rehearsal}
            hint={<RehearsalHint step={step} fill={fill} />}
          />
          {listBlanks(`${step.command}\n${step.rehearsal}`).map((label) => (
            <CheckField
              key={label}
              label={COMMAND.secretBlank(label)}
              value={step.secretBlanks[label] ?? isSecretLabel(label)}
              onChange={(isSecret) => fill({ secretBlanks: { ...step.secretBlanks, [label]: isSecret } })}
            />
          ))}
          <CheckField
            label={COMMAND.irreversible}
            value={step.isIrreversible}
            onChange={(isIrreversible) => fill({ isIrreversible })}
          />
          {!step.isIrreversible && <p className="s12 t3 step-risk">{describeRisk(isReadOnly)}</p>}
        </>
      )}
    </>
  );
}
