/**
 * Runbook editor with a live preview. An imported page or script opens as a draft whose steps must be accepted
 * individually.
 */
import { useMemo, useRef, useState } from 'react';
import type { OpenedText } from '../../../../electron/contract/authoring.ts';
import type { Runbook, Step } from '../../../../electron/contract/runbook.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Page, PageHead } from '../../app/Page.tsx';
import type { ScreenProps } from '../../app/route.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { Pairs } from '../../components/SideSection.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { useAction, useEngine, useQuery } from '../../engine-context.ts';
import { useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { Preview } from './Preview.tsx';
import { goToLine, SourceField } from './SourceField.tsx';
import { EDITOR } from './texts.ts';
import { useRunbookFile } from './use-runbook-file.ts';
import { useDebouncedQuery } from './use-debounced-query.ts';

/**
 * Unsaved edits by path, so that they survive navigation. The original file is kept to detect external changes on save.
 */
const unsaved = new Map<string, { opened: OpenedText; text: string }>();

/** Returns a command's working directory, environment, stdin and referenced parameters as label and value pairs. */
function commandContextRows({ block }: Step, runbook: Runbook | null): [string, string][] {
  if (block.kind !== 'run') return [];
  const rows = Object.entries(block.env ?? {}).map(([name, value]): [string, string] => [
    `$${name}`,
    typeof value === 'string' ? value : EDITOR.secret(value.secret),
  ]);
  if (block.cwd !== undefined) rows.unshift([EDITOR.folder, block.cwd]);
  if (block.stdin !== undefined) rows.push([EDITOR.input, Object.values(block.stdin).join(' ')]);
  const written = JSON.stringify(block);
  for (const [name, param] of Object.entries(runbook?.front.params ?? {}))
    if (written.includes(`{{${name}}}`)) rows.push([`{{${name}}}`, String(param.default ?? EDITOR.asked)]);
  return rows;
}

function Editor({ source, read, onDiscard }: { source: string; read: OpenedText; onDiscard(): void }) {
  const { client } = useEngine();
  const { go } = useNavigation();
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
    go({ screen: 'runbooks', add: isListed && !isAdded ? [] : [folder?.from ?? saved] });
  });
  const accept = useAction(async (step: string) => change((await client.call('runbook.review', { text, step })).text));
  useShortcuts([{ key: 's', ctrl: true, label: EDITOR.save, run: () => saving.run('here') }]);
  const toReview = runbook?.steps.filter(({ block }) => block.unreviewed === true).length ?? 0;
  const review = (step: Step, number: number) =>
    step.block.unreviewed === true && (
      <div className="editor-review stack">
        <Pairs rows={commandContextRows(step, runbook)} />
        <div className="row">
          <Button disabled={!checked.isCurrent || runbook === null} onPress={() => accept.run(step.id)}>
            {EDITOR.accept(number)}
          </Button>
          <Button look="quiet" onPress={() => goToLine(area.current, step.line)}>
            {EDITOR.change(number)}
          </Button>
        </div>
      </div>
    );
  return (
    <Page className="editor-page">
      <PageHead
        title={opened.imported === null ? EDITOR.title : EDITOR.imported(opened.imported.format)}
        detail={
          path === null && opened.imported !== null
            ? EDITOR.notSavedImport(source)
            : EDITOR.state(path ?? source, file?.text === text)
        }
      >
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
      </PageHead>
      <ErrorMessage error={saving.error ?? accept.error ?? checked.error} />
      {toReview > 0 && (
        <Notice tone="amber">
          {EDITOR.toReview(toReview)}{' '}
          {opened.imported?.notes.some(({ kind }) => kind === 'secret') === true && EDITOR.secrets}
        </Notice>
      )}
      <div className="editor-panes">
        <SourceField
          text={text}
          area={area}
          onChange={change}
          findings={checked.result?.findings.filter(({ rule }) => rule !== 'unreviewed') ?? null}
        />
        <Preview checked={checked.result} belowStep={review} />
      </div>
    </Page>
  );
}

function OpenedFile({ path, onDiscard }: { path: string; onDiscard(): void }) {
  const { result, error } = useQuery('runbook.open', { path });
  if (result !== null) return <Editor source={path} read={result} onDiscard={onDiscard} />;
  return (
    <Page>
      <PageHead title={EDITOR.title} detail={error === null ? EDITOR.opening : undefined}>
        <PrimaryButton id="back" label={EDITOR.back} to={{ screen: 'runbooks' }} />
      </PageHead>
      <ErrorMessage error={error} />
    </Page>
  );
}

export function EditorScreen({ route: { path } }: ScreenProps<'editor'>) {
  const [round, setRound] = useState(0);
  const discard = (): void => {
    unsaved.delete(path);
    setRound(round + 1);
  };
  return <OpenedFile key={round} path={path} onDiscard={discard} />;
}
