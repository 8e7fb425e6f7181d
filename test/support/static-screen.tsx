/** Renders a screen once, without an engine, so its queries stay unanswered. */
import type { ReactNode } from 'react';
import { renderToStaticMarkup } from 'react-dom/server';
import { NavigationContext } from '../../renderer/src/app/navigation.ts';
import { EngineClient } from '../../renderer/src/engine-client.ts';
import { EngineContext } from '../../renderer/src/engine-context.ts';
import { ShortcutProvider } from '../../renderer/src/shortcuts/use-shortcuts.tsx';

const nothing = (): undefined => undefined;
const cancelled = (): Promise<null> => Promise.resolve(null);

export function markupOf(node: ReactNode): string {
  const client = new EngineClient({ post: nothing, onFrame: nothing, onEngine: nothing });
  const dialogs = {
    chooseOpen: cancelled,
    chooseSave: cancelled,
    savePage: cancelled,
    pathOfFile: () => '',
    openParticipants: () => Promise.resolve(),
    onParticipants: nothing,
  };
  return renderToStaticMarkup(
    <EngineContext value={{ client, dialogs }}>
      <NavigationContext value={{ go: nothing, start: nothing }}>
        <ShortcutProvider>{node}</ShortcutProvider>
      </NavigationContext>
    </EngineContext>,
  );
}

export const textOf = (node: ReactNode): string =>
  markupOf(node)
    .replace(/<[^>]+>/gu, ' ')
    .replaceAll('&quot;', '"')
    .replace(/\s+/gu, ' ');
