/**
 * Plans everything around the restore steps: the host, stopping and starting the service, the health check and
 * notifications.
 */
import { isDeepStrictEqual } from 'node:util';
import { HEALTH_CHECK, type HealthCheck } from '../../../contract/application.ts';
import type { Audience } from '../../../contract/runbook.ts';
import {
  isAddress,
  parseLogin,
  splitCommand,
  splitList,
  type SystemAnswers,
} from '../../../contract/system-answers.ts';
import type { Target } from '../../../contract/system.ts';
import { parseTypedDuration } from '../../../contract/typed-duration.ts';
import { formatBlock } from '../../runbooks/authoring/runbook-text.ts';
import { THIS_LAPTOP } from '../../runbooks/system-file/resolved-targets.ts';
import type { PlannedRunbook, PlannedStep, SystemPlan } from './system-plan.ts';
import { escapeTemplate } from '../../base/shell/template.ts';

const TO_FINISH =
  'Add `targets: { rto: 1h, rpo: 24h }`, the steps that start your application, and who to notify. Then delete this line.';
const LIVE_ONLY = { rehearsal: 'simulate' } as const;

/** Returns the name of the host target, or undefined for this laptop. */
export function addHost(
  plan: SystemPlan,
  { host: typed, via, sudo }: Pick<SystemAnswers, 'host' | 'via' | 'sudo'>,
): string | undefined {
  const login = parseLogin(typed);
  if (login === null) return undefined;
  const { user, host, port } = login;
  const ssh = user === undefined ? host : `${user}@${host}`;
  return shareHost(plan, { ssh, port, via: via || undefined, sudo: sudo || undefined });
}

/** Reuses a target with the same login. It may also have a key file or sudo, but it must have those that are wanted. */
export function shareHost(plan: SystemPlan, host: Target, name = 'server'): string {
  const fits = (place: Target): boolean =>
    typeof place === 'object' && typeof host === 'object' && 'ssh' in place && 'ssh' in host
      ? (['ssh', 'port', 'via'] as const).every((field) => place[field] === host[field]) &&
        (['identity', 'sudo'] as const).every((field) => host[field] === undefined || place[field] === host[field])
      : isDeepStrictEqual(place, host);
  const [same] = Object.entries(plan.existing?.places ?? {}).find(([, place]) => fits(place)) ?? [];
  return same ?? plan.add('places', name, host);
}

function switchService(plan: SystemPlan, service: string, host: string | undefined): [PlannedStep, PlannedStep] {
  const stop = { title: 'Stop the application', prose: 'Prevent writes while the data is being replaced.', id: 'stop' };
  const start = { title: 'Start the application', id: 'start' };
  const [first, ...rest] = splitList(service).map(escapeTemplate);
  if (first === undefined)
    return [
      { ...stop, kind: 'manual', confirm: 'The application is stopped.', budget: '5m', modes: LIVE_ONLY },
      { ...start, kind: 'manual', confirm: 'I started the application.', budget: '5m', modes: LIVE_ONLY },
    ];
  const isCompose = first.startsWith('/');
  const on = isCompose ? plan.add('places', 'app', { compose: first, on: host }) : (host ?? THIS_LAPTOP);
  const what = isCompose ? rest : [first, ...rest];
  return [
    { ...stop, kind: 'stop', what, on },
    { ...start, kind: 'start', what, on },
  ];
}

function worksOf({ works, works_text: text }: SystemAnswers, on: string | undefined): HealthCheck | undefined {
  if (works === '') return undefined;
  const contains = text === '' ? undefined : escapeTemplate(text);
  if (!isAddress(works)) {
    const run = (splitCommand(works) ?? []).map(escapeTemplate);
    return { run, on, expect: contains === undefined ? undefined : { contains } };
  }
  // "localhost" refers to the host that the system runs on.
  const isOwnMachine = /^(?:localhost|127\.0\.0\.1|\[::1\])$/u.test(URL.parse(works)?.hostname ?? '');
  return { http: escapeTemplate(works), contains, on: isOwnMachine ? on : undefined };
}

function channelOf(word: string): 'chat' | 'email' | 'phone' | null {
  if (isAddress(word) || word.startsWith('#')) return 'chat';
  if (/^\S+@\S+$/u.test(word)) return 'email';
  return /^\+?[\d ()./-]{5,}$/u.test(word) ? 'phone' : null;
}

function audienceOf(notify: string): Audience {
  const words = notify
    .split(/[,;<>]/u)
    .map((word) => escapeTemplate(word.trim()))
    .filter((word) => word !== '');
  const channels = words.flatMap((address) => {
    const kind = channelOf(address);
    return kind === null ? [] : [{ kind, address }];
  });
  const title = words.filter((word) => channelOf(word) === null).join(', ') || 'Team';
  return { id: 'team', title, channels: channels.length === 0 ? ['phone'] : channels };
}

/**
 * @param name The system's display name.
 * @param answers If omitted, the runbook is a draft that only has the restore steps.
 */
export function planRestoreInPlace(plan: SystemPlan, name: string, answers?: SystemAnswers, host?: string): void {
  const scenario = `${name} has lost its data. The backups are still available.`;
  const front = { title: `Restore ${name}`, scenario, draft: answers === undefined || undefined };
  const body = [
    `Backups, checks and targets are defined in \`${plan.systemFile}\`.`,
    'This runbook only restores data. If the server was lost, install its software and create its user accounts first.',
    '## Restore',
    ...(answers === undefined
      ? plan.steps.map((step) => (step === plan.steps.at(-1) ? { ...step, restores_service: true } : step))
      : planService(plan, answers, name, host)),
  ];
  plan.settings.title = name;
  plan.runbook = { front, body, toFinish: TO_FINISH };
}

export function targetsOf({ rto, rpo }: Pick<SystemAnswers, 'rto' | 'rpo'>): { rto: string; rpo: string } {
  return { rto: parseTypedDuration(rto) ?? rto, rpo: parseTypedDuration(rpo) ?? rpo };
}

function planService(plan: SystemPlan, answers: SystemAnswers, name: string, host?: string): PlannedRunbook['body'] {
  const [stop, start] = switchService(plan, answers.service, host);
  const works = worksOf(answers, host);
  const look = { title: 'Run the health check', id: HEALTH_CHECK };
  const confirm = 'I logged in and opened data that existed before the incident.';
  const notify: PlannedStep = {
    title: 'Announce the recovery',
    id: 'notify',
    kind: 'notify',
    audience: 'team',
    template: `${name} has been restored. Changes made after the restored backup was created are lost.`,
    budget: '5m',
    modes: LIVE_ONLY,
  };
  Object.assign(plan.settings, { targets: targetsOf(answers), works });
  return [
    stop,
    ...plan.steps,
    start,
    works === undefined
      ? { ...look, kind: 'manual', confirm, budget: '5m', modes: LIVE_ONLY, restores_service: true }
      : { ...look, kind: 'check', check: HEALTH_CHECK, restores_service: true },
    notify,
    '## Notifications',
    formatBlock('audience', audienceOf(answers.notify)),
  ];
}
