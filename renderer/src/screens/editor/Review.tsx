/** Shows what the engine found in the draft: problems, and suspected secrets. */
import type { DraftProblem, SuspectedSecret } from '../../../../electron/contract/editor/methods.ts';
import { Button } from '../../components/Buttons.tsx';
import { Glyph } from '../../components/Glyph.tsx';
import { type Apply, changeDraft } from './editor-state.ts';
import { select } from './text-editing.ts';
import { CHECKLIST, SECRETS } from './texts.ts';

export type ProblemsByKey = ReadonlyMap<string | null, readonly DraftProblem[]>;

export function Problems({ problems }: { problems: readonly DraftProblem[] | undefined }) {
  if (problems === undefined) return null;
  return (
    <ul className="editor-problems s12">
      {problems.map(({ severity, message, fix }, index) => (
        <li key={index}>
          <Glyph tone={severity === 'error' ? 'red' : 'amber'} />
          <span className="grow anywhere">
            <span className="sr">{CHECKLIST.severity[severity]}: </span>
            {message} <span className="t2">{fix}</span>
          </span>
        </li>
      ))}
    </ul>
  );
}

const CONTEXT_LENGTH = 40;

interface SecretsProps {
  secrets: readonly SuspectedSecret[];
  harmless: readonly string[];
  apply: Apply;
}

export function Secrets({ secrets, harmless, apply }: SecretsProps) {
  if (secrets.length === 0) return null;
  return (
    <ul className="card editor-secrets s13" aria-label={SECRETS.title}>
      {secrets.map(({ value, key, before, after }) => {
        const isKept = harmless.includes(value);
        const decided = isKept ? harmless.filter((other) => other !== value) : [...harmless, value];
        return (
          <li key={value} className="row">
            <Glyph tone={isKept ? 'grey' : 'amber'} />
            <span className="nw">{isKept ? SECRETS.kept : SECRETS.removed}</span>
            <button type="button" className="plain grow cut" onClick={() => apply((state) => select(state, key))}>
              <code className="s12 t2">
                {before.slice(-CONTEXT_LENGTH)}
                <mark className="param">{value}</mark>
                {after.slice(0, CONTEXT_LENGTH)}
              </code>
            </button>
            <Button onPress={() => apply((state) => changeDraft(state, { harmless: decided }))}>
              {isKept ? SECRETS.remove : SECRETS.keep}
            </Button>
          </li>
        );
      })}
    </ul>
  );
}
