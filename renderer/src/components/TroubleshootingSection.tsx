import page from '../../../docs/troubleshooting.md?raw';
import { sectionOf } from '../../../electron/contract/troubleshooting.ts';
import { Prose } from './Prose.tsx';

export function TroubleshootingSection({ topic }: { topic: string }) {
  // The section can appear anywhere on a screen, so its headings must stay out of the screen's outline.
  return <Prose text={sectionOf(page, topic).replaceAll(/^### (.+)$/gmu, '**$1**')} />;
}
