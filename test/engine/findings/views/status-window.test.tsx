import type { ReactNode } from 'react';
import { renderToStaticMarkup } from 'react-dom/server';
import { expect, it } from 'vitest';
import type { Finding } from '../../../../electron/contract/findings.ts';
import { HomeView } from '../../../../electron/contract/home.ts';
import { HomeContext } from '../../../../renderer/src/app/home-context.ts';
import { NavigationContext } from '../../../../renderer/src/app/navigation.ts';
import { FINDINGS } from '../../../../renderer/src/components/texts.ts';
import { EngineClient } from '../../../../renderer/src/engine-client.ts';
import { EngineContext, type ShellDialogs } from '../../../../renderer/src/engine-context.ts';
import { SettledFindings, ToDo } from '../../../../renderer/src/screens/home/ToDo.tsx';
import { FindingsCard } from '../../../../renderer/src/screens/system/SystemOverview.tsx';
import { recordedDoor } from '../../../renderer/harness/recorded-door.ts';
import { answersOf } from '../../../renderer/harness/scenes.ts';
import { expectView, oneOfEachCode } from '../../../support/findings.ts';
import { HomeScreen } from '../../../../renderer/src/screens/home/HomeScreen.tsx';
import { OPEN_WORK } from '../../../../renderer/src/screens/home/texts.ts';
import { ShortcutProvider } from '../../../../renderer/src/shortcuts/use-shortcuts.tsx';

const ignore = (): void => {};
const cancel = () => Promise.resolve(null);
const DIALOGS_STAND_IN: ShellDialogs = {
  chooseOpen: cancel,
  chooseSave: cancel,
  savePage: cancel,
  pathOfFile: () => '',
  openParticipants: () => Promise.resolve(),
  onParticipants: ignore,
};
const ENGINE = { client: new EngineClient(recordedDoor('home')), dialogs: DIALOGS_STAND_IN };
const NAVIGATION = { go: ignore, start: ignore };
const HOME = HomeView.parse(answersOf('home').get('home.view'));
const OPEN = oneOfEachCode('wiki');
const ACCEPTED = OPEN.map((finding) => ({
  ...finding,
  accepted: { by: 'Kim', at: '2026-09-02T08:00:00Z', reason: 'Known' },
}));

function render(node: ReactNode): string {
  return renderToStaticMarkup(
    <EngineContext value={ENGINE}>
      <NavigationContext value={NAVIGATION}>
        <HomeContext value={HOME}>
          <ShortcutProvider>{node}</ShortcutProvider>
        </HomeContext>
      </NavigationContext>
    </EngineContext>,
  );
}

function expectEach(findings: readonly Finding[], node: ReactNode, ...buttons: string[]): void {
  const html = render(node);
  expectView('status', findings, html);
  for (const button of buttons) expect(html.split(`>${button}</button>`)).toHaveLength(findings.length + 1);
}

it('the To do list has every open finding, with its action and its decision', () => {
  const list = <ToDo view={{ ...HOME, all_findings: OPEN }} showsSetup={false} />;
  expectEach(OPEN, list, FINDINGS.actions.open, FINDINGS.accept.button);
});

it('an accepted finding leaves the To do list, and can be withdrawn on the start page', () => {
  const view = { ...HOME, all_findings: ACCEPTED };
  expect(render(<ToDo view={view} showsSetup={false} />)).toBe('');
  expectEach(ACCEPTED, <SettledFindings view={view} />, FINDINGS.withdraw.button);
});

it('the page of a system has every finding, whether open or accepted', () => {
  expectEach(OPEN, <FindingsCard findings={OPEN} fixes={{}} onChanged={ignore} />, FINDINGS.accept.button);
  expectEach(ACCEPTED, <FindingsCard findings={ACCEPTED} fixes={{}} onChanged={ignore} />, FINDINGS.withdraw.button);
});

it('a joint rehearsal is one line on the start page, without the banner of an incident', () => {
  const { incidents = [] } = HomeView.parse(answersOf('end-cutover').get('home.view'));
  const page = (open: typeof incidents) => render(<HomeScreen route={{}} home={{ ...HOME, incidents: open }} />);
  expect(page(incidents)).toContain('outage-banner');
  const rehearsing = page(incidents.map((one) => ({ ...one, mode: 'rehearsal', is_joint_rehearsal: true })));
  expect(rehearsing).not.toContain('outage-banner');
  expect(rehearsing).toContain(OPEN_WORK.viewRehearsal);
});
