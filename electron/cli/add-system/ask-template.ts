/** Shows and asks for the parameters of the example that a system adopts. */
import type { AddSettings, SystemProposal } from '../../contract/add-system.ts';
import { listUnanswered, templateValueOf } from '../../contract/adopted-example.ts';
import { untilAccepted } from '../ask-line.ts';
import type { Dialog } from '../prove/dialog.ts';
import type { Terminal } from '../terminal.ts';
import type { Draft } from './draft.ts';

export function describeTemplate(terminal: Terminal, { template }: SystemProposal, settings: AddSettings): string[] {
  if (template === undefined) return [];
  if (template.problem !== null) return [terminal.paint('red', template.problem)];
  const open = listUnanswered(template.values, settings.template_values);
  const values = template.values.map((value) =>
    open.includes(value)
      ? terminal.paint('amber', `${value.name}: ${value.found.join(' or ') || 'not found'}`)
      : `${value.name}: ${templateValueOf(value, settings.template_values) || 'none, so its steps are left out'}`,
  );
  return [template.title, ...template.runbooks, ...(template.assumptions ?? []), ...values];
}

export async function askTemplateValues(dialog: Dialog, draft: Draft, which: 'all' | 'open'): Promise<void> {
  const { template } = draft.proposal;
  if (template?.problem !== null) return;
  const asked = which === 'all' ? template.values : listUnanswered(template.values, draft.settings.template_values);
  for (const value of asked) {
    const { name, label, found } = value;
    const { template_values: answers } = draft.settings;
    if (found.length > 1) dialog.say(`The scan found ${found.join(', ')}.`);
    await untilAccepted(dialog.session, async () => {
      const typed = await dialog.askValue(`${label} (${name})`, templateValueOf(value, answers), (text) =>
        listUnanswered([value], { [name]: text }).length > 0 ? 'Enter a value.' : null,
      );
      draft.settings = { ...draft.settings, template_values: { ...answers, [name]: typed } };
      draft.addition.requireValidAnswers();
    });
  }
}
