// Shows the guides that the build copies from docs/operate, docs/use and docs/reference.
import { get } from '../api.js';
import { lexer } from '../lib/marked.js';
import { h, useEffect } from '../ui/view.js';
import { heading, link } from '../ui/widgets.js';

const TAGS = { paragraph: 'p', strong: 'strong', em: 'em', list_item: 'li', codespan: 'code', code: 'pre' };
const SERVED = /^\/((?:operate|use|reference)\/[a-z0-9-]+)\.md$/;
const RUNBOOK = 'operate/health-checks';
let entries;

const anchorOf = title => title.toLowerCase().replace(/[^\p{L}\w -]/gu, '').replaceAll(' ', '-');

/** Returns the runbook's entry with an anchor. */
export async function runbookEntry(anchor) {
  entries ??= (await get(`docs/${RUNBOOK}.md`)).split(/^## /m);
  const entry = entries.find(text => text.startsWith(`${anchor.toUpperCase()}\n`));
  return entry && lexer(entry.slice(anchor.length)).map(token => element(token, RUNBOOK));
}

/** Returns a link of a document. A file that the console does not serve is only named. */
function linkTo(href, content, document) {
  if (href.startsWith('https://')) {
    return h('a', { href, rel: 'noreferrer' }, content);
  }
  const { pathname, hash } = new URL(href, `http://docs/${document}.md`);
  const [, served] = SERVED.exec(pathname) ?? [];
  return served ? link(`#/docs/${served}${hash && `?at=${hash.slice(1)}`}`, content) : content;
}

function element(token, document) {
  const inner = one => element(one, document);
  const content = (token.tokens ?? token.items)?.map(inner) ?? token.text;
  const row = (tag, cells) => h('tr', {}, cells.map(cell => h(tag, {}, inner(cell))));
  switch (token.type) {
    case 'heading':
      return h(`h${token.depth}`, { 'data-anchor': anchorOf(token.text) }, content);
    case 'table':
      return h('table', {}, h('tbody', {}, row('th', token.header), token.rows.map(cells => row('td', cells))));
    case 'list':
      return h(token.ordered ? 'ol' : 'ul', {}, content);
    case 'link':
      return linkTo(token.href, content, document);
    case 'html':
    case 'image':
      return null;
    default:
      return TAGS[token.type] ? h(TAGS[token.type], {}, content) : content;
  }
}

function Guide({ data: [title, ...tokens], params, query }) {
  const anchor = query.get('at');
  useEffect(() => {
    [...document.querySelectorAll('[data-anchor]')].find(one => one.dataset.anchor === anchor)?.scrollIntoView();
  }, [anchor]);
  return [
    heading(title.text.replaceAll('`', '')),
    h('div.card.card-body.runbook', {}, tokens.map(token => element(token, `${params.part}/${params.name}`))),
  ];
}

export const guide = {
  path: '/docs/:part/:name', title: 'Guide',
  async load({ params: { part, name } }) {
    if (!SERVED.test(`/${part}/${name}.md`)) {
      throw new Error('The console has no such guide.');
    }
    return lexer(await get(`docs/${part}/${name}.md`));
  },
  view: Guide,
};
