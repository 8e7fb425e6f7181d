/**
 * Adds or updates a runbook file or folder. It shows lint results and included files, and offers copying or linking,
 * and signing.
 */
import { useEffect, useState } from 'react';
import type { AddedRunbooks, AddPlan } from '../../../../electron/contract/added-runbooks.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { DialogBox } from '../../components/DialogBox.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { CheckField, RadioField } from '../../components/Fields.tsx';
import { firstMissing } from '../../components/FormDialog.tsx';
import { Glyph } from '../../components/Glyph.tsx';
import { NameField, useYourName } from '../../components/NameField.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { CONTROLS, FORM } from '../../components/texts.ts';
import { useCall, useQuery } from '../../engine-context.ts';
import { LintFindings } from './LintFindings.tsx';
import { ADD, LINTER } from './texts.ts';
import { useReloadOnReturn } from '../../use-reload-on-return.ts';

function Linted({ file, title, findings }: AddPlan['runbooks'][number]) {
  const errors = findings.filter(({ severity }) => severity === 'error');
  const warnings = findings.filter(({ severity }) => severity === 'warning');
  return (
    <div>
      <div className="row">
        <Glyph tone={errors.length > 0 ? 'red' : 'green'} />
        <b className="semi grow">{title ?? file}</b>
        <span className="s13 t2 nw">{LINTER.errors(errors.length)}</span>
      </div>
      <div className="linted">
        <LintFindings file={file} findings={errors} />
        {warnings.length > 0 && (
          <details>
            <summary className="s13 tx c-amber">{LINTER.warnings(warnings.length)}</summary>
            <LintFindings file={file} findings={warnings} />
          </details>
        )}
      </div>
    </div>
  );
}

function Files({ plan: { files, is_folder, before } }: { plan: AddPlan }) {
  return (
    <div className="s13 t2 anywhere">
      {before !== null && <p>{ADD.changes(before.changes)}</p>}
      <details>
        <summary>
          {ADD.files(
            files.length,
            files.reduce((sum, { size }) => sum + size, 0),
          )}
        </summary>
        <ul>
          {files.map(({ path, size, data }) => (
            <li key={path}>
              <span className="mono s12">{path}</span> ({ADD.fileSize(size, data)})
            </li>
          ))}
        </ul>
      </details>
      {!is_folder && <p className="s12 t3">{ADD.onlyNamed}</p>}
    </div>
  );
}

function storageOptions(plan: AddPlan) {
  return [
    ...(plan.link_only === null ? [{ value: 'copy', ...ADD.copy(plan.files.some(({ data }) => data)) }] : []),
    ...(plan.only_copy ? [] : [{ value: 'link', ...ADD.link }]),
  ];
}

function purposeOf(plan: AddPlan | null): keyof typeof ADD.words {
  if (plan?.before == null) return 'add';
  return Object.values(plan.before.changes).some((paths) => paths.length > 0) ? 'update' : 'sign';
}

interface AddProps {
  path: string;
  onEdit(): void;
  onAdded(added: AddedRunbooks): void;
  onClose(): void;
}

function AddDialog({ path, onEdit, onAdded, onClose }: AddProps) {
  const look = useQuery('runbook.look', { path });
  useReloadOnReturn(look);
  const plan = look.error === null ? look.result : null;
  const [by, setBy] = useYourName();
  const [chosen, setChosen] = useState<string | null>(null);
  // Trust applies to the digest that the user reviewed, so any change clears the checkbox.
  const [trusted, setTrusted] = useState<string | null>(null);
  const digest = plan?.digest ?? '';
  const sign = trusted === digest;
  const ways = plan === null ? [] : storageOptions(plan);
  const wanted = chosen ?? (plan?.before?.linked === true ? 'link' : 'copy');
  const way = (ways.find(({ value }) => value === wanted) ?? ways[0])?.value ?? '';
  const request = { path, by, digest, link: way === 'link' };
  const add = useCall('runbook.add', { ...request, sign: true }, onAdded);
  const addUnsigned = useCall('runbook.add', { ...request, sign: false }, onAdded);
  const busy = add.busy || addUnsigned.busy;
  const words = ADD.words[purposeOf(plan)];
  const isSound = plan?.errors === 0;
  const checkAgain = (): void => {
    add.clear();
    addUnsigned.clear();
    look.reload();
  };
  const actions = isSound ? (
    <>
      <Button look="quiet" onPress={checkAgain}>
        {ADD.checkAgain}
      </Button>
      <Button disabled={busy || by.trim() === ''} onPress={addUnsigned.run}>
        {words.unsigned}
      </Button>
      <PrimaryButton
        id={`add ${digest}`}
        label={words.signed}
        missing={firstMissing([by, FORM.needName], [sign, ADD.needTrust])}
        busy={busy}
        onPress={add.run}
      />
    </>
  ) : (
    <>
      {plan?.is_folder === false && <Button onPress={onEdit}>{ADD.editHere}</Button>}
      <PrimaryButton id="check again" label={ADD.checkAgain} onPress={checkAgain} />
    </>
  );
  return (
    <DialogBox
      wide
      title={words.title}
      escape={CONTROLS.escapeCancels}
      error={add.error ?? addUnsigned.error}
      actions={actions}
      onClose={onClose}
    >
      <div className="stack loose">
        <p className="mono s12 t2 anywhere">{path}</p>
        <ErrorMessage error={look.error} />
        {plan === null && look.error === null && <p className="t2">{ADD.checking}</p>}
        {plan?.only_copy === true && <Notice tone="amber">{ADD.onlyCopy}</Notice>}
        {plan !== null && !isSound && <Notice tone="red">{ADD.correct(plan.errors)}</Notice>}
        {plan?.runbooks.map((runbook) => (
          <Linted key={runbook.file} {...runbook} />
        ))}
        {plan !== null && isSound && (
          <>
            <Files plan={plan} />
            {plan.link_only !== null && <Notice tone="amber">{plan.link_only}</Notice>}
            <RadioField inline legend={ADD.how} value={way} onChange={setChosen} options={ways} />
            <NameField value={by} onChange={setBy} required autoFocus />
            <div className="stack">
              <CheckField label={ADD.sign} value={sign} onChange={(on) => setTrusted(on ? digest : null)} />
              <p className="s12 t3">{ADD.unsigned}</p>
            </div>
          </>
        )}
      </div>
    </DialogBox>
  );
}

/** A file that is not a runbook opens in the editor instead. */
export function AddRunbookDialog(props: AddProps) {
  const { path } = props;
  const { go } = useNavigation();
  const { result, error } = useQuery('runbook.identify', { path });
  const needsImport = result?.needs_import === true;
  useEffect(() => {
    if (needsImport) go({ screen: 'editor', source: { path } });
  }, [needsImport, go, path]);
  return needsImport || (result === null && error === null) ? null : <AddDialog {...props} />;
}
