/** Prompts for the time from which the recovery time is measured. */
import { formatOnBothClocks } from '../../contract/laptop-time.ts';
import { parsePastTime, TIME_EXAMPLES } from '../../contract/typed-time.ts';
import { formatDuration, iso } from '../../contract/wording.ts';
import type { Questions } from '../run-in-terminal/questions.ts';
import type { StartDraft } from './start-draft.ts';

export async function askIncidentStart(draft: StartDraft, { isScripted }: { isScripted: boolean }): Promise<void> {
  const { questions, request } = draft;
  if (request.incident !== undefined) return;
  const { outage } = await draft.outlook();
  if (outage?.is_own === true) {
    questions.say(
      `This is another attempt for the incident that started at ${formatOnBothClocks(Date.parse(outage.outage_at))}. The start time is unchanged.`,
    );
    request.outage_at = outage.outage_at;
  } else if (request.outage_at === undefined && isScripted)
    questions.say(
      'Without --incident-start, the time before the disaster was declared is not counted. You can set the incident start later with "incident correct".',
    );
  else request.outage_at ??= await askIncidentStartTime(questions);
}

/** There is no default, because defaulting to "now" would make the recovery look faster than it was. */
export async function askIncidentStartTime(questions: Questions): Promise<string> {
  questions.say(`Recovery time is measured from the incident start. An estimate is fine. ${TIME_EXAMPLES}`);
  for (;;) {
    const typed = (await questions.line('Incident start (UTC): ')).trim();
    const now = Date.now();
    if (typed === '') continue;
    const read = parsePastTime(typed, now, 'UTC');
    if ('at' in read) {
      const ago = formatDuration(Math.max(0, now - read.at) / 1000);
      questions.say(
        `Incident started at ${formatOnBothClocks(read.at)}, ${ago} ago. You can change this later with "incident correct".`,
      );
      return iso(read.at);
    }
    questions.say(`Incident start: ${read.problem}. ${TIME_EXAMPLES}`);
  }
}
