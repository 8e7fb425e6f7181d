/** Signs a report with a user's passphrase, which is verified locally. */
import { useState } from 'react';
import { DEMO_PASSPHRASE, isDemoUser } from '../../../../electron/contract/demo.ts';
import type { ReportStatus } from '../../../../electron/contract/report-signature.ts';
import { PassphraseField, SelectField, usePassphrase } from '../../components/Fields.tsx';
import { FormDialog } from '../../components/FormDialog.tsx';
import { FORM } from '../../components/texts.ts';
import { useAction, useEngine } from '../../engine-context.ts';
import { unsignedRoles } from './signing.ts';
import { SIGN_REPORT } from './texts.ts';
import { AssignItems, useAssignments } from './AssignItems.tsx';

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
