/** Renders runbook Markdown without active content. */
import { toJsxRuntime } from 'hast-util-to-jsx-runtime';
import { memo } from 'react';
import { Fragment, jsx, jsxs } from 'react/jsx-runtime';
import { inertTree } from '../../../electron/contract/inert-markdown.ts';

export const Prose = memo(function Prose({ text }: { text: string }) {
  if (text.trim() === '') return null;
  return <div className="prose">{toJsxRuntime(inertTree(text), { Fragment, jsx, jsxs })}</div>;
});
