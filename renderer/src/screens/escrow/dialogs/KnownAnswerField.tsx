/** A YAML field for describing encryption that Blackstart does not detect automatically. */
import { EngineError } from '../../../../../electron/contract/errors.ts';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { TextArea } from '../../../components/Fields.tsx';
import { FileButton } from '../../../components/FileButton.tsx';
import { useAction } from '../../../engine-context.ts';
import { describeShareLikeIn } from '../share-like.ts';
import { BACKUP_SET } from './texts.ts';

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

export interface KnownAnswer {
  text: string;
  /** Name of the file that the text was loaded from, if any. */
  file: string | null;
}

export function KnownAnswerField({ value, onChange }: { value: KnownAnswer; onChange(value: KnownAnswer): void }) {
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
