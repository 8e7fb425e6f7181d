/** Asks for what the scan could not work out, and lets the user change any proposed setting. */
import { existsSync } from 'node:fs';
import {
  type AddSettings,
  NOT_PART_OF_SYSTEM,
  neededData,
  type ProposedData,
  registryProblem,
  uncoveredData,
  withCover,
} from '../../contract/add-system.ts';
import { lacksBackups } from '../../contract/add-server.ts';
import { answerProblem, SYSTEM_QUESTIONS } from '../../contract/system-answers.ts';
import { untilAccepted } from '../ask-line.ts';
import { askDependencies } from '../ask-dependencies.ts';
import type { Dialog } from '../prove/dialog.ts';
import { loginOf, loginProblem } from '../../contract/outside-server.ts';
import { isStoreId } from '../../contract/links.ts';
import { isTypedAsAddress } from '../../contract/repository-address.ts';
import { EngineError } from '../../contract/errors.ts';
import { InconclusiveError } from '../../engine/backups/core/outcome.ts';
import { isS3Address } from '../../engine/backups/sources/s3/s3-address.ts';
import { namesSnapshot, withLogin, withNamedSnapshot } from './outside-options.ts';
import type { Draft, ServerDraft } from './draft.ts';
import { readServices } from './options.ts';
import { labelOfData, settingLabelsOf, type SettingLabel } from './print-proposal.ts';
import { askHealthCheck } from './ask-health-check.ts';
import { askTemplateValues } from './ask-template.ts';

const anything = (): null => null;

const locationOf = ({ session }: Dialog, typed: string): string =>
  isTypedAsAddress(typed) ? typed : session.typedPath(typed);

export async function offerProposedBackups(dialog: Dialog, draft: ServerDraft): Promise<void> {
  for (const { at, description } of draft.proposal.proposed_backups ?? []) {
    dialog.say(`\nProposed backup: ${at}`);
    dialog.say(description);
    await dialog.discardTypedLines();
    await untilAccepted(dialog.session, async () => {
      if (await dialog.agrees('Connect to this repository and test it?')) await draft.search([at]);
    });
    if (!lacksBackups(draft.proposal)) return;
  }
}

const endpointProblem = (text: string): string | null =>
  text === '' || /^https?:\/\/[^\s/@]+(?:\/\S*)?$/u.test(text) ? null : 'Enter a URL such as https://s3.example.com.';

const isUntrusted = (thrown: unknown): boolean =>
  thrown instanceof EngineError && thrown.cause instanceof InconclusiveError && thrown.cause.reason === 'tls';

/**
 * Asks for the settings of an object store, each only when it turns out to be missing.
 * @param search Searches the location with the draft's current settings.
 */
async function withStoreSettings(dialog: Dialog, draft: ServerDraft, at: string, search: () => Promise<void>) {
  if (!isS3Address(at)) return search();
  const { store } = draft;
  const { env } = dialog.session.io;
  const asked = (label: string): Promise<string> => dialog.askValue(`${label} (Enter to skip)`, '', () => null);
  // An s3:// URL does not identify the provider, so no request is sent before the endpoint is known.
  if ((draft.givenEndpoint ?? env['AWS_ENDPOINT_URL_S3'] ?? env['AWS_ENDPOINT_URL']) === undefined) {
    const label = store.endpoint === undefined ? 'S3 endpoint (Enter for AWS)' : 'S3 endpoint ("-" for AWS)';
    store.endpoint = await dialog.askValue(label, store.endpoint ?? '', endpointProblem);
    if (store.endpoint === '') delete store.endpoint;
  }
  for (;;) {
    const failures: unknown[] = [];
    await search().catch((thrown: unknown) => failures.push(thrown));
    const locked = draft.proposal.backups.find(({ source, needs }) => source.at === at && needs === 'store-keys');
    const field = failures.some(isUntrusted) ? 'ca' : locked === undefined ? null : 'credentials';
    if (field !== null)
      dialog.say(
        field === 'ca'
          ? 'The certificate of the object store is not trusted.'
          : 'The object store requires access keys.',
      );
    const typed = field && (await asked(field === 'ca' ? 'CA certificate file' : 'Credentials file or AWS profile'));
    if (field === null || !typed) {
      if (failures.length > 0) throw failures[0];
      return;
    }
    store[field] = field === 'ca' || /^~|\//u.test(typed) ? dialog.session.typedPath(typed) : typed;
  }
}

export async function askBackups(dialog: Dialog, draft: ServerDraft): Promise<void> {
  const found = draft.proposal.backups.length;
  await offerProposedBackups(dialog, draft);
  if (draft.proposal.backups.length > found) return;
  const known = draft.proposal.known_backups;
  dialog.say(
    '\nOne folder, repository or s3:// URL is enough: every backup in it is tested and compared with production.',
  );
  if (known.length > 0) dialog.say(`Press Enter to use the backups already tested here: ${known.join(', ')}`);
  await dialog.discardTypedLines();
  await untilAccepted(dialog.session, async () => {
    const typed = await dialog.ask('Where are the backups? ');
    const at = typed === '' ? [] : [locationOf(dialog, typed)];
    await withStoreSettings(dialog, draft, typed, () => draft.search(at));
  });
}

export async function askOpenQuestions(dialog: Dialog, draft: Draft): Promise<void> {
  await dialog.discardTypedLines();
  for (const { id } of uncoveredData(draft.proposal, draft.settings)) {
    // The backup that was entered for one item may cover the next too.
    const item = uncoveredData(draft.proposal, draft.settings).find((one) => one.id === id);
    if (item === undefined) continue;
    dialog.say(`\n${labelOfData(item)} has no backup. The Backups check fails until it has one or is excluded.`);
    await askCover(dialog, draft, item);
  }
  await askTemplateValues(dialog, draft, 'open');
}

export function askCover(dialog: Dialog, draft: Draft, item: ProposedData): Promise<void> {
  const { id, choices, server, warning } = item;
  if (warning !== undefined) dialog.say(warning);
  if (server !== undefined) dialog.say("For its provider's snapshot, enter snapshot:NAME.");
  for (const [index, { title, evidence }] of choices.entries()) dialog.say(`  ${index + 1}  ${title} ${evidence}`);
  const ways = `${choices.length > 0 ? 'a number, ' : ''}the path of its backup, or a reason to exclude it`;
  return untilAccepted(dialog.session, async () => {
    const isValid = (text: string): boolean => text === '' || /\p{L}{3}|\//u.test(text) || Number(text) - 1 in choices;
    const typed = await dialog.askValue(`Enter ${ways} (Enter to skip)`, '', (text) =>
      isValid(text) ? null : `Enter ${ways}.`,
    );
    const choice = choices[Number(typed) - 1];
    if (typed === '') return;
    if (choice !== undefined) draft.settings = withCover(draft.settings, id, { choice: choice.id });
    else if (namesSnapshot(typed)) draft.settings = withNamedSnapshot(draft.settings, item, typed);
    // A mistyped file name must not become the reason for an exclusion.
    else if (/^\S*(?:\/\S*|\.\w+)$|^[/~]/u.test(typed) || existsSync(locationOf(dialog, typed)))
      await withStoreSettings(dialog, draft.server, typed, () => draft.cover(id, locationOf(dialog, typed)));
    else draft.settings = withCover(draft.settings, id, { reason: typed });
  });
}

export async function askObjectives(dialog: Dialog, settings: AddSettings): Promise<Pick<AddSettings, 'rto' | 'rpo'>> {
  const ask = (field: 'rto' | 'rpo'): Promise<string> => {
    dialog.say(SYSTEM_QUESTIONS[field].hint);
    return dialog.askValue(SYSTEM_QUESTIONS[field].label, settings[field], (text) => answerProblem(field, text));
  };
  return { rto: await ask('rto'), rpo: await ask('rpo') };
}

const EDITORS: Record<SettingLabel, (dialog: Dialog, draft: Draft) => Promise<void>> = {
  async Services(dialog, draft) {
    const all = draft.proposal.services.map(({ name }) => name);
    const now = all.filter((name) => !(name in draft.settings.exclude));
    const kept = readServices(
      draft.proposal,
      await dialog.askValue('Services of the system', now.join(', '), anything),
    );
    const left = all.filter((name) => !kept.includes(name)).map((name) => [name, NOT_PART_OF_SYSTEM] as const);
    const others = Object.entries(draft.settings.exclude).filter(([name]) => !kept.includes(name));
    draft.settings = { ...draft.settings, exclude: Object.fromEntries([...left, ...others]) };
  },
  async Data(dialog, draft) {
    for (const item of neededData(draft.proposal, draft.settings).filter((one) => one.restored_from === null)) {
      dialog.say(`\n${labelOfData(item)}`);
      await askCover(dialog, draft, item);
      const proposed = item.server && loginOf(item.server, draft.settings);
      if (proposed === undefined) continue;
      const login = await dialog.askValue('Database user, or ssh://USER@HOST', proposed, loginProblem);
      draft.settings = withLogin(draft.settings, item, login);
    }
    for (const id of draft.proposal.exclusions?.filter(isStoreId) ?? []) await askAboutStore(dialog, draft, id);
  },
  async 'Master key'(dialog, draft) {
    const names = draft.proposal.secrets.map(({ name }) => name);
    dialog.say(`Secrets: ${names.join(', ') || 'none'}`);
    const typed = await dialog.askValue('The secret that encrypts the data, or why there is none', '', (text) =>
      text === '' || names.includes(text) || text.includes(' ') ? null : 'Enter one of the secrets, or a sentence.',
    );
    if (typed !== '')
      draft.settings = { ...draft.settings, master_key: names.includes(typed) ? { secret: typed } : { none: typed } };
  },
  async TLS(dialog, draft) {
    const reason = await dialog.askValue('Why the system needs no certificate', draft.settings.no_tls, anything);
    draft.settings = { ...draft.settings, no_tls: reason };
  },
  'Health check': askHealthCheck,
  Template: (dialog, draft) => askTemplateValues(dialog, draft, 'all'),
  async Paused(dialog, draft) {
    const typed = await dialog.askValue(
      'Services that stay stopped ("-" for none)',
      draft.settings.paused.join(', '),
      anything,
    );
    draft.settings = { ...draft.settings, paused: readServices(draft.proposal, typed) };
  },
  async 'RTO and RPO'(dialog, draft) {
    draft.settings = { ...draft.settings, ...(await askObjectives(dialog, draft.settings)) };
  },
  async 'Depends on'(dialog, draft) {
    const depends_on = await askDependencies(dialog, draft.proposal.other_systems, draft.settings.depends_on);
    draft.settings = { ...draft.settings, depends_on };
    draft.addition.findDependencies();
  },
  async 'Output folder'(dialog, draft) {
    if (draft.proposal.change !== 'new') return dialog.say('An existing system stays in its folder.');
    const typed = await dialog.askValue('Output folder', draft.settings.into, anything);
    draft.settings = { ...draft.settings, into: dialog.session.typedPath(typed) };
  },
  async Sandbox(dialog, draft) {
    dialog.say('A rehearsal rebuilds the namespace in another cluster, isolates it, and removes it afterwards.');
    const { settings } = draft;
    const typed = await dialog.askValue('Context of the sandbox ("-" for none)', settings.sandbox, anything);
    draft.settings = { ...settings, sandbox: typed.replace(/^kubernetes:\/\//u, '') };
    draft.addition.findSandbox();
    const registry =
      typed &&
      (await dialog.askValue(
        'Registry that it pulls from ("-" for this laptop)',
        settings.sandbox_registry,
        registryProblem,
      ));
    draft.settings = { ...draft.settings, sandbox_registry: registry };
  },
};

export async function askAboutStore(dialog: Dialog, draft: Draft, id: string): Promise<void> {
  const canCompare = draft.proposal.buckets?.some((bucket) => bucket.id === id) === true;
  const path = canCompare ? await dialog.ask(`Location of the copy of ${id} (Enter if there is none): `) : '';
  if (path !== '') return draft.cover(id, isTypedAsAddress(path) ? path : dialog.session.typedPath(path));
  const reason = await dialog.ask(`Why ${id} survives the loss of this server (Enter to skip): `);
  if (reason !== '') draft.settings = withCover(draft.settings, id, { reason });
}

/** Returns false if the text is not the number of a setting. */
export async function changeSetting(dialog: Dialog, draft: Draft, typed: string): Promise<boolean> {
  const label = settingLabelsOf(draft.proposal)[Number(typed) - 1];
  if (label !== undefined) await untilAccepted(dialog.session, () => EDITORS[label](dialog, draft));
  return label !== undefined;
}
