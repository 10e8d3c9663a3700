// Shows the documents that the build copies from docs, so that they match this release and need no internet.
import { get } from './api.js';
import { lexer } from './lib/marked.js';
import { session } from './session.js';
import { h, useEffect } from './ui/view.js';
import { heading, link } from './ui/widgets.js';

const TAGS = {
  paragraph: 'p', strong: 'strong', em: 'em', list_item: 'li', codespan: 'code', code: 'pre', blockquote: 'blockquote',
};
const SERVED = /^\/docs\/((concepts|operate|reference|tutorials|use)\/[a-z0-9-]+|COMPATIBILITY)\.md$/;
const INDEX = 'README';
const RUNBOOK = 'operate/health-checks';
let entries;

const anchorOf = title => title.toLowerCase().replace(/[^\p{L}\w -]/gu, '').replaceAll(' ', '-');
const pathOf = (href, document) => new URL(href, `http://checkout/docs/${document}.md`).pathname;
const siteAddress = name => `${session.documentation.replace(/\/$/, '')}/${name}.html`;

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
  const path = pathOf(href, document);
  const [, anchor] = href.split('#');
  const page = path === `/docs/${INDEX}.md` ? '/docs' : SERVED.test(path) && path.slice(0, -'.md'.length);
  return page ? link(`#${page}${anchor ? `?at=${anchor}` : ''}`, content) : content;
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
    case 'image': // The console has the drawings, but not the screenshots.
      return token.href.endsWith('.svg') && h('img', { src: `.${pathOf(token.href, document)}`, alt: token.text });
    case 'html':
      return null;
    default:
      return TAGS[token.type] ? h(TAGS[token.type], {}, content) : content;
  }
}

function Guide({ data: { name, tokens: [title, ...tokens] }, query }) {
  const anchor = query.get('at');
  useEffect(() => {
    [...document.querySelectorAll('[data-anchor]')].find(one => one.dataset.anchor === anchor)?.scrollIntoView();
  }, [anchor]);
  const isIndex = name === INDEX;
  return [
    heading(title.text.replaceAll('`', ''), {
      trail: isIndex ? [] : [['Documentation', '#/docs']],
      actions: session.documentation && h('a.btn.btn-outline-secondary',
        { href: siteAddress(isIndex ? 'index' : name), rel: 'noreferrer' }, 'Open on the documentation site'),
    }),
    h('div.card.card-body.runbook', {}, tokens.map(token => element(token, name))),
  ];
}

async function read(name) {
  if (!SERVED.test(`/docs/${name}.md`)) {
    throw new Error('The console has no such guide.');
  }
  return { name, tokens: lexer(await get(`docs/${name}.md`)) };
}

/** Reads the index without its last part, because the console lacks the pages for those who change the code. */
async function readIndex() {
  const [forUsers] = (await get(`docs/${INDEX}.md`)).split(/^## Internals$/m);
  return { name: INDEX, tokens: lexer(forUsers) };
}

export const pages = [
  { path: '/docs', group: 'Help', icon: 'book', load: readIndex },
  { path: '/docs/:name', load: ({ params }) => read(params.name) },
  { path: '/docs/:part/:name', load: ({ params }) => read(`${params.part}/${params.name}`) },
].map(page => ({ ...page, title: 'Documentation', view: Guide }));
