// @ts-check
// Forbids matching on the text of our own messages, because rewording a message would then change behaviour.
// The rule goes by the name of the searched expression, so it only catches the common forms.

/** Names that always hold user-facing text. */
const SENTENCE = /^(?:message|detail|summary|hint|why|doubt|advice|warning)$/u;
/** Names that can hold either a code or a sentence. Only multi-word searches are reported. */
const MAYBE_SENTENCE = /^(?:reason|fault|problem|title|words|said)$/u;
const SEARCHES = /^(?:includes|startsWith|endsWith|indexOf|match|matchAll|search|replace|replaceAll|split)$/u;

/** @typedef {import('@oxlint/plugins').ESTree.Node} Node */

/**
 * Returns `message` for `error?.message.trim()`.
 * @param {Node | undefined} node
 * @returns {string}
 */
function nameOf(node) {
  if (node?.type === 'Identifier') return node.name;
  if (node?.type === 'MemberExpression') return nameOf(node.property);
  if (node?.type === 'ChainExpression') return nameOf(node.expression);
  if (node?.type === 'LogicalExpression') return nameOf(node.left);
  return node?.type === 'CallExpression' && node.callee.type === 'MemberExpression' ? nameOf(node.callee.object) : '';
}

/** @type {import('@oxlint/plugins').Rule} */
export const codesDecide = {
  meta: {
    type: 'problem',
    schema: [],
    messages: {
      wording: 'This depends on the wording of “{{name}}”. Add a code where it is created, and check that instead.',
    },
  },
  create(context) {
    /**
     * Returns the literal text of a string, template or regex, resolving constants in the same file.
     * @param {Node | null | undefined} node
     * @returns {string}
     */
    const textOf = (node) => {
      if (node?.type === 'TemplateLiteral') return node.quasis.map(({ value }) => value.raw).join('word');
      if (node?.type === 'Literal')
        return 'regex' in node ? node.regex.pattern.replace(/\\\w(?:\{.*?\})?/gu, '') : String(node.value ?? '');
      if (node?.type !== 'Identifier') return '';
      const reference = context.sourceCode.getScope(node).references.find(({ identifier }) => identifier === node);
      const [definition] = reference?.resolved?.defs ?? [];
      return definition?.node.type === 'VariableDeclarator' && definition.node.init?.type === 'Literal'
        ? textOf(definition.node.init)
        : '';
    };
    /** @type {(node: Node, searched: Node | undefined, sought: Node | undefined, isWhole?: boolean) => void} */
    const check = (node, searched, sought, isWhole = false) => {
      const name = nameOf(searched);
      if (!SENTENCE.test(name) && !MAYBE_SENTENCE.test(name)) return;
      const words = SENTENCE.test(name) && !isWhole ? /[a-z]{3}/iu : /[a-z]{2} [a-z]{2}/iu;
      if (words.test(textOf(sought))) context.report({ node, messageId: 'wording', data: { name } });
    };
    return {
      CallExpression(node) {
        if (node.callee.type !== 'MemberExpression') return;
        const method = nameOf(node.callee.property);
        if (SEARCHES.test(method)) check(node, node.callee.object, node.arguments[0]);
        if (method === 'test' || method === 'exec') check(node, node.arguments[0], node.callee.object);
      },
      BinaryExpression(node) {
        if (node.operator !== '===' && node.operator !== '!==') return;
        check(node, node.left, node.right, true);
        check(node, node.right, node.left, true);
      },
      SwitchStatement(node) {
        for (const one of node.cases) check(one, node.discriminant, one.test ?? undefined, true);
      },
    };
  },
};
