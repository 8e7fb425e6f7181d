import '../theme/fonts.css';
import '../theme/tokens.css';
import '../theme/base.css';
import '../theme/page.css';
import './wall.css';
import '../../../electron/contract/no-eval.ts';
import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { GlyphSprite } from '../components/Glyph.tsx';
import { ParticipantsPage } from './ParticipantsPage.tsx';
import { WALL } from './texts.ts';

const place = document.getElementById('root');
const bridge = window.blackstartWall;
if (place !== null && bridge === undefined) place.textContent = WALL.wrongWindow;
if (place !== null && bridge !== undefined)
  createRoot(place).render(
    <StrictMode>
      <GlyphSprite />
      <ParticipantsPage bridge={bridge} />
    </StrictMode>,
  );
