/**
 * Custom JSX runtime, configured in `scripts/vite.page.config.ts`. It escapes invisible characters in all text,
 * tooltips and labels, so no screen can show an unescaped file or table name. Form field values are not escaped.
 */
import type { ElementType, Key, ReactElement } from 'react';
import * as runtime from 'react/jsx-runtime';
import { escapeInvisible } from '../../electron/contract/escape-invisible.ts';

export { Fragment } from 'react/jsx-runtime';

type Props = Readonly<Record<string, unknown>>;

function escapeText(value: unknown): unknown {
  if (typeof value === 'string') return escapeInvisible(value);
  if (!Array.isArray(value)) return value;
  const escaped = value.map(escapeText);
  // Return the original array if nothing changed, because a new one would re-render memoized components.
  return escaped.every((item, index) => item === value[index]) ? value : escaped;
}

function escapeProps(props: Props): Props {
  const changed = ['children', 'title', 'placeholder', 'aria-label']
    .map((name) => [name, escapeText(props[name])] as const)
    .filter(([name, value]) => value !== props[name]);
  return changed.length === 0 ? props : { ...props, ...Object.fromEntries(changed) };
}

export const jsx = (type: ElementType, props: Props, key?: Key): ReactElement =>
  runtime.jsx(type, escapeProps(props), key);

export const jsxs = (type: ElementType, props: Props, key?: Key): ReactElement =>
  runtime.jsxs(type, escapeProps(props), key);

export const jsxDEV = (type: ElementType, props: Props, key: Key | undefined, isStatic: boolean): ReactElement =>
  (isStatic ? jsxs : jsx)(type, props, key);
