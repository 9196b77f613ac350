/** Extracts messages from source files, with their locations, for lint and the unit test. */
import ts from 'typescript';

/** The English template of a msg`…`: its id in the catalogue. */
function templateOf({ template }) {
  if (ts.isNoSubstitutionTemplateLiteral(template)) return template.text;
  const { head, templateSpans } = template;
  return head.text + templateSpans.map(({ literal }, index) => `{${index}}${literal.text}`).join('');
}

/** Returns every msg`…` of a source file, with its location. */
export function messagesIn(source) {
  const found = [];
  const visit = (node) => {
    if (ts.isTaggedTemplateExpression(node) && node.tag.getText() === 'msg')
      found.push({ template: templateOf(node), node });
    ts.forEachChild(node, visit);
  };
  visit(source);
  return found;
}

/** Values and punctuation alone are the same in every language. */
export const hasWords = (template) => /[A-Za-z]{2}/.test(template);

/** Returns the distinct placeholders of a template, in order. */
export const valuesOf = (template) => [...new Set(template.match(/\{\d+\}/g))].sort();
