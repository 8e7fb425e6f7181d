import { n8n } from '../starters/archives.ts';
import { rehearseStarter } from '../starters/rehearse-starter.ts';

export const rehearsal = rehearseStarter(n8n, 'rehearsal');
