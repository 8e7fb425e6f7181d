/** Form fields for saving a restore test as a system: its parts and their targets, its RTO and RPO, and its service. */
import {
  answerProblem,
  databaseLoginProblem,
  isOnServer,
  labelsOfPart,
  mayNeedSudo,
  ownerProblem,
  type PartAnswer,
  SYSTEM_QUESTIONS,
  type SystemAnswers,
  type SystemPart,
  targetProblem,
  type TextAnswer,
  usualDatabaseLogin,
} from '../../../../electron/contract/system-answers.ts';
import { CheckField, TextField } from '../../components/Fields.tsx';
import { ANSWERS } from './texts.ts';

export type Answers = Omit<SystemAnswers, 'parts'>;
export type PartDraft = SystemPart & PartAnswer & { port: string; user: string };

const LOGIN_FIELDS = ['port', 'user'] as const;

interface AnswerProps {
  answers: Answers;
  onChange(answers: Answers): void;
}

function AnswerField({ name, answers, onChange }: AnswerProps & { name: TextAnswer }) {
  return (
    <TextField
      {...SYSTEM_QUESTIONS[name]}
      value={answers[name]}
      problem={answerProblem(name, answers[name])}
      onChange={(text) => onChange({ ...answers, [name]: text })}
    />
  );
}

export function HostFields(props: AnswerProps) {
  const { answers } = props;
  return (
    <>
      <div className="pair">
        <AnswerField name="host" {...props} />
        {answers.host.trim() !== '' && <AnswerField name="via" {...props} />}
      </div>
      {mayNeedSudo(answers.host) && (
        <CheckField
          label={ANSWERS.sudo}
          value={answers.sudo}
          onChange={(sudo) => props.onChange({ ...answers, sudo })}
        />
      )}
    </>
  );
}

export function ServiceFields(props: AnswerProps) {
  return (
    <div className="pair">
      <AnswerField name="rto" {...props} />
      <AnswerField name="rpo" {...props} />
      <AnswerField name="service" {...props} />
      <AnswerField name="notify" {...props} />
      <AnswerField name="works" {...props} />
      {props.answers.works.trim() !== '' && <AnswerField name="works_text" {...props} />}
    </div>
  );
}

interface PartProps {
  part: PartDraft;
  /** SSH host, or empty for this laptop. */
  host: string;
  onChange(change: Partial<PartDraft>): void;
}

export function PartFields({ part, host, onChange }: PartProps) {
  const labels = labelsOfPart(part);
  const title = part.title;
  return (
    <div className="stack" role="group" aria-label={title}>
      <CheckField label={title} value={part.ticked} onChange={(ticked) => onChange({ ticked })} />
      {part.ticked && (
        <div className="pair part-fields">
          <TextField
            mono
            label={labels.to}
            value={part.to}
            problem={targetProblem(part, part.to)}
            onChange={(to) => onChange({ to })}
          />
          {isOnServer(part) &&
            LOGIN_FIELDS.map((field) => (
              <TextField
                key={field}
                mono
                label={ANSWERS.login[field]}
                placeholder={usualDatabaseLogin(part, host)[field]}
                value={part[field]}
                problem={databaseLoginProblem(field, part[field])}
                onChange={(text) => onChange({ [field]: text })}
              />
            ))}
          {labels.owner !== null && (
            <TextField
              mono
              label={labels.owner}
              value={part.owner}
              problem={ownerProblem(part, part.owner)}
              onChange={(owner) => onChange({ owner })}
            />
          )}
        </div>
      )}
    </div>
  );
}

export function hasProblem(answers: Answers, parts: readonly PartDraft[]): boolean {
  const fields: TextAnswer[] = answers.extends ? ['host'] : ['host', 'rto', 'rpo', 'service', 'works'];
  return (
    fields.some((name) => answerProblem(name, answers[name]) !== null) ||
    (answers.host.trim() !== '' && answerProblem('via', answers.via) !== null) ||
    parts.some((part) => LOGIN_FIELDS.some((field) => databaseLoginProblem(field, part[field]) !== null)) ||
    parts.some((part) => (targetProblem(part, part.to) ?? ownerProblem(part, part.owner)) !== null)
  );
}
