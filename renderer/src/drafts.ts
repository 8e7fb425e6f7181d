/** Keeps unsubmitted dialog text so that it is restored when the dialog is reopened. Never use this for secrets. */
import { useState } from 'react';

const drafts = new Map<string, string>();

export function useDraft(key: string): [string, (text: string) => void, () => void] {
  const [text, setText] = useState(() => drafts.get(key) ?? '');
  const write = (next: string): void => {
    drafts.set(key, next);
    setText(next);
  };
  return [
    text,
    write,
    () => {
      drafts.delete(key);
    },
  ];
}
