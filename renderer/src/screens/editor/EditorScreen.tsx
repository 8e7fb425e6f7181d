/** Opens a document, a saved runbook or an empty page in the editor. Without a source, it asks for a plan. */
import { useState } from 'react';
import type { EditorSource } from '../../../../electron/contract/editor/methods.ts';
import { Breadcrumbs } from '../../app/Breadcrumbs.tsx';
import { useNavigation } from '../../app/navigation.ts';
import { Page, PageHead } from '../../app/Page.tsx';
import type { ScreenProps } from '../../app/route.ts';
import { useDroppedFiles } from '../../app/use-dropped-files.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { TextArea } from '../../components/Fields.tsx';
import { firstMissing } from '../../components/FormDialog.tsx';
import { useAction, useEngine, useQuery } from '../../engine-context.ts';
import { Editor } from './Editor.tsx';
import { EDITOR, IMPORT } from './texts.ts';

function PlanForm({ onSource }: { onSource(source: EditorSource): void }) {
  const { dialogs } = useEngine();
  const { go } = useNavigation();
  const [text, setText] = useState('');
  // That screen tells a document from a finished runbook or a folder of them.
  const openFiles = (runbooks: string[]): void => go({ screen: 'add-system', runbooks });
  useDroppedFiles(true, openFiles);
  const choose = useAction(async () => {
    const path = await dialogs.chooseOpen(IMPORT.chooseFile);
    if (path !== null) openFiles([path]);
  });
  return (
    <div className="stack loose">
      <ErrorMessage error={choose.error} />
      <div className="row wrap">
        <Button tall onPress={choose.run}>
          {IMPORT.choose}
        </Button>
        <p className="s13 t2">{IMPORT.drop}</p>
      </div>
      <TextArea label={IMPORT.label} rows={18} mono value={text} onChange={setText} />
      <div className="row">
        <PrimaryButton
          id="open plan"
          label={IMPORT.next}
          missing={firstMissing([text, IMPORT.missing])}
          onPress={() => onSource({ text })}
        />
        <span className="grow" />
        <Button look="quiet" onPress={() => onSource({ empty: true })}>
          {IMPORT.empty}
        </Button>
      </div>
    </div>
  );
}

export function EditorScreen({ route }: ScreenProps<'editor'>) {
  const [source, setSource] = useState(route.source ?? null);
  const { result, error } = useQuery('editor.open', source);
  if (result !== null) return <Editor opened={result} from={route.from ?? { screen: 'home' }} />;
  const isOpening = source !== null && error === null;
  const title = route.from === undefined ? IMPORT.title : EDITOR.title;
  return (
    <Page>
      <Breadcrumbs current={title} />
      <PageHead title={title} detail={isOpening ? EDITOR.loading : route.from === undefined && IMPORT.detail} />
      <div className="stack loose">
        <ErrorMessage error={error} />
        {route.from === undefined && (route.source === undefined || error !== null) && (
          <PlanForm onSource={setSource} />
        )}
      </div>
    </Page>
  );
}
