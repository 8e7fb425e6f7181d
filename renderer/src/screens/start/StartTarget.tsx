/** The target section of the start form, with pre-flight results and the runbook's other parameters. */
import type { MethodResult } from '../../../../electron/contract/methods.ts';
import type { Mode } from '../../../../electron/contract/vocabulary.ts';
import { CheckField } from '../../components/Fields.tsx';
import { ParamFields } from './ParamFields.tsx';
import { PlaceTests } from './PlaceTests.tsx';
import { needsConfirmation } from './start-draft.ts';
import { StartQuestion } from './StartQuestion.tsx';
import { StartValues } from './StartValues.tsx';
import { START, VALUES } from './texts.ts';
import type { StartValuesState } from './use-start-values.ts';

interface StartTargetProps {
  mode: Mode;
  prepared: MethodResult<'run.prepare'>;
  values: StartValuesState;
  isConfirmed: boolean;
  onConfirm(isConfirmed: boolean): void;
}

export function StartTarget({ mode, prepared, values, isConfirmed, onConfirm }: StartTargetProps) {
  const isLive = mode === 'live';
  const { tests } = values;
  const ofPlaces = prepared.questions.filter(({ name }) => isLive && prepared.of_places.includes(name));
  const isCopy = (name: string): boolean =>
    prepared.copies.some((one) => one.name === name && (one.copies.length > 0 || one.before !== undefined));
  const others = prepared.questions.filter((one) => !ofPlaces.includes(one) && !isCopy(one.name));
  const fields = {
    values: values.typed,
    onChange: values.setJudged,
    onType: (typed: StartValuesState['typed']): void => {
      values.setTyped(typed);
      onConfirm(false);
    },
  };
  const hasPlaces = ofPlaces.length > 0 || (tests?.result?.tests.length ?? 0) > 0;
  if (!hasPlaces && others.length === 0) return null;
  return (
    <StartQuestion title={hasPlaces ? START.where : START.values}>
      <ParamFields legend={START.where} isCompact questions={ofPlaces} {...fields} />
      {tests !== null && hasPlaces && <PlaceTests query={tests} slots={prepared.copies} />}
      <StartValues prepared={{ ...prepared, questions: others }} mode={mode} {...fields}>
        {needsConfirmation(prepared, mode) && (
          <CheckField label={VALUES.confirm} value={isConfirmed} onChange={onConfirm} />
        )}
      </StartValues>
    </StartQuestion>
  );
}
