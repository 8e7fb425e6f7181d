/** Opens the application of a rehearsal, and shows that it is still running. */
import type { RunningSite } from '../../../electron/contract/rebuilt-site.ts';
import { useNavigation } from '../app/navigation.ts';
import { useAction, useEngine } from '../engine-context.ts';
import { Button } from './Buttons.tsx';
import { DialogBox } from './DialogBox.tsx';
import { ErrorMessage } from './ErrorMessage.tsx';
import { Notice } from './StatusLabels.tsx';
import { REBUILT_SITE } from './texts.ts';

/** Rehearses first if no site of this runbook is running. */
export function OpenRebuiltSite({ runbook, tall = false }: { runbook: string; tall?: boolean }) {
  const { client } = useEngine();
  const { go } = useNavigation();
  const open = useAction(async () => {
    const { sites } = await client.call('site.list', {});
    const running = sites.findLast((site) => site.runbook === runbook);
    if (running !== undefined) return void (await client.call('site.open', { run: running.run }));
    const started = await client.call('site.rehearse', { runbook });
    go('run' in started ? { screen: 'run', ...started } : { screen: 'incident', id: started.incident });
  });
  return (
    <>
      <Button tall={tall} disabled={open.busy} onPress={open.run}>
        {open.busy ? REBUILT_SITE.opening : REBUILT_SITE.open}
      </Button>
      {open.error !== null && (
        <DialogBox title={REBUILT_SITE.open} actions={null} onClose={open.clear}>
          <ErrorMessage error={open.error} />
        </DialogBox>
      )}
    </>
  );
}

/** Opens a site of a live rebuild before DNS points at it. Without a name, it opens the system's first site. */
export function PreviewSite({ run, name }: { run: string; name?: string }) {
  const { client } = useEngine();
  const open = useAction(async () => void (await client.call('site.preview', { run, name })));
  const title = REBUILT_SITE.previewOf(name);
  return (
    <>
      <Button label={title} disabled={open.busy} onPress={open.run}>
        {open.busy ? REBUILT_SITE.opening : REBUILT_SITE.preview}
      </Button>
      {open.error !== null && (
        <DialogBox title={title} actions={null} onClose={open.clear}>
          <ErrorMessage error={open.error} />
        </DialogBox>
      )}
    </>
  );
}

/** @param sites Those of one system, oldest first. An earlier one stays for as long as its window is open. */
export function RunningSiteNotice({ system, sites }: { system: string; sites: readonly RunningSite[] }) {
  const { client } = useEngine();
  const action = useAction(async (method: 'site.open' | 'site.remove') => {
    for (const { run } of method === 'site.open' ? sites.slice(-1) : sites) await client.call(method, { run });
  });
  const isOpen = sites.every(({ is_open }) => is_open);
  const text = sites.length > 1 ? REBUILT_SITE.several(system, sites.length) : REBUILT_SITE.running(system, isOpen);
  return (
    <>
      <Notice tone="grey" shape="alive">
        <div className="row">
          <span className="grow">{text}</span>
          <Button look="quiet" disabled={action.busy} onPress={() => action.run('site.open')}>
            {REBUILT_SITE.show}
          </Button>
          <Button look="quiet" disabled={action.busy} onPress={() => action.run('site.remove')}>
            {REBUILT_SITE.remove}
          </Button>
        </div>
      </Notice>
      <ErrorMessage error={action.error} />
    </>
  );
}
