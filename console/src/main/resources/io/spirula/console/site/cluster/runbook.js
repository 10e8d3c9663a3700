import { get } from '../api.js';
import { lexer } from '../lib/marked.js';
import { h } from '../ui/view.js';

const TAGS = { paragraph: 'p', strong: 'strong', em: 'em', list_item: 'li', codespan: 'code', code: 'pre' };
let sections;

/** Returns the runbook's entry with an anchor. The build copies the runbook from docs/operate/health-checks.md. */
export async function runbookEntry(anchor) {
  sections ??= (await get('health-checks.md')).split(/^## /m);
  const section = sections.find(text => text.startsWith(`${anchor.toUpperCase()}\n`));
  return section ? lexer(section.slice(anchor.length)).map(element) : 'The runbook has no entry for this check.';
}

function element(token) {
  const content = (token.tokens ?? token.items)?.map(element) ?? token.text;
  const row = (tag, cells) => h('tr', {}, cells.map(cell => h(tag, {}, element(cell))));
  switch (token.type) {
    case 'table':
      return h('table', {}, h('tbody', {}, row('th', token.header), token.rows.map(cells => row('td', cells))));
    case 'list':
      return h(token.ordered ? 'ol' : 'ul', {}, content);
    case 'link': { // The console does not serve the other documents, so it names them.
      const file = token.href.replace(/#.*/, '').replace(/.*\//, '');
      return [content, file && file !== token.text && ` (${file})`];
    }
    default:
      return TAGS[token.type] ? h(TAGS[token.type], {}, content) : content;
  }
}
