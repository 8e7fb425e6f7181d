/**
 * The approval form. It shows the irreversible effects and the exact command, and takes one approver's passphrase at a
 * time.
 */
import { type ReactNode, useState } from 'react';
import { eligibleApprovers, missingApprovals } from '../../../../../electron/contract/run/approvals.ts';
import { PassphraseField, SelectField, TextField, usePassphrase } from '../../../components/Fields.tsx';
import { firstMissing } from '../../../components/FormDialog.tsx';
import { Glyph } from '../../../components/Glyph.tsx';
import { personOption } from '../../../components/NameField.tsx';
import { FORM } from '../../../components/texts.ts';
import { useQuery } from '../../../engine-context.ts';
import { ApprovalsGiven } from '../questions/ApprovalsGiven.tsx';
import { NumberedChoice } from '../questions/StepQuestion.tsx';
import type { StepDialogProps } from '../use-run.ts';
import { ApprovalScopeList } from './ApprovalScopeList.tsx';
import { NoReturnWarning } from './NoReturnWarning.tsx';
import { APPROVAL, enrolledTooLate } from './texts.ts';

export function useApproval({ run, view, step, onClose }: StepDialogProps) {
  const people = useQuery('people.list', { run: view.id });
  const enrolled = people.result?.people ?? [];
  const eligible = eligibleApprovers(enrolled, step, view.operator?.id ?? null);
  const [chosen, setChosen] = useState<string | null>(null);
  const [refusing, setRefusing] = useState(false);
  const [reason, setReason] = useState('');
  const passphrase = usePassphrase();
  const person =
    eligible.find((candidate) => candidate.id === chosen) ?? (eligible.length === 1 ? (eligible[0] ?? null) : null);
  const name = person === null ? '' : person.name;
  const late = person === null ? null : enrolledTooLate(person, enrolled, view);
  const send = async (): Promise<void> => {
    if (person === null) return;
    const common = { step: step.id, person: person.id, passphrase: passphrase.take() };
    const taken = await run.send(refusing ? { do: 'refuse', ...common, reason } : { do: 'approve', ...common });
    if (!taken) {
      passphrase.focus();
      return;
    }
    setChosen(null);
    if (refusing || missingApprovals(step) <= 1) onClose();
  };
  const label = refusing ? APPROVAL.refuse(name) : APPROVAL.approve(name);
  const missing = firstMissing(
    [person !== null, APPROVAL.chooseWhoApproves],
    [!refusing || reason, APPROVAL.needReason],
    [passphrase.isTyped, APPROVAL.enterYourPassphrase],
  );
  const switchVerdict = (): void => setRefusing(!refusing);
  return {
    people,
    eligible,
    person,
    name,
    late,
    passphrase,
    refusing,
    reason,
    label,
    missing,
    setChosen,
    setReason,
    switchVerdict,
    send,
  };
}

interface ApprovalFieldsProps extends Pick<StepDialogProps, 'view' | 'step'> {
  approval: ReturnType<typeof useApproval>;
  /** Content shown next to the approver's name. */
  children?: ReactNode;
}

export function ApprovalFields({ view, step, approval, children }: ApprovalFieldsProps) {
  const { people, eligible, person, name, late, passphrase, refusing, reason, setChosen, setReason } = approval;
  return (
    <>
      <NoReturnWarning step={step} />
      <ApprovalScopeList view={view} step={step} />
      <ApprovalsGiven step={step} />
      <div className="slot on">
        <div className="who">
          <Glyph tone="amber" />
          {name === '' ? APPROVAL.whoApproves : name}
          <span className="end">{person?.roles.join(', ')}</span>
          {children}
        </div>
        {eligible.length > 1 && view.pace !== undefined && (
          <NumberedChoice
            legend={APPROVAL.person}
            hideLegend
            inline
            value={person?.id ?? ''}
            onChange={setChosen}
            options={eligible.map((one) => ({ value: one.id, label: one.name }))}
          />
        )}
        {eligible.length > 1 && view.pace === undefined && (
          <SelectField
            label={APPROVAL.person}
            value={person?.id ?? ''}
            onChange={setChosen}
            options={[FORM.choose, ...eligible.map(personOption)]}
          />
        )}
        {eligible.length === 0 && people.result !== null && (
          <p className="t2">{APPROVAL.noApprover(step.approvals_needed?.not_self === true)}</p>
        )}
        {late !== null && <p className="t2">{late}</p>}
        {refusing && <TextField label={APPROVAL.reason} value={reason} onChange={setReason} />}
        {person !== null && (
          <PassphraseField key={person.id} label={APPROVAL.passphrase} {...passphrase.field} autoFocus />
        )}
      </div>
    </>
  );
}
