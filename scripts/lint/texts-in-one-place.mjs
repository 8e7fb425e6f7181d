// Forbids inline text in a screen's JSX. Text belongs in the folder's `texts.ts`, where it can be reviewed together.

/** Attributes and properties that are shown to the user. */
const READ =
  /^(?:label|title|hint|placeholder|legend|lead|escape|detail|missing|problem|caption|empty|note|aria-label)$/u;
/** Expressions that pass their operands through to the result. */
const PASSES_ON = new Set(['ConditionalExpression', 'LogicalExpression', 'TemplateLiteral', 'JSXExpressionContainer']);
const ENTITY = /&\w+;/gu;

function isRead(node) {
  const { parent } = node;
  if (PASSES_ON.has(parent.type)) return isRead(parent);
  if (parent.type === 'JSXAttribute') return READ.test(parent.name.name);
  if (parent.type === 'Property') return parent.key.name === 'label';
  if (parent.type !== 'JSXElement') return parent.type === 'JSXFragment';
  // Key names and literal input are not prose.
  const { name, attributes } = parent.openingElement;
  return name.name !== 'kbd' && !attributes.some(({ value }) => value?.value === 'mono');
}

/** @type {import('@oxlint/plugins').Rule} */
export const textsInOnePlace = {
  meta: { type: 'suggestion', schema: [], messages: { words: "Move this text to the folder's texts.ts." } },
  create(context) {
    const check = (node, text) => {
      if (typeof text === 'string' && /\p{L}{2}/u.test(text) && isRead(node))
        context.report({ node, messageId: 'words' });
    };
    return {
      Literal: (node) => check(node, node.value),
      JSXText: (node) => check(node, node.value.replaceAll(ENTITY, ' ')),
      TemplateElement: (node) => check(node, node.value.cooked),
    };
  },
};
