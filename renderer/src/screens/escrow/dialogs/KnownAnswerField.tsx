/** The YAML that describes an encryption which Blackstart does not recognise by itself. */
import { EngineError } from '../../../../../electron/contract/errors.ts';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { TextArea } from '../../../components/Fields.tsx';
import { FileButton } from '../../../components/FileButton.tsx';
import { useAction } from '../../../engine-context.ts';
import { describeShareLikeIn } from '../share-like.ts';
import { BACKUP_SET } from './texts.ts';

/** As the parser has it: no known answer is larger. */
const LARGEST = 64 * 1024;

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

export interface KnownAnswer {
  text: string;
  /** Where it was read from. */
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
