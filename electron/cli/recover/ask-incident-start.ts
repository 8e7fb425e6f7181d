/** Prompts for the time from which the recovery time is measured. */
import { formatOnBothClocks } from '../../contract/laptop-time.ts';
import { parsePastTime, TIME_EXAMPLES } from '../../contract/typed-time.ts';
import { formatDuration, iso } from '../../contract/wording.ts';
import { findGivenStart } from '../../engine/features/start-incident/correct-start.ts';
import { findIncidentToJoin } from '../../engine/features/start-incident/plan-incident.ts';
import { selectSystems } from '../../engine/features/start-incident/select-systems.ts';
import type { Questions } from '../run-in-terminal/questions.ts';
import type { StartDraft } from './start-draft.ts';

/** Another attempt keeps the start of its incident, or corrects it. */
export function adoptIncidentStart({ folder, questions, request }: StartDraft): void {
  const selected = selectSystems(folder, request);
  const joined = findIncidentToJoin(folder, request, selected, request.outage_at);
  if (joined === undefined) return;
  const isOwn = joined.members.some(({ system }) => selected.some((one) => one.system === system));
  if (!isOwn && (request.outage_at ?? request.incident) === undefined) return;
  request.outage_at = findGivenStart(joined, request, Date.now());
  const was = formatOnBothClocks(Date.parse(joined.outage_at));
  const given = formatOnBothClocks(Date.parse(request.outage_at));
  const change = was === given ? '' : ` You gave ${given} instead.`;
  questions.say(`This recovery joins the incident that started at ${was}.${change}`);
}

export async function askIncidentStart(
  { questions, request }: StartDraft,
  { isScripted }: { isScripted: boolean },
): Promise<void> {
  if (request.outage_at === undefined && isScripted)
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
