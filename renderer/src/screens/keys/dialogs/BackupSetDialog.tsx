/** Edits a backup, which is either a location or a system's backup. The engine does the final validation. */
import { useState } from 'react';
import type { BackupSetDefinition, BackupSetView } from '../../../../../electron/contract/key-register.ts';
import { describeBackupInSet, POSITION_NAMES } from '../../../../../electron/contract/tried-backups.ts';
import { capitalize } from '../../../../../electron/contract/wording.ts';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { SelectField, TextField, TextArea } from '../../../components/Fields.tsx';
import { firstMissing, useForm, emptyToNull } from '../../../components/FormDialog.tsx';
import { NameField } from '../../../components/NameField.tsx';
import { PathField } from '../../../components/PathField.tsx';
import { Notice } from '../../../components/StatusLabels.tsx';
import { FORM } from '../../../components/texts.ts';
import { useQuery, useAction } from '../../../engine-context.ts';
import { useNow } from '../../../use-now.ts';
import { EngineError } from '../../../../../electron/contract/errors.ts';
import { FileButton } from '../../../components/FileButton.tsx';
import { describeShareLikeIn } from '../share-like.ts';
import { RegisterActionDialog, type RegisterDialogProps } from './RegisterDialogs.tsx';
import { BACKUP_SET } from './texts.ts';

type SetDialogProps = RegisterDialogProps & { keyId: string; set: BackupSetView | null };
type TargetForm = Record<Exclude<keyof BackupSetDefinition, 'answer'>, string>;

const OWN_PLACE = 'place';

function toTargetForm(set: BackupSetDefinition | null | undefined): TargetForm {
  const text = (name: keyof TargetForm): string => set?.[name] ?? '';
  return {
    samples: text('samples'),
    oldest: text('oldest'),
    newest: text('newest'),
    endpoint: text('endpoint'),
    region: text('region'),
    credentials: text('credentials'),
    ca: text('ca'),
    stanza: text('stanza'),
    system: text('system'),
  };
}

function toTargetParams({ samples, oldest, newest, ...options }: TargetForm) {
  const given = Object.entries(options).filter(([, text]) => text.trim() !== '');
  return {
    samples: emptyToNull(samples),
    oldest: emptyToNull(oldest),
    newest: emptyToNull(newest),
    ...Object.fromEntries(given.map(([name, text]) => [name, text.trim()])),
  };
}

function FoundBackups({ place, hasAnswer }: { place: TargetForm; hasAnswer: boolean }) {
  const now = useNow();
  const params = toTargetParams(place);
  const isNamed = (params.samples ?? params.oldest ?? params.newest) !== null;
  const look = useQuery('escrow.samples', isNamed ? { ...params, has_answer: hasAnswer } : null);
  if (!isNamed) return null;
  if (look.error !== null) return <ErrorMessage error={look.error} />;
  if (look.result === null) return <p className="s13 t2">{BACKUP_SET.looking}</p>;
  const { backups, obstacles } = look.result;
  const isUsable = obstacles.length === 0 && backups.every(({ encryption }) => hasAnswer || encryption !== null);
  const lines = [
    ...backups.map((backup) => describeBackupInSet(backup, hasAnswer, now)),
    ...obstacles.map((text) => `${text}.`),
  ];
  return (
    <Notice tone={isUsable ? 'green' : 'amber'}>
      <b className="med">{BACKUP_SET.found(backups.length)}</b>
      {[...new Set(lines)].map((text) => (
        <div key={text} className="s13">
          {text}
        </div>
      ))}
    </Notice>
  );
}

export function SystemChoice({
  chosen,
  onChoose,
}: {
  chosen: string;
  onChoose(backup: BackupSetView | undefined): void;
}) {
  const backups = useQuery('escrow.system-backups', {}).result ?? [];
  if (backups.length === 0) return null;
  return (
    <SelectField
      label={BACKUP_SET.whichBackups}
      value={backups.some(({ id }) => id === chosen) ? chosen : OWN_PLACE}
      options={[
        { value: OWN_PLACE, label: BACKUP_SET.ownPlace },
        ...backups.map(({ id, title }) => ({ value: id, label: title })),
      ]}
      onChange={(value) => onChoose(backups.find(({ id }) => id === value))}
    />
  );
}

/** Scans the location on blur rather than on every keystroke. Editing the location unlinks it from the system. */
function usePlace(first: TargetForm) {
  const { form, put } = useForm(first);
  const [looked, setLooked] = useState(first);
  const choose = (place: TargetForm): void => {
    put(place);
    setLooked(place);
  };
  const field = (name: keyof TargetForm) => ({
    value: form[name],
    onChange: (text: string) => put({ [name]: text, system: '' }),
    onBlur: () => setLooked(form),
  });
  const path = (name: keyof TargetForm) => ({
    ...field(name),
    onPick: (picked: string) => choose({ ...form, [name]: picked, system: '' }),
  });
  return { form, looked, choose, field, path };
}

/** Matches the parser's size limit for a canary definition. */
const LARGEST = 64 * 1024;

/** @throws EngineError `refused` if the file cannot be a canary definition */
async function readAnswer(file: File): Promise<string> {
  const refuse = (why: string): never => {
    throw new EngineError('refused', why, BACKUP_SET.fileAdvice);
  };
  if (file.size > LARGEST) return refuse(BACKUP_SET.tooLarge(file.name));
  const text = await file.text();
  const looksLike = describeShareLikeIn('answer', text);
  return looksLike === null ? text : refuse(BACKUP_SET.looksSecret(file.name, looksLike));
}

interface KnownAnswer {
  text: string;
  /** Name of the file that the text was loaded from, if any. */
  file: string | null;
}

/** A YAML field for describing encryption that Blackstart does not detect automatically. */
function KnownAnswerField({ value, onChange }: { value: KnownAnswer; onChange(value: KnownAnswer): void }) {
  const read = useAction(async (file: File) => {
    onChange({ text: await readAnswer(file), file: file.name });
  });
  return (
    <div className="answer" data-holds="answer">
      <TextArea
        {...BACKUP_SET.knownAnswer}
        mono
        rows={4}
        value={value.text}
        onChange={(text) => onChange({ ...value, text })}
      />
      <div className="row wrap">
        <FileButton picker="answer" accept=".yaml,.yml,.json,.md,.txt" onFiles={([file]) => read.run(file)}>
          {BACKUP_SET.loadFromFile}
        </FileButton>
        {value.file !== null && <span className="s13 t2">{value.file}</span>}
      </div>
      <ErrorMessage error={read.error} />
    </div>
  );
}

export function BackupSetDialog({ keyId, set, ...dialog }: SetDialogProps) {
  const before = set?.definition;
  const { form, put, field } = useForm({ title: set?.title ?? '', by: '' });
  const [answer, setAnswer] = useState<KnownAnswer>({ text: before?.answer ?? '', file: null });
  const place = usePlace(toTargetForm(before));
  const { samples, newest, system } = place.form;
  const hasAnswer = answer.text.trim() !== '';
  const chooseSystem = (backup: BackupSetView | undefined): void => {
    place.choose(toTargetForm(backup?.definition));
    setAnswer({ text: backup?.definition?.answer ?? '', file: null });
    put({ title: backup?.title ?? '' });
  };
  return (
    <RegisterActionDialog
      wide
      title={set === null ? BACKUP_SET.addTitle : BACKUP_SET.changeTitle(set.title)}
      label={BACKUP_SET.saveBackupSet}
      method="escrow.set"
      params={{
        key: keyId,
        ...(set === null ? {} : { set: set.id }),
        ...(emptyToNull(form.title) === null ? {} : { title: form.title.trim() }),
        ...(hasAnswer ? { answer: answer.text } : {}),
        ...(answer.file === null ? {} : { file: answer.file }),
        ...toTargetParams(place.form),
        by: form.by.trim(),
      }}
      missing={firstMissing([`${samples}${newest}`, BACKUP_SET.needPlace], [form.by, FORM.needName])}
      {...dialog}
    >
      <SystemChoice chosen={system} onChoose={chooseSystem} />
      <PathField folder {...BACKUP_SET.place} {...place.path('samples')} autoFocus />
      {samples.includes('://') && (
        <div className="two-fields" data-holds="path">
          {samples.startsWith('s3:') && <TextField mono {...BACKUP_SET.endpoint} {...place.field('endpoint')} />}
          <TextField mono {...BACKUP_SET.credentials} {...place.field('credentials')} />
        </div>
      )}
      <FoundBackups place={place.looked} hasAnswer={hasAnswer} />
      <div className="two-fields">
        <TextField {...BACKUP_SET.displayName} {...field('title')} />
        <NameField {...field('by')} />
      </div>
      <details className="folded" open={(before?.answer ?? '') !== '' || (before?.newest ?? null) !== null}>
        <summary>{BACKUP_SET.otherEncryption}</summary>
        <KnownAnswerField value={answer} onChange={setAnswer} />
        <div className="two-fields">
          {(['oldest', 'newest'] as const).map((which) => (
            <PathField
              key={which}
              label={BACKUP_SET.sample(capitalize(POSITION_NAMES[which]))}
              {...place.path(which)}
            />
          ))}
        </div>
      </details>
    </RegisterActionDialog>
  );
}
