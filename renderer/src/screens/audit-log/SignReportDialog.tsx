/** Signs a report with a user's passphrase, which is verified locally. */
import { useState } from 'react';
import { DEMO_PASSPHRASE, isDemoUser } from '../../../../electron/contract/demo.ts';
import type { ReportStatus } from '../../../../electron/contract/report-signature.ts';
import { PassphraseField, SelectField, usePassphrase, TextField } from '../../components/Fields.tsx';
import { FormDialog } from '../../components/FormDialog.tsx';
import { FORM } from '../../components/texts.ts';
import { useAction, useEngine, useQuery } from '../../engine-context.ts';
import { unsignedRoles } from './signing.ts';
import { SIGN_REPORT, ASSIGN } from './texts.ts';
import { Day } from '../../../../electron/contract/scalars.ts';
import { proposeDueDate } from '../../../../electron/contract/tabletop/plan.ts';
import { Button } from '../../components/Buttons.tsx';
import { useNow } from '../../use-now.ts';

interface SignReportProps {
  status: ReportStatus;
  isDemo: boolean;
  onClose(isChanged: boolean): void;
}

export function SignReportDialog({ status, isDemo, onClose }: SignReportProps) {
  const { client } = useEngine();
  const roles = unsignedRoles(status);
  const [role, setRole] = useState(roles[0]?.role ?? '');
  const may = roles.find((one) => one.role === role)?.may ?? [];
  const [chosen, setPerson] = useState('');
  const person = may.some(({ id }) => id === chosen) ? chosen : (may[0]?.id ?? '');
  const passphrase = usePassphrase();
  const signer = may.find(({ id }) => id === person)?.name ?? '';
  const assignments = useAssignments(status);
  const hasItems = assignments.rows.length > 0;
  const sign = useAction(async () => {
    await assignments.save(signer);
    await client.call('report.sign', { run: status.run, person, role, passphrase: passphrase.take() });
    onClose(true);
  });
  const missing = person === '' ? SIGN_REPORT.noSigner : passphrase.isTyped ? undefined : FORM.needPassphrase;
  const fresh = status.issued?.current !== true;
  return (
    <FormDialog
      {...SIGN_REPORT.dialog}
      wide={hasItems}
      onClose={() => onClose(hasItems)}
      id={`sign ${status.run} ${role} ${person}`}
      missing={assignments.missing ?? missing}
      submit={sign}
    >
      <p>{fresh ? SIGN_REPORT.firstSignature : SIGN_REPORT.laterSignature(status.issued?.number ?? '')}</p>
      {hasItems && <AssignItems run={status.run} signer={signer} {...assignments} />}
      <SelectField
        label={SIGN_REPORT.role}
        value={role}
        onChange={setRole}
        options={roles.map((one) => ({ value: one.role, label: one.title }))}
      />
      <SelectField
        label={SIGN_REPORT.whoSigns}
        value={person}
        onChange={setPerson}
        options={may.map(({ id, name }) => ({ value: id, label: name }))}
      />
      <PassphraseField
        key={`${role} ${person}`}
        label={FORM.passphrase}
        hint={isDemo && isDemoUser(person) ? SIGN_REPORT.demoPassphrase(DEMO_PASSPHRASE) : undefined}
        autoFocus={!hasItems && chosen === '' && role === roles[0]?.role}
        {...passphrase.field}
      />
    </FormDialog>
  );
}

// The owners and due dates that an improvement plan needs before it is signed.

interface Row {
  id: string;
  runbook: string;
  title: string;
  owner: string;
  due: string;
}

interface Assignments {
  rows: Row[];
  setRows(rows: Row[]): void;
  missing: string | undefined;
  save(by: string): Promise<void>;
}

const hasDate = ({ due }: Row): boolean => Day.safeParse(due.trim()).success;
const hasOwner = ({ owner }: Row): boolean => owner.trim() !== '';

function useAssignments({ unassigned = [] }: ReportStatus): Assignments {
  const { client } = useEngine();
  const now = useNow();
  const [rows, setRows] = useState(() =>
    unassigned.map((item): Row => ({ ...item, owner: item.owner ?? '', due: item.due ?? proposeDueDate(now) })),
  );
  const save = async (by: string): Promise<void> => {
    if (rows.length === 0) return;
    // After a wrong passphrase, some rows are already saved.
    const { findings } = await client.call('finding.plan', {});
    for (const { id, runbook, owner, due } of rows) {
      const set = { owner: owner.trim(), due: due.trim() };
      const saved = findings.find((item) => item.id === id && item.runbook === runbook);
      if (saved?.owner !== set.owner || saved.due !== set.due)
        await client.call('finding.change', { id: `${runbook}/${id}`, by, reason: ASSIGN.reason, set });
    }
  };
  const lacksDate = rows.every(hasDate) ? undefined : ASSIGN.dateFormat;
  return { rows, setRows, missing: rows.every(hasOwner) ? lacksDate : ASSIGN.needOwner, save };
}

function AssignItems({ run, signer, rows, setRows }: Assignments & { run: string; signer: string }) {
  const people = useQuery('run.view', { run }).result?.exercise?.people.map(({ name }) => name) ?? [];
  const change = (changed: Row, part: Partial<Row>): void =>
    setRows(rows.map((row) => (row === changed ? { ...row, ...part } : row)));
  const assignRest = (): void => setRows(rows.map((row) => (hasOwner(row) ? row : { ...row, owner: signer })));
  return (
    <section className="stack" aria-label={ASSIGN.title}>
      <div className="row">
        <p className="grow">{ASSIGN.detail}</p>
        <Button disabled={signer === '' || rows.every(hasOwner)} onPress={assignRest}>
          {ASSIGN.rest(signer)}
        </Button>
      </div>
      {rows.map((row, index) => (
        <div key={row.id} className="assign-row" role="group" aria-label={row.title}>
          <p className="med anywhere">{row.title}</p>
          <TextField
            label={ASSIGN.owner}
            value={row.owner}
            suggestions={people}
            autoFocus={index === 0}
            onChange={(owner) => change(row, { owner })}
          />
          <TextField
            label={ASSIGN.due}
            value={row.due}
            problem={hasDate(row) ? null : ASSIGN.dateFormat}
            onChange={(due) => change(row, { due })}
          />
        </div>
      ))}
    </section>
  );
}
