/** Dialogs for recording custody, absences, revocations, destroyed shares and retired versions. */
import { type ReactNode, useState } from 'react';
import {
  type Custody,
  type KeysView,
  type GenerationRow,
  type KeyVersionView,
  type ShareRow,
  RETIRING_DOES_NOT_REVOKE,
  NO_CUSTODY,
} from '../../../../../electron/contract/key-register.ts';
import type { MethodName, MethodParams } from '../../../../../electron/contract/methods.ts';
import { Day } from '../../../../../electron/contract/scalars.ts';
import { capitalize } from '../../../../../electron/contract/wording.ts';
import { ConfirmDialog, type ConfirmDialogProps } from '../../../components/ConfirmDialog.tsx';
import { TextField, CheckField, memberOf } from '../../../components/Fields.tsx';
import { FormDialog, firstMissing, emptyToNull, useForm } from '../../../components/FormDialog.tsx';
import { NameField, usePeopleNames } from '../../../components/NameField.tsx';
import { Notice } from '../../../components/StatusLabels.tsx';
import { FORM } from '../../../components/texts.ts';
import { useCall, useEngine } from '../../../engine-context.ts';
import { AWAY, CUSTODY, DATE_PLACEHOLDER, DESTROYED, RETIRE, REVOKE } from './texts.ts';

type RegisterMethod = Extract<
  MethodName,
  | 'escrow.custody'
  | 'escrow.away'
  | 'escrow.revoke'
  | 'escrow.lost'
  | 'escrow.destroyed'
  | 'escrow.retire'
  | 'escrow.set'
  | 'escrow.set-remove'
>;

/** Props common to all register dialogs. */
export interface RegisterDialogProps {
  onDone(view: KeysView): void;
  onClose(): void;
}

export type VersionDialogProps = RegisterDialogProps & { keyId: string; version: KeyVersionView };
type CustodianDialogProps = RegisterDialogProps & { custodian: string };

interface VerbDialogProps<M extends RegisterMethod> extends RegisterDialogProps {
  title: string;
  label: string;
  method: M;
  params: MethodParams<M>;
  missing?: string | undefined;
  wide?: boolean;
  children: ReactNode;
}

/** A form dialog that submits a single change to the register. */
export function RegisterActionDialog<M extends RegisterMethod>({
  method,
  params,
  onDone,
  ...form
}: VerbDialogProps<M>) {
  const send = useCall<RegisterMethod>(method, params, (view) => {
    onDone(view);
    form.onClose();
  });
  return <FormDialog {...form} id={`${method} ${form.title}`} submit={send} />;
}

export function CustodyDialog({ keyId, version, share, ...dialog }: VersionDialogProps & { share: ShareRow }) {
  const { form: held, put, field } = useForm<Custody>(share.custody ?? NO_CUSTODY);
  const [by, setBy] = useState('');
  const names = usePeopleNames();
  const day = held.acknowledged_on ?? '';
  const wrongDay = day !== '' && !Day.safeParse(day).success;
  const optional = (name: 'role' | 'deputy' | 'place' | 'bag' | 'seal') => ({
    value: held[name] ?? '',
    onChange: (text: string) => put({ [name]: text.trim() === '' ? null : text }),
  });
  const missing = firstMissing(
    [held.custodian, CUSTODY.enterCustodian],
    [!wrongDay, CUSTODY.dateIsInvalid],
    [by, FORM.needName],
  );
  return (
    <RegisterActionDialog
      title={CUSTODY.title(capitalize(share.slot))}
      label={CUSTODY.saveCustodian}
      method="escrow.custody"
      params={{
        key: keyId,
        version: version.version,
        x: share.x,
        custody: { ...held, custodian: held.custodian.trim() },
        by,
      }}
      missing={missing}
      {...dialog}
    >
      <div className="two-fields">
        <TextField label={CUSTODY.custodian} {...field('custodian')} autoFocus suggestions={names} />
        <TextField label={CUSTODY.role} {...optional('role')} />
        <TextField label={CUSTODY.deputy} {...optional('deputy')} suggestions={names} />
        <TextField
          {...CUSTODY.acknowledged}
          placeholder={DATE_PLACEHOLDER}
          value={day}
          problem={wrongDay ? CUSTODY.dateFormat : null}
          onChange={(text) => put({ acknowledged_on: emptyToNull(text) })}
        />
        <TextField label={CUSTODY.place} {...optional('place')} />
        <TextField label={CUSTODY.bagNumber} {...optional('bag')} />
        <TextField label={CUSTODY.sealNumber} {...optional('seal')} />
        <NameField value={by} onChange={setBy} />
      </div>
      {share.custody !== null && held.custodian.trim() !== share.custody.custodian && (
        <Notice tone="amber">{CUSTODY.custodianChanges(share.custody.custodian)}</Notice>
      )}
    </RegisterActionDialog>
  );
}

export function CustodianAwayDialog({ custodian, away, ...dialog }: CustodianDialogProps & { away: boolean }) {
  const [until, setUntil] = useState('');
  const [by, setBy] = useState('');
  const wrong = until.trim() !== '' && !Day.safeParse(until.trim()).success;
  return (
    <RegisterActionDialog
      title={AWAY.title(away, custodian)}
      label={AWAY.submit(away)}
      method="escrow.away"
      params={{ custodian, away, until: away ? emptyToNull(until) : null, by }}
      missing={firstMissing([!wrong, AWAY.dateIsInvalid], [by, FORM.needName])}
      {...dialog}
    >
      <p>{away ? AWAY.whileAway : AWAY.whenBack}</p>
      {away && (
        <TextField
          label={AWAY.lastDay}
          placeholder={DATE_PLACEHOLDER}
          value={until}
          onChange={setUntil}
          autoFocus
          problem={wrong ? AWAY.dateFormat : null}
        />
      )}
      <NameField value={by} onChange={setBy} autoFocus={!away} />
    </RegisterActionDialog>
  );
}

interface ReasonDialogProps<M extends RegisterMethod>
  extends RegisterDialogProps, Pick<ConfirmDialogProps, 'title' | 'label' | 'word'> {
  consequence: string;
  method: M;
  params(given: { reason: string; by: string }): MethodParams<M>;
}

/** Withdraws a custodian, a share, a key version or a backup, and records who did it and why. */
export function ReasonDialog<M extends RegisterMethod>({
  consequence,
  method,
  params,
  onDone,
  ...dialog
}: ReasonDialogProps<M>) {
  const { client } = useEngine();
  return (
    <ConfirmDialog
      {...dialog}
      id={`${method} ${dialog.title}`}
      role="alertdialog"
      reason={{ label: REVOKE.reason }}
      name="typed"
      onConfirm={({ reason, by }) =>
        client.call<RegisterMethod>(method, params({ reason: reason.slice(0, 400), by })).then(onDone)
      }
    >
      <p>{consequence}</p>
    </ConfirmDialog>
  );
}

export function RetireKeyVersionDialog({ keyId, version: { version, state }, ...dialog }: VersionDialogProps) {
  return (
    <ReasonDialog
      title={RETIRE.title(version)}
      label={RETIRE.title(version)}
      consequence={`${state === 'current' ? RETIRE.isCurrent : ''} ${RETIRE.consequence} ${RETIRING_DOES_NOT_REVOKE}`.trim()}
      method="escrow.retire"
      params={(given) => ({ key: keyId, version, ...given })}
      word={{ label: RETIRE.confirm(version), expected: `v${version}`, missing: RETIRE.needVersion(version) }}
      {...dialog}
    />
  );
}

export function SharesDestroyedDialog({
  keyId,
  version,
  generation,
  ...dialog
}: VersionDialogProps & { generation: GenerationRow }) {
  const holderOf = (x: number) => generation.holders.find((holder) => holder.x === x);
  const atHand = generation.outstanding.filter((x) => holderOf(x)?.has_left !== true);
  const [shares, setShares] = useState<readonly number[]>(atHand);
  const [how, setHow] = useState('');
  const [by, setBy] = useState('');
  const [witness, setWitness] = useState('');
  const names = usePeopleNames();
  const missing = firstMissing(
    [shares.length !== 0, DESTROYED.chooseDestroyedShares],
    [how, DESTROYED.needMethod],
    [by, FORM.needName],
  );
  return (
    <RegisterActionDialog
      title={DESTROYED.title(version.version)}
      label={DESTROYED.submit(shares.length)}
      method="escrow.destroyed"
      params={{
        key: keyId,
        version: version.version,
        generation: generation.generation,
        shares: [...shares],
        how,
        by,
        witness: emptyToNull(witness),
      }}
      missing={missing}
      {...dialog}
    >
      <p>{DESTROYED.introduction}</p>
      <div className="ticks inline">
        {generation.outstanding.map((x) => (
          <CheckField key={x} label={DESTROYED.share(x, holderOf(x))} {...memberOf(shares, x, setShares)} />
        ))}
      </div>
      <TextField {...DESTROYED.method} value={how} onChange={setHow} autoFocus />
      <NameField value={by} onChange={setBy} />
      <TextField label={DESTROYED.witness} value={witness} onChange={setWitness} suggestions={names} />
    </RegisterActionDialog>
  );
}
