/** A set of backups that a key seals: how its samples are sealed, and which files they are. The engine has the last word. */
import { useState } from 'react';
import { EngineError } from '../../../../../electron/contract/errors.ts';
import type { BackupSetView, SampleFilesView } from '../../../../../electron/contract/escrow-register.ts';
import { formatBytes, capitalize } from '../../../../../electron/contract/wording.ts';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { TextArea, TextField } from '../../../components/Fields.tsx';
import { FileButton } from '../../../components/FileButton.tsx';
import { firstMissing, useForm, emptyToNull } from '../../../components/FormDialog.tsx';
import { NameField } from '../../../components/NameField.tsx';
import { Notice } from '../../../components/StatusLabels.tsx';
import { FORM } from '../../../components/texts.ts';
import { useAction, useQuery } from '../../../engine-context.ts';
import { escapeInvisible } from '../../../escape-invisible.ts';
import { useNow } from '../../../use-now.ts';
import { formatShortDay } from '../../../wording.ts';
import { describeShareLikeIn } from '../share-like.ts';
import { RegisterActionDialog, type RegisterDialogProps } from './RegisterDialogs.tsx';
import { BACKUP_SET, REMOVE_SET } from './texts.ts';
import { PathField } from '../../../components/PathField.tsx';

/** As the parser has it: no known answer is larger. */
const LARGEST = 64 * 1024;
const NEW = 'kind: age\n';

interface Samples {
  samples: string;
  oldest: string;
  newest: string;
}
type SetDialogProps = RegisterDialogProps & { keyId: string; set: BackupSetView | null };

const fileName = (path: string): string => path.split(/[\\/]/u).at(-1) ?? path;

/** What the files are on this laptop now, as far as it says which. */
function Today({ title, of }: { title: string; of: Samples }) {
  const now = useNow();
  const params = {
    title,
    samples: emptyToNull(of.samples),
    oldest: emptyToNull(of.oldest),
    newest: emptyToNull(of.newest),
  };
  const named = params.samples !== null || params.oldest !== null || params.newest !== null;
  const look = useQuery('escrow.samples', named ? params : null);
  if (look.error !== null) return <ErrorMessage error={look.error} />;
  if (look.result === null) return null;
  const { files, lacks } = look.result;
  const said = (which: 'oldest' | 'newest', file: SampleFilesView['oldest']): string | null =>
    file === null
      ? null
      : `${which} ${escapeInvisible(fileName(file.path))}, ${formatBytes(file.size)}, ${formatShortDay(file.at, now)}`;
  const found = [said('oldest', look.result.oldest), said('newest', look.result.newest)].filter(
    (part) => part !== null,
  );
  return (
    <Notice tone={lacks.length === 0 ? 'green' : 'amber'}>
      <b className="med">{BACKUP_SET.found(files)} </b>
      {found.length === 0 ? BACKUP_SET.none : `${found.join('; ')}.`}
      {lacks.map((text) => (
        <div key={text} className="s12 t2">
          {escapeInvisible(text)}.
        </div>
      ))}
    </Notice>
  );
}

/** @throws EngineError `refused` for a file that cannot be a known answer */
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
  /** Where it was read from. */
  file: string | null;
}

function KnownAnswerField({ value, onChange }: { value: KnownAnswer; onChange(value: KnownAnswer): void }) {
  const read = useAction(async (file: File) => {
    onChange({ text: await readAnswer(file), file: file.name });
  });
  return (
    <div className="answer" data-holds="answer">
      <TextArea
        {...BACKUP_SET.knownAnswer}
        mono
        rows={6}
        value={value.text}
        onChange={(text) => onChange({ ...value, text })}
      />
      <div className="row wrap">
        <FileButton picker="answer" accept=".yaml,.yml,.json,.md,.txt" onFiles={([file]) => read.run(file)}>
          {BACKUP_SET.loadFromFile}
        </FileButton>
        {value.file !== null && <span className="s13 t2">{escapeInvisible(value.file)}</span>}
      </div>
      <ErrorMessage error={read.error} />
    </div>
  );
}

export function BackupSetDialog({ keyId, set, ...dialog }: SetDialogProps) {
  const before = set?.definition ?? null;
  const first: Samples = { samples: before?.samples ?? '', oldest: before?.oldest ?? '', newest: before?.newest ?? '' };
  const { form, put, field } = useForm({ id: set?.id ?? '', title: set?.title ?? '', by: '' });
  const [answer, setAnswer] = useState<KnownAnswer>({ text: before?.answer ?? NEW, file: null });
  const samples = useForm(first);
  const [looked, setLooked] = useState(first);
  const id = form.id.trim();
  /** The files are looked for when a field is left, not at every letter. */
  const path = (name: keyof Samples) => ({
    ...samples.field(name),
    onBlur: () => setLooked(samples.form),
  });
  const pathField = (name: 'oldest' | 'newest') => (
    <PathField
      label={BACKUP_SET.sample(capitalize(name))}
      {...path(name)}
      onPick={(picked) => {
        samples.put({ [name]: picked });
        setLooked({ ...samples.form, [name]: picked });
      }}
    />
  );
  return (
    <RegisterActionDialog
      wide
      title={set === null ? BACKUP_SET.addTitle : BACKUP_SET.changeTitle(escapeInvisible(set.title))}
      label={BACKUP_SET.saveBackupSet}
      method="escrow.set"
      params={{
        key: keyId,
        set: id,
        ...(emptyToNull(form.title) === null ? {} : { title: form.title.trim() }),
        answer: answer.text,
        ...(answer.file === null ? {} : { file: answer.file }),
        samples: emptyToNull(samples.form.samples),
        oldest: emptyToNull(samples.form.oldest),
        newest: emptyToNull(samples.form.newest),
        by: form.by.trim(),
      }}
      missing={firstMissing([id, BACKUP_SET.needId], [answer.text, BACKUP_SET.needAnswer], [form.by, FORM.needName])}
      {...dialog}
    >
      <div className="two-fields">
        <TextField
          {...BACKUP_SET.setId}
          mono
          value={form.id}
          onChange={(text) => {
            if (set === null) put({ id: text });
          }}
          autoFocus={set === null}
          hint={set === null ? undefined : BACKUP_SET.idIsFixed}
        />
        <TextField {...BACKUP_SET.displayName} {...field('title')} autoFocus={set !== null} />
      </div>
      <KnownAnswerField value={answer} onChange={setAnswer} />
      <div data-holds="path">
        <TextField {...BACKUP_SET.pattern} mono {...path('samples')} />
      </div>
      <div className="two-fields">
        {pathField('oldest')}
        {pathField('newest')}
      </div>
      <Today title={emptyToNull(form.title) ?? (id === '' ? BACKUP_SET.set : id)} of={looked} />
      <NameField {...field('by')} />
    </RegisterActionDialog>
  );
}

export function RemoveBackupSetDialog({ keyId, set, ...dialog }: SetDialogProps & { set: BackupSetView }) {
  const [reason, setReason] = useState('');
  const [by, setBy] = useState('');
  const missing = firstMissing([reason, FORM.needReason], [by, FORM.needName]);
  return (
    <RegisterActionDialog
      danger
      title={REMOVE_SET.title(escapeInvisible(set.title))}
      label={REMOVE_SET.removeBackupSet}
      method="escrow.set-remove"
      params={{ key: keyId, set: set.id, reason: reason.trim().slice(0, 400), by: by.trim() }}
      missing={missing}
      {...dialog}
    >
      <p>{REMOVE_SET.consequence}</p>
      <TextField {...REMOVE_SET.reason} value={reason} onChange={setReason} autoFocus />
      <NameField value={by} onChange={setBy} />
    </RegisterActionDialog>
  );
}
