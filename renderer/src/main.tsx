// Import the theme first so that screen style sheets can override it.
import './theme/fonts.css';
import './theme/tokens.css';
import './theme/base.css';
import './theme/page.css';
import '../../electron/contract/no-eval.ts';
import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { App } from './app/App.tsx';
import { awaitGreetingHome } from './app/greeting-home.ts';
import { EngineClient } from './engine-client.ts';
import { EngineContext } from './engine-context.ts';

const place = document.getElementById('root');
const bridge = window.blackstart;
if (place !== null && bridge === undefined)
  place.textContent = 'This page only works in the Blackstart app, not in a browser.';
if (place !== null && bridge !== undefined) {
  const engine = { client: new EngineClient(bridge), dialogs: bridge };
  const root = createRoot(place);
  void awaitGreetingHome(engine.client).then((firstHome) =>
    root.render(
      <StrictMode>
        <EngineContext value={engine}>
          <App firstHome={firstHome} />
        </EngineContext>
      </StrictMode>,
    ),
  );
}
