/** Form state for a notification: its text, its channel and the people who were reached. */
import { useState } from 'react';
import {
  type AudienceContacts,
  type ContactCard,
  joinDraft,
  splitDraft,
} from '../../../../../electron/contract/comms.ts';
import type { ChannelView, RunView } from '../../../../../electron/contract/run.ts';
import { firstMissing } from '../../../components/FormDialog.tsx';
import { type Query, useQuery } from '../../../engine-context.ts';
import type { RunSession } from '../use-run.ts';
import { NOTIFY } from './texts.ts';

export interface NotificationDraft extends NotificationTarget {
  view: RunView;
  contacts: Query<AudienceContacts>;
  subject: string;
  setSubject(subject: string): void;
  text: string;
  setText(text: string): void;
  /** True if the run has changed since the draft was generated. */
  isOld: boolean;
  refresh(): void;
  channel: string | null;
  setChannel(channel: string): void;
  /** Names of the selected contacts. Anyone else who was reached is in `others`. */
  ticked: readonly string[];
  setTicked(names: string[]): void;
  others: string;
  setOthers(words: string): void;
  missing: string | undefined;
  /** Records who was reached. Resolves to true if the engine accepted it. */
  confirmSent(): Promise<boolean>;
  /** Records a failed attempt, which makes the audience's next channel the default. */
  recordNotReached(): Promise<boolean>;
}

export interface NotificationTarget {
  audience: string;
  /** ID of the step that requires the notification, or null for a scheduled one. */
  step: string | null;
  draft: string;
  unknown: readonly string[];
  channels: readonly ChannelView[];
}

/** Masks digits before drafts are compared, so that changing timestamps alone do not make a draft stale. */
function maskDigits(draft: string): string {
  return draft.replace(/\d+/gu, '0');
}

export function useNotificationDraft(run: RunSession, view: RunView, target: NotificationTarget): NotificationDraft {
  const { audience, step, draft, channels } = target;
  const contacts = useQuery('comms.contacts', { run: view.id, audience, ...(step === null ? {} : { step }) });
  const [taken, setTaken] = useState(draft);
  const [words, setWords] = useState(() => splitDraft(draft));
  const [chosen, setChosen] = useState<string | null>(null);
  const [ticked, setTicked] = useState<readonly string[]>([]);
  const [others, setOthers] = useState('');
  // Default to the next available channel. After a failed attempt, the default advances automatically.
  const channel = chosen ?? channels.find(({ next }) => next)?.name ?? null;
  const reached = [...ticked, ...(others.trim() === '' ? [] : [others.trim()])].join(', ');
  const message = joinDraft(words.subject ?? '', words.text);
  const missing = firstMissing(
    [channel !== null, NOTIFY.allDown],
    [words.text, NOTIFY.messageIsEmpty],
    [reached, NOTIFY.needContact],
  );
  return {
    ...target,
    view,
    contacts,
    subject: words.subject ?? '',
    setSubject: (subject) => setWords({ ...words, subject }),
    text: words.text,
    setText: (text) => setWords({ ...words, text }),
    isOld: maskDigits(draft) !== maskDigits(taken),
    refresh: () => {
      setTaken(draft);
      setWords(splitDraft(draft));
    },
    channel,
    setChannel: setChosen,
    ticked,
    setTicked,
    others,
    setOthers,
    missing,
    confirmSent: async () =>
      channel !== null &&
      run.send(
        step === null
          ? { do: 'tell', audience, channel, reached, text: message }
          : { do: 'sent', step, channel, reached, text: message },
      ),
    recordNotReached: async () => {
      if (channel === null) return false;
      const people = reachableContacts(contacts.result?.people ?? [], channelKindOf(channels, channel));
      const whom = people.map(({ name }) => name).join(', ');
      if (!(await run.send({ do: 'not-reached', audience, channel, whom }))) return false;
      setChosen(null);
      setTicked([]);
      return true;
    },
  };
}

/** Returns the type of the named channel, or null if there is no such channel. */
export function channelKindOf(channels: readonly ChannelView[], name: string): ChannelView['kind'] | null {
  return channels.find((one) => one.name === name)?.kind ?? null;
}

/**
 * Returns the contacts who can be reached on a channel. A broadcast channel, such as chat or a status page, reaches
 * everyone.
 */
export function reachableContacts(people: readonly ContactCard[], channel: ChannelView['kind'] | null): ContactCard[] {
  if (channel !== 'phone' && channel !== 'sms' && channel !== 'email') return [...people];
  return people.filter((card) => card[channel] !== null);
}
