// Reports retired terms (docs/dev/words.md) in user-facing strings and in comments. Identifiers are not checked,
// because many mirror released field names.
import { findRetiredTerms } from './retired-terms.mjs';

/** These values read like text, but released files and stored data contain them. */
const STORED_VALUES = new Set([
  'not proven',
  'partly done',
  'By hand',
  'the last entry of the record',
  'the record since it was written',
]);
/** JSX attributes whose values are never displayed. */
const HIDDEN = new Set(['id', 'key', 'className']);
/** A single word is a key or an enum value, unless it is capitalised like a label. */
const TEXT = /\S\s+\S|^\s*[A-Z][a-z]+\s*$/u;

function isHidden({ parent }) {
  const owner = parent.type === 'JSXExpressionContainer' ? parent.parent : parent;
  return owner.type === 'JSXAttribute' && HIDDEN.has(owner.name.name);
}

/** @type {import('@oxlint/plugins').Rule} */
export const plainWords = {
  meta: {
    type: 'suggestion',
    schema: [],
    messages: {
      retired: '“{{word}}” is a retired term. Use: {{use}}. If it is a command or field name, put it in backticks.',
    },
  },
  create(context) {
    const report = ({ loc }, text) => {
      for (const data of findRetiredTerms(text)) context.report({ loc, messageId: 'retired', data });
    };
    const checkString = (node, text) => {
      if (TEXT.test(text) && !STORED_VALUES.has(text) && !isHidden(node)) report(node, text);
    };
    return {
      Program() {
        for (const comment of context.sourceCode.getAllComments())
          report(comment, comment.value.replaceAll(/^\s*\*/gmu, ''));
      },
      Literal: (node) => typeof node.value === 'string' && checkString(node, node.value),
      TemplateLiteral: (node) => checkString(node, node.quasis.map(({ value }) => value.cooked ?? '').join('…')),
      JSXText: (node) => checkString(node, node.value),
    };
  },
};
