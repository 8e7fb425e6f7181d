/** A five-question form with a live preview of the generated runbook. */
import { useState } from 'react';
import { NEW_RUNBOOK_QUESTIONS, NO_ANSWERS } from '../../../../electron/contract/new-runbook.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Page, PageHead } from '../../app/Page.tsx';
import { PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { TextField } from '../../components/Fields.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import { Preview } from './Preview.tsx';
import { EDITOR, NEW } from './texts.ts';
import { useRunbookFile } from './use-runbook-file.ts';
import { useDebouncedQuery } from './use-debounced-query.ts';

export function NewRunbookScreen() {
  const { client } = useEngine();
  const { go } = useNavigation();
  const [answers, setAnswers] = useState(NO_ANSWERS);
  const composed = useDebouncedQuery('runbook.compose', answers);
  const { save } = useRunbookFile(null);
  const finish = useAction(async () => {
    const { text, id } = await client.call('runbook.compose', answers);
    const path = await save(text, id);
    if (path !== null) go({ screen: 'runbooks', add: [path] });
  });
  const isComplete = Object.values(answers).every((answer) => answer.trim() !== '');
  return (
    <Page className="editor-page">
      <PageHead title={NEW.title} detail={NEW.detail} />
      <ErrorMessage error={finish.error ?? composed.error} />
      <div className="editor-panes">
        <div className="stack loose editor-questions">
          {NEW_RUNBOOK_QUESTIONS.map(({ name, question, example }) => (
            <TextField
              key={name}
              required
              label={question}
              hint={NEW.example(example)}
              value={answers[name]}
              onChange={(answer) => setAnswers({ ...answers, [name]: answer })}
            />
          ))}
          <div className="row">
            <PrimaryButton
              id="save new"
              label={EDITOR.saveAndSign}
              missing={isComplete ? undefined : NEW.missing}
              busy={finish.busy}
              onPress={finish.run}
            />
          </div>
        </div>
        <Preview checked={composed.result} />
      </div>
    </Page>
  );
}
