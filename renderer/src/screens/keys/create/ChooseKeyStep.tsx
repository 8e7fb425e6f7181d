/** Selects the key to split and the backups that it decrypts. The key bytes are sent to the engine and then zeroed. */
import { useState } from 'react';
import { EngineError } from '../../../../../electron/contract/errors.ts';
import {
  type BackupSetView,
  type RecoveryKeyView,
  type KeyVersionView,
  StoreOptions,
} from '../../../../../electron/contract/key-register.ts';
import { OLD_SHEETS_STILL_WORK } from '../../../../../electron/contract/share-sheets.ts';
import type { MethodParams } from '../../../../../electron/contract/methods.ts';
import type { ChosenKeyView, SharesSetupView } from '../../../../../electron/contract/sheet-methods.ts';
import { SNAPSHOT_ESCROW } from '../../../../../electron/contract/snapshot.ts';
import { PrimaryButton } from '../../../components/Buttons.tsx';
import { CheckField, PassphraseField, RadioField, TextField, usePassphrase } from '../../../components/Fields.tsx';
import { FileButton } from '../../../components/FileButton.tsx';
import { emptyToNull, firstMissing, useForm } from '../../../components/FormDialog.tsx';
import { PathField } from '../../../components/PathField.tsx';
import { Notice } from '../../../components/StatusLabels.tsx';
import { useAction, useEngine } from '../../../engine-context.ts';
import { readChosenShareFile } from '../ceremony/read-file.ts';
import { SystemChoice } from '../dialogs/BackupSetDialog.tsx';
import { MakeFrame, type WizardState } from './MakeFrame.tsx';
import { type Quorum, SheetQuorum, useHeldSheets } from '../sheet/SheetQuorum.tsx';
import { CHOOSE_KEY } from './texts.ts';

type Source = keyof typeof CHOOSE_KEY.sources;
type From = MethodParams<'sheets.choose-key'>['from'];

interface Props {
  way: WizardState;
  as: ChosenKeyView['as'];
  before: RecoveryKeyView | null;
  onDone(making: SharesSetupView): void;
}

const backupsHint = (before: Props['before']): string =>
  (before?.sets.length ?? 0) > 0 ? CHOOSE_KEY.knownBackups : CHOOSE_KEY.backups.hint;

const quorumOf = ({ scheme, threshold, sheets }: KeyVersionView): Quorum => ({
  scheme,
  threshold,
  layout: sheets?.layout ?? null,
});

function sourcesFor(as: Props['as'], shares: number, isForKit: boolean): [Source, ...Source[]] {
  if (isForKit && as === 'rotate') return ['snapshots'];
  if (isForKit && as === 'reshare') return ['snapshots', ...sourcesFor(as, shares, false)];
  if (as === 'reshare') return shares > 1 ? ['shares', 'typed', 'file'] : ['typed', 'file'];
  const sources: [Source, ...Source[]] = ['typed', 'file', 'passphrase', 'age'];
  return as === 'new' ? [...sources, 'snapshots'] : sources;
}

function textsOf(as: Props['as'], source: Source): { title: string; lead: string; note: string | null } {
  const title = CHOOSE_KEY.title[as];
  if (source === 'passphrase' || source === 'age') return { title, lead: CHOOSE_KEY.lead, note: CHOOSE_KEY.shownOnce };
  if (source !== 'snapshots') return { title, lead: CHOOSE_KEY.lead, note: null };
  if (as !== 'rotate') return { title, lead: CHOOSE_KEY.kitLead, note: null };
  return { title: CHOOSE_KEY.kitTitle, lead: CHOOSE_KEY.kitLead, note: CHOOSE_KEY.kitRotation };
}

/** Editing the location discards the endpoint and credentials of the selected system. */
function useSystemBackup(location: string, setLocation: (location: string) => void) {
  const [picked, setPicked] = useState<BackupSetView | undefined>();
  const current = picked?.definition?.samples === location ? picked : undefined;
  const pick = (backup: BackupSetView | undefined): void => {
    setPicked(backup);
    setLocation(backup?.definition?.samples ?? '');
  };
  return { id: current?.id ?? '', options: StoreOptions.parse(current?.definition ?? {}), pick };
}

export function ChooseKeyStep({ way, as, before, onDone }: Props) {
  const { client } = useEngine();
  const version = before?.versions.find(({ state }) => state === 'current');
  const sources = sourcesFor(as, version?.total ?? 1, way.isForKit);
  const { form, put, field } = useForm({
    backups: '',
    id: before?.key ?? '',
    title: before?.title ?? '',
    source: sources[0],
    isUnused: false,
  });
  const typed = usePassphrase();
  const repeated = usePassphrase();
  const [file, setFile] = useState<File | null>(null);
  const system = useSystemBackup(form.backups, (backups) => put({ backups }));
  const old = useHeldSheets();
  const { source } = form;
  const isMade = source === 'passphrase' || source === 'age';
  const isForSnapshots = source === 'snapshots';
  const texts = textsOf(as, source);
  const isOwnKey = !isMade && !isForSnapshots;
  const id = isForSnapshots ? (before?.key ?? SNAPSHOT_ESCROW) : form.id.trim();
  const take = async (): Promise<From> => {
    if (isMade) return { generate: source };
    if (source === 'snapshots') return { snapshots: true };
    if (source === 'shares') return { shares: old.copy() };
    if (source === 'file' && file !== null)
      return {
        given: await readChosenShareFile(
          file,
          as === 'reshare' && version?.sheets !== undefined ? 'passphrase' : 'raw',
        ),
      };
    const first = typed.take();
    const second = repeated.take();
    if (first !== second) throw new EngineError('usage', CHOOSE_KEY.differs[0], { hint: CHOOSE_KEY.differs[1] });
    return { given: new TextEncoder().encode(first) };
  };
  const choose = useAction(async () => {
    const from = await take();
    const at = emptyToNull(form.backups);
    const title = isForSnapshots ? null : emptyToNull(form.title);
    const backups = at === null ? null : { at, ...system.options };
    const about = { key: id, as, backups, is_unused: form.isUnused };
    try {
      onDone(await client.call('sheets.choose-key', { ...about, ...(title === null ? {} : { title }), from }));
    } finally {
      if ('given' in from) from.given.fill(0);
      if ('shares' in from) for (const { bytes } of from.shares) bytes.fill(0);
    }
  });
  const needed = (version?.threshold ?? 0) - old.labels.length;
  const missing = firstMissing(
    [id, CHOOSE_KEY.needId],
    [source !== 'shares' || needed <= 0, CHOOSE_KEY.needShares(needed)],
    [source === 'typed' ? typed.isTyped && repeated.isTyped : source !== 'file' || file !== null, CHOOSE_KEY.needKey],
  );
  return (
    <MakeFrame
      way={way}
      step="key"
      title={texts.title}
      lead={texts.lead}
      error={choose.error}
      actions={
        <PrimaryButton
          id="choose key"
          label={choose.busy ? CHOOSE_KEY.busy : CHOOSE_KEY.submit}
          missing={choose.busy ? undefined : missing}
          busy={choose.busy}
          onPress={choose.run}
        />
      }
    >
      <div className="make-form">
        {as === 'reshare' && <Notice tone="amber">{OLD_SHEETS_STILL_WORK}</Notice>}
        {!isForSnapshots && (
          <div className="stack">
            <SystemChoice chosen={system.id} onChoose={system.pick} />
            <PathField folder label={CHOOSE_KEY.backups.label} {...field('backups')} />
            <span className="s12 t3">{backupsHint(before)}</span>
          </div>
        )}
        {!isForSnapshots && (
          <div className="two-fields">
            {before === null && <TextField mono {...CHOOSE_KEY.id} {...field('id')} />}
            <TextField {...CHOOSE_KEY.name} {...field('title')} />
          </div>
        )}
        <RadioField
          legend={CHOOSE_KEY.source}
          {...field('source')}
          options={sources.map((value) => ({
            value,
            label: value === 'snapshots' && as === 'rotate' ? CHOOSE_KEY.newKitKey : CHOOSE_KEY.sources[value],
          }))}
        />
        {texts.note !== null && <p className="t2">{texts.note}</p>}
        {source === 'typed' && (
          <div className="two-fields">
            <PassphraseField label={CHOOSE_KEY.passphrase} {...typed.field} />
            <PassphraseField label={CHOOSE_KEY.repeat} {...repeated.field} />
          </div>
        )}
        {source === 'file' && (
          <div className="row wrap">
            <FileButton picker="key" onFiles={([chosen]) => setFile(chosen)}>
              {CHOOSE_KEY.chooseFile}
            </FileButton>
            <span className="s13 t2">{file?.name ?? ''}</span>
          </div>
        )}
        {source === 'shares' && version !== undefined && <SheetQuorum quorum={quorumOf(version)} sheets={old} />}
        {isOwnKey && as !== 'reshare' && <CheckField label={CHOOSE_KEY.isUnused} {...field('isUnused')} />}
      </div>
    </MakeFrame>
  );
}
