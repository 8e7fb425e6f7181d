/** Runbook editor with a live preview. */
import { useMemo, useRef, useState } from 'react';
import type { OpenedText } from '../../../../electron/contract/authoring.ts';
import { useFocusOnMount } from '../../app/Page.tsx';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { useAction, useEngine, useQuery } from '../../engine-context.ts';
import { useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { Preview } from './Preview.tsx';
import { SourceField } from './SourceField.tsx';
import { EDITOR } from './texts.ts';
import { useRunbookFile } from './use-runbook-file.ts';
import { useDebouncedQuery } from './use-debounced-query.ts';

/**
 * Unsaved edits by path, so that they survive navigation. The original file is kept to detect external changes on save.
 */
const unsaved = new Map<string, { opened: OpenedText; text: string }>();

interface EditorProps {
  source: string;
  /** @param toAdd The file or folder to add and sign next, if any. */
  onClose(toAdd: string[]): void;
}

function Editor({ source, read, onDiscard, onClose }: EditorProps & { read: OpenedText; onDiscard(): void }) {
  const frame = useFocusOnMount<HTMLDivElement>();
  const { client } = useEngine();
  const area = useRef<HTMLTextAreaElement>(null);
  const [opened] = useState(unsaved.get(source)?.opened ?? read);
  const [text, setText] = useState(unsaved.get(source)?.text ?? read.text);
  const { file, save } = useRunbookFile(opened);
  const path = file?.path ?? null;
  const checked = useDebouncedQuery(
    'runbook.check',
    useMemo(() => ({ text, path }), [text, path]),
  );
  const runbook = checked.result?.runbook ?? null;
  const change = (next: string): void => {
    unsaved.set(source, { opened: { ...opened, file, text: file?.text ?? opened.text }, text: next });
    setText(next);
  };
  const saving = useAction(async (how: 'here' | 'elsewhere' | 'and-use') => {
    const saved = await save(text, checked.result?.id ?? null, how === 'elsewhere');
    if (saved === null) return;
    unsaved.delete(source);
    if (how !== 'and-use') return;
    const { added } = await client.call('runbook.added', {});
    const folder = added.find(({ from }) => saved.startsWith(from) && /[/\\]/u.test(saved.charAt(from.length)));
    const isListed = (await client.call('runbook.list', {})).runbooks.some((row) => row.path === saved);
    const isAdded = folder !== undefined || added.some(({ from }) => from === saved);
    onClose(isListed && !isAdded ? [] : [folder?.from ?? saved]);
  });
  const accept = useAction(async () => change((await client.call('runbook.review', { text })).text));
  useShortcuts([{ key: 's', ctrl: true, label: EDITOR.save, run: () => saving.run('here') }]);
  const toReview = runbook?.steps.filter(({ block }) => block.unreviewed === true).length ?? 0;
  return (
    <div className="editor" ref={frame} tabIndex={-1}>
      <div className="row wrap runbook-head">
        <div className="grow">
          <h2>{EDITOR.title}</h2>
          <p className="s13 t2">{EDITOR.state(path ?? source, file?.text === text)}</p>
        </div>
        <Button look="quiet" onPress={() => onClose([])}>
          {EDITOR.close}
        </Button>
        {text !== (file ?? opened).text && (
          <Button look="danger" onPress={onDiscard}>
            {EDITOR.discard}
          </Button>
        )}
        {file !== null && <Button onPress={() => saving.run('elsewhere')}>{EDITOR.saveAs}</Button>}
        <Button onPress={() => saving.run('here')}>{EDITOR.save}</Button>
        <PrimaryButton
          id="save and use"
          label={EDITOR.saveAndSign}
          missing={checked.result?.runbook === null ? EDITOR.correct : undefined}
          busy={saving.busy}
          onPress={() => saving.run('and-use')}
        />
      </div>
      <ErrorMessage error={saving.error ?? accept.error ?? checked.error} />
      {toReview > 0 && (
        <Notice tone="amber">
          {EDITOR.toReview(toReview)}{' '}
          <Button disabled={!checked.isCurrent} onPress={accept.run}>
            {EDITOR.accept}
          </Button>
        </Notice>
      )}
      <div className="editor-panes">
        <SourceField
          text={text}
          area={area}
          onChange={change}
          findings={checked.result?.findings.filter(({ rule }) => rule !== 'unreviewed') ?? null}
        />
        <Preview checked={checked.result} />
      </div>
    </div>
  );
}

function OpenedFile(props: EditorProps & { onDiscard(): void }) {
  const { result, error } = useQuery('runbook.open', { path: props.source });
  if (result !== null) return <Editor {...props} read={result} />;
  return (
    <div className="row">
      {error === null ? <p className="t2">{EDITOR.opening}</p> : <ErrorMessage error={error} />}
      <Button onPress={() => props.onClose([])}>{EDITOR.close}</Button>
    </div>
  );
}

export function RunbookEditor(props: EditorProps) {
  const [round, setRound] = useState(0);
  const discard = (): void => {
    unsaved.delete(props.source);
    setRound(round + 1);
  };
  return <OpenedFile key={round} {...props} onDiscard={discard} />;
}
