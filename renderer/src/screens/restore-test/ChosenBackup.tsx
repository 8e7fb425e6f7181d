/** Shows the detected backup, any missing inputs, and what the restore test will do. */
import { useState } from 'react';
import type { BackupSource, RecognisedBackup, DatedRestorePoint } from '../../../../electron/contract/restore-test.ts';
import { Size } from '../../../../electron/contract/scalars.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Page, PageHead } from '../../app/Page.tsx';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { Card } from '../../components/Card.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { TextField, RadioField, SelectField } from '../../components/Fields.tsx';
import { firstMissing } from '../../components/FormDialog.tsx';
import { NameField, useYourName } from '../../components/NameField.tsx';
import { FORM } from '../../components/texts.ts';
import { useCall, useAction } from '../../engine-context.ts';
import { FileButton } from '../../components/FileButton.tsx';
import { readQrCode } from '../../read-qr.ts';
import { AccessCard, isInBucket } from './AccessCard.tsx';
import { Levels, pendingLevels } from './Levels.tsx';
import { OtherBackups } from './OtherBackups.tsx';
import { ACCESS, CHOOSE, CHOSEN, COPIES, PICK } from './texts.ts';
import { useBackup } from './use-backup.ts';
import { useDroppedOrPastedBackup } from './DropZone.tsx';

const MAX_BARS = 60;

/** Charts the backup sizes, so that a sudden drop is visible before any restore. */
function RestorePointsCard({ backup }: { backup: RecognisedBackup }) {
  const shown = backup.copies.slice(0, MAX_BARS).reverse();
  const oldest = shown[0];
  const newest = shown.at(-1);
  if (oldest === undefined || newest === undefined) return null;
  const largest = Math.max(1, ...shown.map(({ size }) => size));
  return (
    <Card title={COPIES.count(backup.copies.length)}>
      <div className="body stack">
        {shown.length > 1 && (
          <>
            <div className="copy-sizes" aria-hidden="true">
              {shown.map(({ name, size }) => (
                <i key={name} style={{ height: `${(size / largest) * 100}%` }} />
              ))}
            </div>
            <p className="row s12 t3">
              <span className="grow">{COPIES.dayAndSize(oldest)}</span>
              {COPIES.dayAndSize(newest)}
            </p>
          </>
        )}
        <dl className="kv anywhere">
          <dt>{COPIES.newest}</dt>
          <dd>{newest.name}</dd>
          <dt>{COPIES.place}</dt>
          <dd>{backup.source.at}</dd>
          {backup.version !== null && (
            <>
              <dt>{COPIES.version}</dt>
              <dd>{backup.version}</dd>
            </>
          )}
        </dl>
      </div>
    </Card>
  );
}

export function ChosenBackup({ first, others }: { first: BackupSource; others: readonly string[] }) {
  const { go } = useNavigation();
  // An s3:// URL does not identify the provider, so send no request until the user has confirmed the endpoint.
  const access = useBackup(first, !isInBucket(first.at) || first.endpoint !== undefined);
  const { backup, source, error, open } = access;
  const [by, setBy] = useYourName(access.by);
  const [pick, setPick] = useState<RestorePointPick>({});
  const [typedSize, setTypedSize] = useState('');
  const fullSize = Size.optional().safeParse(typedSize.replaceAll(' ', '') || undefined);
  const start = useCall(
    'prove.start',
    {
      source: { ...(backup?.source ?? source), database: source.database },
      name: backup?.name ?? '',
      by,
      full_size: fullSize.data,
      ...pick,
    },
    () => go({ screen: 'prove', progress: true }),
  );
  const isOpen = backup?.needs === null;
  useDroppedOrPastedBackup(
    backup?.needs == null ? undefined : ([path = '']) => access.field('key_file').onChange(path),
  );
  // Use the same Page element as below. Remounting it would take the focus from the passphrase field.
  if (access.isLoading)
    return (
      <Page className="prove">
        <PageHead {...CHOSEN.loading} />
      </Page>
    );
  return (
    <Page className="prove">
      <PageHead {...CHOSEN.head(backup, error !== null)}>
        <Button to={{ screen: 'prove' }}>{CHOSEN.another}</Button>
        {isOpen ? (
          <PrimaryButton
            id="restore and count"
            label={CHOSEN.start}
            missing={firstMissing(
              [by, FORM.needName],
              [pick.words ?? true, PICK.needWords],
              [fullSize.success, CHOSEN.needSize],
            )}
            busy={start.busy}
            onPress={start.run}
          />
        ) : (
          <PrimaryButton id="open backup" label={CHOOSE.open} busy={open.busy} onPress={open.run} />
        )}
      </PageHead>
      <ErrorMessage error={start.error ?? error} />
      {backup !== null && backup.copies.length > 0 && (
        <Levels title={CHOSEN.levels} levels={pendingLevels(COPIES.count(backup.copies.length))} />
      )}
      <div className="prove-halves">
        <div className="prove-column">
          {!isOpen && <AccessCard access={access} />}
          {backup !== null && (
            <Card title={CHOSEN.plan}>
              <ol className="prove-list">
                {CHOSEN.steps(backup).map((step, index) => (
                  <li key={step}>
                    <span className="t3 num">{index + 1}</span>
                    {step}
                  </li>
                ))}
              </ol>
              <p className="card-foot">{CHOSEN.unchanged}</p>
            </Card>
          )}
          {isOpen && (
            <div className="card">
              <div className="body stack loose">
                <RestorePointPicker copies={backup.copies} value={pick} onChange={setPick} />
                <div className="field-columns">
                  <NameField label={CHOSEN.name} value={by} onChange={setBy} />
                  <TextField label={CHOSEN.fullSize} value={typedSize} onChange={setTypedSize} />
                  {backup.may_hold_databases === true && (
                    <TextField mono label={ACCESS.database} {...access.field('database')} />
                  )}
                </div>
              </div>
            </div>
          )}
        </div>
        <div className="prove-column">
          {backup !== null && <RestorePointsCard backup={backup} />}
          <OtherBackups dropped={others} backup={backup} />
        </div>
      </div>
    </Page>
  );
}

/** If neither field is set, the latest restore point is used. */
interface RestorePointPick {
  copy?: string | undefined;
  words?: string;
}

function RestorePointPicker({
  copies,
  value: { copy, words },
  onChange,
}: {
  copies: readonly DatedRestorePoint[];
  value: RestorePointPick;
  onChange(pick: RestorePointPick): void;
}) {
  const older = copies.slice(1);
  const scan = useAction(async (picture: File) => onChange({ words: await readQrCode(picture) }));
  const picks = { newest: {}, older: { copy: older[0]?.name }, auditor: { words: '' } };
  return (
    <>
      <RadioField
        inline
        legend={PICK.legend}
        options={PICK.ways.filter(({ value }) => value !== 'older' || older.length > 0)}
        value={words !== undefined ? 'auditor' : copy !== undefined ? 'older' : 'newest'}
        onChange={(way) => onChange(picks[way])}
      />
      {copy !== undefined && (
        <SelectField
          label={PICK.copy}
          options={older.map((one) => ({ value: one.name, label: PICK.option(one) }))}
          value={copy}
          onChange={(name) => onChange({ copy: name })}
        />
      )}
      {words !== undefined && (
        <div className="stack">
          <div className="field-row">
            <TextField label={PICK.words} value={words} onChange={(text) => onChange({ words: text })} />
            <FileButton picker="auditor" accept="image/*" onFiles={([picture]) => scan.run(picture)}>
              {PICK.scan}
            </FileButton>
          </div>
          <p className="s12 t3">{PICK.wordsHint}</p>
          <ErrorMessage error={scan.error} />
        </div>
      )}
    </>
  );
}
