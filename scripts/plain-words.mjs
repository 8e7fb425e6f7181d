// Forbids retired terms (docs/dev/words.md) in declared identifiers and user-facing text.
// Field names are exempt, because programs, files and stored data depend on them.

/** Lower-case identifier segments, and their replacements. */
const RETIRED_NAMES = {
  alive: 'up',
  aside: 'a helper, or what it is',
  dead: 'down',
  deed: 'an action',
  effort: 'an execution',
  grave: 'severe',
  halted: 'failed',
  lack: 'a missing item',
  lacks: 'missing items',
  leaning: 'dependents',
  lifeline: 'a dependency',
  reshare: 're-split',
  rung: 'a proof level',
  shelf: 'an index',
  told: 'notified',
};
/**
 * Whole words or phrases in user-facing text, and their replacements.
 * @type {[RegExp, string][]}
 */
export const RETIRED_TEXTS = [
  [/\blifelines?\b/iu, 'dependency'],
  [/\bleans? on\b/iu, 'depends on'],
  [/\bat hand\b/iu, 'available'],
  [/\b(?:is|are) (?:dead|alive)\b/iu, 'is down, is up'],
  [/\bgrave\b/iu, 'severe'],
  [/\bhalted\b/iu, 'failed'],
  [/\bnot as written\b/iu, 'deviation'],
  [/\brungs?\b/iu, 'proof level'],
  [/\btake(?:n)? (?:in|along)\b/iu, 'import, export, take over'],
  [/\bsplit anew\b/iu, 're-split'],
  [/\bvouch(?:e[sd])? for\b/iu, 'confirm the identity of, sign, trust'],
];

const partsOf = (name) => (name.match(/[A-Z]?[a-z]+|[A-Z]+(?![a-z])/gu) ?? []).map((part) => part.toLowerCase());

/** A shorthand property such as `{ dead }` takes its name from a field. */
function isFieldName(node) {
  const { parent } = node;
  const pattern = parent.type === 'AssignmentPattern' ? parent.parent : parent;
  return pattern.type === 'Property' && pattern.shorthand;
}

/** @type {import('eslint').Rule.RuleModule} */
export const plainWords = {
  meta: {
    type: 'suggestion',
    schema: [],
    messages: {
      name: '“{{word}}” is a retired term. Use a name based on {{use}}.',
      text: '“{{word}}” is a retired term. Use: {{use}}.',
    },
  },
  create(context) {
    const checkName = (node) => {
      const word = partsOf(node.name).find((part) => Object.hasOwn(RETIRED_NAMES, part));
      if (word !== undefined && !isFieldName(node))
        context.report({ node, messageId: 'name', data: { word, use: RETIRED_NAMES[word] } });
    };
    const checkText = (node, text) => {
      // A single word is likely a key or an enum value, so only check strings that contain spaces.
      if (!/\S\s+\S/u.test(text)) return;
      for (const [pattern, use] of RETIRED_TEXTS) {
        const word = pattern.exec(text)?.[0];
        if (word !== undefined) context.report({ node, messageId: 'text', data: { word, use } });
      }
    };
    return {
      'Program:exit'() {
        const declared = context.sourceCode.scopeManager.scopes.flatMap(({ variables }) => variables);
        for (const { type, name } of declared.flatMap(({ defs }) => defs))
          if (type !== 'ImportBinding' && name?.type === 'Identifier') checkName(name);
      },
      Literal: (node) => typeof node.value === 'string' && checkText(node, node.value),
      TemplateElement: (node) => checkText(node, node.value.cooked ?? ''),
      JSXText: (node) => checkText(node, node.value),
    };
  },
};
