/** Creates or updates a signed kit in a folder. The form, the progress and the result share one dialog. */
import { type ReactNode, useState } from 'react';
import type { KitView } from '../../../../electron/contract/kit-view.ts';
import type { MethodResult } from '../../../../electron/contract/methods.ts';
import { useFocusOnMount } from '../../app/Page.tsx';
import { CheckField, TextField } from '../../components/Fields.tsx';
import { firstMissing, FormDialog, useForm } from '../../components/FormDialog.tsx';
import { NameField, useYourName } from '../../components/NameField.tsx';
import { PathField } from '../../components/PathField.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { CONTROLS, FORM } from '../../components/texts.ts';
import { useCall } from '../../engine-context.ts';
import { Gaps } from './DriveContents.tsx';
import { Fingerprint } from './Fingerprint.tsx';
import { TaskCard, useTask } from '../../components/LongTask.tsx';
import { FINGERPRINT, KIT, PACK, PACKED } from './texts.ts';

/** Takes the focus when the previous field unmounts. Otherwise a second Enter would activate the first button. */
function FocusedStatus({ children }: { children: ReactNode }) {
  const place = useFocusOnMount<HTMLDivElement>();
  return (
    <div ref={place} tabIndex={-1} role="status" className="holder">
      {children}
    </div>
  );
}

function Result({ packed: { kit, systems, program, gaps }, fingerprint }: MethodResult<'kit.pack'>) {
  return (
    <>
      <FocusedStatus>
        {kit === null ? <Notice tone="red">{PACKED.unsigned}</Notice> : <p>{PACKED.signed(kit)}</p>}
        <ul>
          {systems.map((one) => (
            <li key={one.system}>{PACKED.system(one)}</li>
          ))}
          {program !== null && <li>{PACKED.program(program)}</li>}
        </ul>
      </FocusedStatus>
      <Gaps gaps={gaps} />
      <details className="folded">
        <summary>{FINGERPRINT}</summary>
        <div className="stack">
          <Fingerprint words={fingerprint} />
          <p className="s13 t2">{PACKED.compare}</p>
        </div>
      </details>
    </>
  );
}

/** @param include A system whose backups are selected in addition to the defaults. */
export function PackKitDialog({ view, include, onClose }: { view: KitView; include?: string; onClose(): void }) {
  const task = useTask('kit');
  const [by, setBy] = useYourName();
  const { form, field } = useForm(view.defaults);
  const [isUpdate] = useState(view.status.packed !== null);
  const offers = view.systems.flatMap(({ system, offer }) => (offer === null ? [] : { system, ...offer }));
  // A system that the user has not touched is not dropped, because another laptop may have put its backups on the drive.
  const [backups, setBackups] = useState<Record<'add' | 'drop', string[]>>({
    add: offers.filter((one) => one.is_selected || one.system === include).map(({ system }) => system),
    drop: [],
  });
  const select = (system: string, isOn: boolean): void => {
    const add = backups.add.filter((one) => one !== system);
    const drop = backups.drop.filter((one) => one !== system);
    (isOn ? add : drop).push(system);
    setBackups({ add, drop });
  };
  const [result, setResult] = useState<MethodResult<'kit.pack'> | null>(null);
  const to = form.to.trim();
  const [acceptedFolder, setAcceptedFolder] = useState<string | null>(null);
  const accepts_other_files = acceptedFolder === to;
  const pack = useCall('kit.pack', { ...form, to, by, backups, accepts_other_files }, setResult);
  const question = pack.error?.reason === 'other-files' ? pack.error.message : null;
  // The error ends with the next edit, but the question must stay next to its answer.
  const [asked, setAsked] = useState<{ to: string; text: string } | null>(null);
  if (question !== null && asked?.text !== question) setAsked({ to, text: question });
  const otherFiles = asked?.to === to ? asked.text : null;
  const submit = question === null ? pack : { ...pack, error: null };
  const stage =
    result === null
      ? { id: 'pack kit', title: PACK.title(isUpdate), label: PACK.submit(isUpdate), submit }
      : { id: 'kit packed', title: PACKED.title(result.packed), label: KIT.done, submit: { ...pack, run: onClose } };
  return (
    <FormDialog
      wide
      {...stage}
      escape={pack.busy ? CONTROLS.escapeContinues : CONTROLS.escapeCloses}
      missing={firstMissing([form.to, PACK.needFolder], [by, FORM.needName])}
      onClose={onClose}
    >
      {result !== null ? (
        <Result {...result} />
      ) : pack.busy ? (
        <FocusedStatus>
          <TaskCard task={task} />
          <p className="t2">{PACK.keepConnected}</p>
        </FocusedStatus>
      ) : (
        <>
          <p>{PACK.explanation}</p>
          <PathField folder required autoFocus {...PACK.folder} {...field('to')} />
          {otherFiles !== null && (
            <>
              <Notice tone="amber">{otherFiles}</Notice>
              <CheckField
                label={PACK.acceptOtherFiles}
                value={accepts_other_files}
                onChange={(isOn) => setAcceptedFolder(isOn ? to : null)}
              />
            </>
          )}
          <TextField {...PACK.keptAt} {...field('kept_at')} />
          {offers.length > 0 && (
            <div role="group" aria-label={PACK.backups} className="stack">
              <h2 className="s13 semi">{PACK.backups}</h2>
              {offers.map(({ system, ...offer }) => (
                <CheckField
                  key={system}
                  label={PACK.offer(system, offer)}
                  value={backups.add.includes(system)}
                  onChange={(isOn) => select(system, isOn)}
                />
              ))}
              <p className="s12 t3">{PACK.aboutBackups}</p>
            </div>
          )}
          <NameField required value={by} onChange={setBy} />
        </>
      )}
    </FormDialog>
  );
}
