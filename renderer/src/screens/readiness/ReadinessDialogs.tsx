/** Dialogs for manual readiness input: overrides, sign-offs, secrets and parameters. */
import { useRef, useState } from 'react';
import type { CheckResult, ReadinessReport } from '../../../../electron/contract/readiness.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { DialogBox } from '../../components/DialogBox.tsx';
import { SelectField, TextArea, takeBytes } from '../../components/Fields.tsx';
import { FormDialog, firstMissing } from '../../components/FormDialog.tsx';
import { NameField } from '../../components/NameField.tsx';
import { SecretField } from '../../components/SecretField.tsx';
import { FORM } from '../../components/texts.ts';
import { useDraft } from '../../drafts.ts';
import { useAction, useEngine, useQuery } from '../../engine-context.ts';
import { ParamFields } from '../start/ParamFields.tsx';
import type { ParamValues } from '../start/param-values.ts';
import { usePreparedStart } from '../start/use-prepared-start.ts';
import { SECRET, SIGN_OFF, VALUES } from './texts.ts';
import type { CheckBlock } from '../../../../electron/contract/check.ts';

export type ReadinessDialog = { kind: 'override' | 'attest' | 'secret'; check: CheckResult };

interface DialogsProps {
  dialog: ReadinessDialog;
  runbook: string;
  params: ParamValues;
  onReport(report: ReadinessReport): void;
  /** Called with the names of all cached secrets after a secret is provided. */
  onHeld(secrets: readonly string[]): void;
  onClose(): void;
}

type OfCheck = Omit<DialogsProps, 'dialog'> & { check: CheckResult };

export function ReadinessDialogs({ dialog, ...common }: DialogsProps) {
  switch (dialog.kind) {
    case 'override':
    case 'attest':
      return <SignOffDialog {...common} kind={dialog.kind} check={dialog.check} />;
    case 'secret':
      return <SecretDialog {...common} check={dialog.check} />;
  }
}

function SignOffDialog({ kind, check, runbook, params, onReport, onClose }: OfCheck & { kind: 'override' | 'attest' }) {
  const { client } = useEngine();
  const [by, setBy] = useState('');
  const [text, setText, forget] = useDraft(`${kind} ${runbook} ${check.id}`);
  const send = useAction(async () => {
    const common = { id: runbook, check: check.id, by, params };
    onReport(
      kind === 'override'
        ? await client.call('readiness.override', { ...common, reason: text })
        : await client.call('readiness.attest', { ...common, note: text }),
    );
    forget();
    onClose();
  });
  const missing = firstMissing([by, FORM.needName], [text, SIGN_OFF.needReason(kind === 'override')]);
  const override = kind === 'override';
  return (
    <FormDialog
      title={override ? SIGN_OFF.title(check.title) : check.title}
      onClose={onClose}
      id={`${kind} ${check.id}`}
      label={SIGN_OFF.submit(override)}
      missing={missing}
      submit={send}
    >
      <p className="t2">{override ? SIGN_OFF.consequence : check.summary}</p>
      <NameField value={by} onChange={setBy} autoFocus />
      <TextArea label={SIGN_OFF.reason(override)} hint={SIGN_OFF.hint} value={text} onChange={setText} />
    </FormDialog>
  );
}

function SecretDialog({ check, runbook, onHeld, onClose }: OfCheck) {
  const { client } = useEngine();
  const book = useQuery('runbook.get', { id: runbook });
  const owner = book.result?.called?.find(({ front }) => front.id === check.runbook) ?? book.result?.runbook;
  const block = owner?.checks.find(({ id }) => id === check.id.split('/').at(-1))?.block ?? null;
  const names = sortedSecretNames(Object.keys(owner?.front.secrets ?? {}), block);
  const [chosen, setChosen] = useState<string | null>(null);
  const [bytes, setBytes] = useState(0);
  const field = useRef<HTMLTextAreaElement>(null);
  const secret = chosen ?? names[0] ?? '';
  const send = useAction(async () => {
    const value = takeBytes(field);
    setBytes(0);
    try {
      onHeld((await client.call('readiness.secret', { id: runbook, secret, value })).held);
    } finally {
      value.fill(0);
    }
    onClose();
  });
  const missing = firstMissing(
    [secret !== '', SECRET.noSecrets],
    [bytes !== 0, SECRET.needSecret],
    [bytes >= 6, SECRET.tooShort],
  );
  return (
    <FormDialog
      {...SECRET.dialog}
      onClose={onClose}
      id={`secret ${secret}`}
      missing={missing}
      submit={send}
      error={book.error}
    >
      <p className="t2">{SECRET.introduction}</p>
      {names.length > 1 && (
        <SelectField
          label={SECRET.whichSecret}
          value={secret}
          onChange={setChosen}
          options={names.map((name) => ({ value: name, label: name }))}
        />
      )}
      <SecretField
        label={names.length === 1 ? secret : SECRET.secret}
        field={field}
        bytes={bytes}
        onBytes={setBytes}
        autoFocus
      />
    </FormDialog>
  );
}

type ValuesProps = Pick<DialogsProps, 'runbook' | 'params' | 'onClose'> & { onParams(params: ParamValues): void };

/** Separate from the dialogs above, which unmount when the report is refetched after each parameter change. */
export function ValuesDialog({ runbook, params, onParams, onClose }: ValuesProps) {
  const prepared = usePreparedStart(runbook, 'live', params);
  const questions = prepared.shown?.questions ?? [];
  // Remount the fields only on reset, because remounting loses the focus.
  const [resets, setResets] = useState(0);
  const reset = (): void => {
    onParams({});
    setResets(resets + 1);
  };
  return (
    <DialogBox
      title={VALUES.title}
      wide
      error={prepared.error}
      onClose={onClose}
      actions={
        <>
          <Button tall onPress={reset}>
            {VALUES.resetToRunbook}
          </Button>
          <PrimaryButton id="values" label={VALUES.useTheseValues} onPress={onClose} />
        </>
      }
    >
      {prepared.shown !== null && questions.length === 0 && <p className="t2">{VALUES.empty}</p>}
      {prepared.shown !== null && (
        <ParamFields key={resets} questions={questions} values={params} onChange={onParams} />
      )}
    </DialogBox>
  );
}

/** Returns the secrets that a check uses, so that the user does not have to pick from all secrets of the runbook. */
function secretsOfCheck(block: CheckBlock): string[] {
  switch (block.kind) {
    case 'known-answer':
      return [block.secret];
    case 'backup':
      return [
        ...new Set(
          [block.cipher?.secret, block.key?.secret, block.stored_data?.encrypted?.secret].filter(
            (name) => name !== undefined,
          ),
        ),
      ];
    case 'escrow':
      return [block.key];
    default:
      return [];
  }
}

/** Returns all secrets of a runbook, with those used by the given check first. */
export function sortedSecretNames(all: readonly string[], block: CheckBlock | null): string[] {
  const own = block === null ? [] : secretsOfCheck(block).filter((name) => all.includes(name));
  return [...own, ...all.filter((name) => !own.includes(name))];
}
