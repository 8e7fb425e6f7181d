/** Validates the requests against each service's documented rules. No request is sent. */
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import type { NightlyItem, NightlyResult } from '../../../../electron/contract/nightly.ts';
import { composeRequest, recogniseService } from '../../../../electron/engine/features/nightly/webhook-services.ts';

const CHECK = 'https://hc-ping.com/00000000-0000-4000-8000-000000000000';
const PROJECT = `https://hc-ping.com/${'k'.repeat(22)}`;
const FLOW = 'https://a.b.environment.api.powerplatform.com:443/powerautomate/automations/direct/workflows/1/triggers';
const NAME = '<!channel> @everyone ``` [R&D](x)';

const item = (runbook: string, outcome: NightlyItem['outcome']): NightlyItem => ({
  runbook,
  outcome,
  check: null,
  copy: 'newest',
  summary: 'private',
  brief: outcome,
  made_at: null,
  duration_ms: null,
});
/** A result with many backups, of which only the last failed. */
const NIGHT: NightlyResult = {
  outcome: 'fail',
  summary: '500 of 501 backups proven.',
  host: 'büro',
  ended_at: '2026-12-10T03:30:00.000Z',
  backups: [
    ...Array.from({ length: 500 }, (_, index) => item('🗄"'.repeat(index === 0 ? 2000 : 5), 'pass')),
    item(NAME, 'fail'),
  ],
  not_included: [],
};

function compose(text: string, outcome = NIGHT.outcome) {
  const address = new URL(text);
  const request = composeRequest({ address, service: recogniseService(address) }, { ...NIGHT, outcome });
  expect(request.body).not.toContain('private');
  return request;
}

describe('a webhook request', () => {
  it.each([
    [CHECK, 'pass', CHECK],
    [CHECK, 'warn', `${CHECK}/fail`],
    [`${CHECK}/`, 'unknown', `${CHECK}/fail`],
    [`${CHECK}/0`, 'fail', `${CHECK}/fail`],
    [`${CHECK}/fail`, 'pass', CHECK],
    [`${PROJECT}/log?create=1`, 'fail', `${PROJECT}/log/fail?create=1`],
    [`${PROJECT}/wiki/start`, 'fail', `${PROJECT}/wiki/fail`],
  ] as const)('signals to %s the outcome %s', (address, outcome, pinged) => {
    expect(compose(address, outcome).address.href).toBe(pinged);
  });

  it('sends ntfy an inline message, with the failure first', () => {
    const { address, body } = compose('https://ntfy.sh/topic?auth=abc&priority=max');
    const title = 'Backup FAILED (Blackstart on büro)';
    expect(Object.fromEntries(address.searchParams)).toMatchObject({ auth: 'abc', priority: 'max', title });
    expect(Buffer.byteLength(body)).toBeLessThan(4096);
    expect(body.split('\n')[1]).toBe(`- ${NAME}: fail`);
    expect(body).toMatch(/- and \d+ more\n\nFor details/u);
  });

  it('sends Slack no markup', () => {
    const Body = z.object({ text: z.string().max(40_000), mrkdwn: z.literal(false) });
    const { text } = Body.parse(JSON.parse(compose('https://hooks.slack.com/services/T/B/x').body));
    expect(text).toContain('&lt;!channel&gt; @everyone ``` [R&amp;D]');
  });

  it('sends Discord one code block without mentions, and waits for confirmation', () => {
    const { address, body } = compose('https://discord.com/api/webhooks/1/x/slack?thread_id=2');
    const Body = z.strictObject({ content: z.string().max(2000), allowed_mentions: z.object({ parse: z.tuple([]) }) });
    expect(Body.parse(JSON.parse(body)).content).toMatch(/^```\nBackup FAILED[^`]+@everyone[^`]+```$/u);
    expect(address.href).toBe('https://discord.com/api/webhooks/1/x?thread_id=2&wait=true');
  });

  it.each([FLOW, 'https://prod-1.westeurope.logic.azure.com/workflows/1', 'https://a.webhook.office.com/webhookb2/1'])(
    'sends Teams at %s a card without Markdown',
    (address) => {
      const inlines = z.tuple([z.object({ type: z.literal('TextRun'), text: z.string().min(1) })]);
      const content = z.object({ type: z.literal('AdaptiveCard'), body: z.array(z.looseObject({ inlines })) });
      const card = z.object({ contentType: z.literal('application/vnd.microsoft.card.adaptive'), content });
      const Body = z.object({ type: z.literal('message'), attachments: z.tuple([card]) });
      const posted = JSON.stringify(Body.parse(JSON.parse(compose(address).body)));
      expect(posted).toContain(NAME);
      expect(Buffer.byteLength(posted, 'utf16le')).toBeLessThan(28_000);
    },
  );

  it.each([
    'https://hooks.invalid/hc-ping.com/x',
    'https://hc-ping.com.invalid/x',
    'https://hooks.slack.com/triggers/T/1/x',
    'https://ntfy.sh/topic?tpl=yes',
    FLOW,
  ])('keeps the full JSON for %s', (text) => {
    const { address, body } = compose(text);
    expect(address).toEqual(new URL(text));
    expect(JSON.parse(body)).toMatchObject({ ...NIGHT, backups: NIGHT.backups.map(({ runbook }) => ({ runbook })) });
  });
});
