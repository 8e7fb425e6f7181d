// Forbids `const [a, b] = [x, y]`, which packs two statements into one.

/** @type {import('@oxlint/plugins').Rule} */
export const noTupleDeclaration = {
  create: (context) => ({
    VariableDeclarator(node) {
      const value = node.init?.type === 'TSAsExpression' ? node.init.expression : node.init;
      if (node.id.type !== 'ArrayPattern' || value?.type !== 'ArrayExpression') return;
      // With `...` on either side, the value is a real list.
      const hasSpread = value.elements.some((element) => element?.type === 'SpreadElement');
      const hasRest = node.id.elements.some((element) => element?.type === 'RestElement');
      if (!hasSpread && !hasRest) context.report({ node, message: 'Declare one variable per statement.' });
    },
  }),
};
